import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openScenario } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate.js';
import type { Scenario } from '../../scenario/scenario.js';
import { withErrorPath } from '../../support/error-path.js';
import { pluralize } from '../../support/pluralize.js';
import { runWorkerPool } from '../worker-pool.js';
import type { ShrunkScenario } from './shrink.js';
import { formatScenarioYaml } from './yaml-writer.js';

/** Formats a shrunk scenario as YAML, with a leading comment that gives the violation and the scenario's origin. */
export function formatShrunkScenario(
  { rule, summary, document, originalOperations, operations, faults }: ShrunkScenario,
  source: Scenario,
): string {
  const size = `${pluralize(operations, 'operation')}${faults === 0 ? '' : ` and ${pluralize(faults, 'fault')}`}`;
  const reduction =
    operations < originalOperations
      ? `shrunk from ${pluralize(originalOperations, 'operation')} to ${size}`
      : `simplified to ${size}`;
  return formatScenarioYaml(document, [
    ...wrapText(`${rule}: ${summary}`),
    ...wrapText(
      `Found by touchstone explore in "${source.name}" with seed ${source.seed}, and ${reduction}. ` +
        'This scenario runs in simulation and expects the violation. Once the bug is fixed, change it to expect: pass.',
    ),
  ]);
}

/** Writes a shrunk scenario to `folder` and returns its path. */
export function writeShrunkScenario(shrunk: ShrunkScenario, source: Scenario, folder: string): string {
  mkdirSync(folder, { recursive: true });
  const name = `${slug(source.name)}-${slug(shrunk.rule)}-seed-${source.seed}.yaml`;
  const path = join(folder, name);
  withErrorPath(path, () => writeFileSync(path, formatShrunkScenario(shrunk, source)));
  return path;
}

/** The result of running a scenario file in a separate process. */
export interface ScenarioFileResult {
  asExpected: boolean;
  /** SHA-256 of the history. */
  digest: string;
}

/**
 * Runs the file twice, each time in a new process. Returns true if both runs meet its expectations and have identical
 * histories.
 */
export async function isReproducible(path: string): Promise<boolean> {
  const results: ScenarioFileResult[] = [];
  for (let attempt = 0; attempt < 2; attempt++) {
    const work = [path];
    await runWorkerPool<string, ScenarioFileResult>({
      entry: 'src/explore/shrink/confirm-worker.ts',
      jobs: 1,
      next: () => work.shift(),
      onResult: (result) => void results.push(result),
    });
  }
  return results.length === 2 && results.every((result) => result.asExpected && result.digest === results[0]!.digest);
}

/** Runs a scenario file in this process. */
export function runScenarioFile(path: string): ScenarioFileResult {
  const { asExpected, bytes } = runInSimulation(openScenario(path));
  return { asExpected, digest: createHash('sha256').update(bytes!).digest('hex') };
}

function slug(text: string): string {
  const words = text.toLowerCase().replace(/[^a-z0-9]+/g, '-');
  return words.replace(/^-|-$/g, '').slice(0, 60) || 'scenario';
}

/** Wraps text into lines of at most 110 characters. */
function wrapText(text: string): string[] {
  const lines: string[] = [];
  for (const word of text.split(/\s+/)) {
    const last = lines[lines.length - 1];
    if (last === undefined || last.length + word.length > 109) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
