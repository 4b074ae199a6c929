import { createHash } from 'node:crypto';
import { listFindingIds, ruleOfFinding, selectsFinding } from '../../../../checkers/base/finding-id.js';
import { maskReportText } from '../../../history/output-masking.js';
import { OWN_SCENARIO_CONTEXT, openScenario } from '../../../run/open-scenario.js';
import { systemReference } from '../../../run/open-system.js';
import { runInSimulation } from '../../../run/simulate-in-memory.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import { runWorkerPool } from '../../../run/worker-pool.js';
import { withClientCommand } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { formatScenarioYaml } from '../../../scenario/yaml/writer.js';
import { writeNewFile } from '../../../support/files/write-new-file.js';
import { maskSecrets } from '../../../support/secrets/redact.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { slugify } from '../../../support/text/slug.js';
import { programOf } from '../../courses/program/section.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';
import { needsProbes } from './failure.js';
import { type ShrinkOptions, type ShrunkScenario, shrink } from './shrink.js';

/** Formats a shrunk scenario as YAML, with a leading comment that gives the violation and the scenario's origin. */
export function formatShrunkScenario(
  { rule, summary, document, originalOperations, operations, faults }: ShrunkScenario,
  source: Scenario,
): string {
  const size = programOf(source)
    ? document.stalls === 'random'
      ? 'random stalls'
      : pluralize(faults, 'stall')
    : `${pluralize(operations, 'operation')}${faults === 0 ? '' : ` and ${pluralize(faults, 'fault')}`}`;
  const reduction =
    operations < originalOperations
      ? `shrunk from ${pluralize(originalOperations, 'operation')} to ${size}`
      : `simplified to ${size}`;
  const use = hasUserPrograms(source)
    ? 'fails until the bug is fixed'
    : 'expects the violation. Once the bug is fixed, change it to expect: pass';
  return formatScenarioYaml(document, [
    ...wrapComment(`${rule}: ${summary}`),
    ...wrapComment(
      `Found by touchstone explore in "${source.name}" with seed ${source.seed}, and ${reduction}. ` +
        `This scenario runs in simulation and ${use}.`,
    ),
  ]);
}

/** Writes a shrunk scenario to `folder` and returns its path. */
export function writeShrunkScenario(shrunk: ShrunkScenario, source: Scenario, folder: string): string {
  const name = `${slug(maskSecrets(source.name))}-${slugOfFinding(shrunk.rule)}-seed-${source.seed}`;
  const document = { ...shrunk.document, system: systemReference(source.definition, folder) };
  return writeNewFile(folder, name, '.yaml', formatShrunkScenario({ ...shrunk, document }, source));
}

/** A scenario file to run in a separate process, with the user's client if there is one. */
export interface ScenarioFileTask {
  path: string;
  client: Scenario['client'];
}

export interface ScenarioFileResult {
  violated: string[];
  /** SHA-256 of the history. */
  digest: string;
}

/** Runs the file `count` times, each in a new process. Returns true if all runs violate `rule` with identical histories. */
export async function isReproducible(
  path: string,
  rule: string,
  client?: Scenario['client'],
  signal?: AbortSignal,
  count = 2,
): Promise<boolean> {
  const results: ScenarioFileResult[] = [];
  const work = Array.from({ length: count }, () => ({ path, client }));
  await runWorkerPool<ScenarioFileTask, ScenarioFileResult>({
    entry: 'src/features/search/shrink/confirm-worker.ts',
    jobs: work.length,
    ...(signal && { signal }),
    next: () => work.shift(),
    onResult: (result) => void results.push(result),
  });
  const isSame = results.length === count && results.every(({ digest }) => digest === results[0]!.digest);
  return isSame && results[0]!.violated.some((id) => selectsFinding(rule, id));
}

/** Runs a scenario file in this process. */
export function runScenarioFile({ path, client }: ScenarioFileTask): ScenarioFileResult {
  const scenario = openScenario(path, undefined, undefined, OWN_SCENARIO_CONTEXT);
  const { checks, bytes } = runInSimulation(client ? withClientCommand(scenario, client.command) : scenario);
  return { violated: listFindingIds(checks), digest: createHash('sha256').update(bytes!).digest('hex') };
}

/** A shrunk scenario and its path, or the reason why shrinking failed. */
export type ShrunkFile = {
  rule: string;
  /** The file in the folder of `--save-failures`. It equals `path`, unless an earlier file already shows the failure. */
  kept?: string;
  /** A scenario is then the smallest so far, and may not have been confirmed in new processes. */
  interrupted?: true;
} & ({ path: string; shrunk: ShrunkScenario } | { problem: string });

/**
 * Shrinks the first of `failures` that can be shrunk, writes the result to `folder` and confirms it in new processes.
 * All of them must violate `rule`, and the timeout covers all attempts.
 */
export async function shrinkToFile(
  failures: readonly Scenario[],
  rule: string,
  folder: string,
  options: ShrinkOptions = {},
): Promise<ShrunkFile> {
  const deadline = performance.now() + (options.timeoutMs ?? Infinity);
  let problem = 'no seed violated it';
  for (const [attempt, failing] of failures.entries()) {
    if (options.signal?.aborted) break;
    if (await needsProbes(failing, rule, options.signal)) {
      problem = 'the failure needs a "probe" step, which a shrunk scenario cannot have';
      continue;
    }
    const timeoutMs = attempt === 0 ? (options.timeoutMs ?? Infinity) : Math.round(deadline - performance.now());
    let written: ReturnType<typeof writeAndConfirm> | undefined;
    const onReduced = (reduced: ShrunkScenario) =>
      (written = writeAndConfirm(reduced, failing, folder, options.signal));
    const shrunk = await shrink(failing, rule, { ...options, timeoutMs, onReduced });
    if (shrunk === undefined) {
      problem = `the run with seed ${failing.seed} cannot be expressed as explicit steps`;
      continue;
    }
    const { path, isConfirmed } = written ?? onReduced(shrunk);
    options.onProgress?.('confirming the failure', failing.seed);
    if (await isConfirmed) return { rule, path, shrunk };
    if (options.signal?.aborted) return { rule, path, shrunk, interrupted: true };
    problem = `${path} did not reproduce the failure in a separate process`;
  }
  return options.signal?.aborted
    ? { rule, problem: 'shrinking was interrupted', interrupted: true }
    : { rule, problem };
}

function writeAndConfirm(shrunk: ShrunkScenario, source: Scenario, folder: string, signal: AbortSignal | undefined) {
  const path = writeShrunkScenario(shrunk, source, folder);
  // A native run always has new processes, so the shrinker's last run was the first confirmation.
  const isConfirmed = isReproducible(path, shrunk.rule, source.client, signal, hasNativeNodes(source) ? 1 : 2);
  // The caller awaits it later. Until then, an error must not count as unhandled.
  isConfirmed.catch(() => {});
  return { path, isConfirmed };
}

const MAX_SLUG_LENGTH = 60;

/** The names of two invariants, or two long rules, may have the same slug. */
export function slugOfFinding(id: string): string {
  return id === ruleOfFinding(id) && id.length <= MAX_SLUG_LENGTH
    ? slug(id)
    : `${slug(maskReportText(id))}-${createHash('sha256').update(id).digest('hex').slice(0, 6)}`;
}

const slug = (text: string) => slugify(text, MAX_SLUG_LENGTH);

/** Masks text, and wraps it into lines of at most 110 characters. */
export function wrapComment(text: string): string[] {
  const lines: string[] = [];
  for (const word of maskReportText(text).replaceAll('→', '->').split(/\s+/)) {
    const last = lines[lines.length - 1];
    if (last === undefined || last.length + word.length > 109) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
