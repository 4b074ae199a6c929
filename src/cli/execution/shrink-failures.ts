import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { UsageError, unknownValueError } from '../../app/usage-error.js';
import { runTwice } from '../../explore/determinism.js';
import { isReproducible, writeShrunkScenario } from '../../explore/shrink/scenario-file.js';
import { shrink } from '../../explore/shrink/shrink.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { type CliConsole, createProgressLine, type ProgressLine } from '../console.js';
import type { ExploreReport, ShrunkFile } from '../output/explore-report.js';

/** Returns the rules given with `--rule`. Throws UsageError if one is unknown or `--shrink` is missing. */
export function rulesToShrink(
  { checks }: Scenario,
  { shrink: wantsShrink, rule: rules }: { shrink?: boolean; rule?: string[] },
): string[] {
  if (rules === undefined) return [];
  if (wantsShrink !== true) throw new UsageError('--rule selects what to shrink, so it requires --shrink.');
  const knownRules = checks.flatMap(({ name }) => Object.keys(CHECKERS[name]!.rules).map((rule) => `${name}/${rule}`));
  for (const rule of rules)
    if (!knownRules.includes(rule))
      throw unknownValueError('rule', rule, knownRules, ' Put the scenario before --rule.');
  return rules;
}

/**
 * Explains why an unexpected result has no shrunk scenario. Returns undefined if it has one or the result was expected.
 */
export function whyNotShrunk({ exploration: { tally }, outcome, shrunk }: ExploreReport): string | undefined {
  if (shrunk.length > 0 || outcome.kind === 'as expected') return undefined;
  const isUnmet = Object.keys(tally.unmet).length > 0;
  const rest = isUnmet ? '; unmet expectations about steps and final states cannot be shrunk' : '';
  return `no check found a violation${rest}`;
}

/**
 * Shrinks the first failure of each requested rule, or by default of the rule that failed first. Each shrunk scenario
 * is confirmed by running it twice in separate processes.
 */
export async function shrinkFirstFailures(
  { scenario, exploration: { tally } }: ExploreReport,
  requestedRules: readonly string[],
  folder: string,
  console: CliConsole,
): Promise<ShrunkFile[]> {
  const progress = createProgressLine(console);
  const byFirstSeed = Object.entries(tally.rules).sort(([, a], [, b]) => a.seeds[0]! - b.seeds[0]!);
  const rules = requestedRules.length > 0 ? requestedRules : byFirstSeed.slice(0, 1).map(([rule]) => rule);
  const files: ShrunkFile[] = [];
  try {
    for (const rule of rules) {
      const seeds = tally.rules[rule]?.seeds ?? [];
      let file: ShrunkFile = { rule, problem: 'no seed violated it' };
      // Not every run can be expressed as explicit steps. If this one cannot, try the next failing seed.
      for (const seed of seeds) {
        file = await shrinkOne(withSeed(scenario, seed), rule, folder, progress);
        if ('path' in file) break;
      }
      files.push(file);
    }
  } finally {
    progress.clear();
  }
  return files;
}

async function shrinkOne(failing: Scenario, rule: string, folder: string, progress: ProgressLine): Promise<ShrunkFile> {
  const { seed } = failing;
  const { result, divergence } = runTwice(failing);
  if (divergence !== undefined || !violatedRules(result.checks).includes(rule))
    return { rule, problem: `seed ${seed} does not fail in the same way each time` };
  const shrunk = shrink(failing, rule, (text) => progress.show(`shrinking ${rule}`, text));
  if (shrunk === undefined) return { rule, problem: `the run with seed ${seed} cannot be expressed as explicit steps` };
  const path = writeShrunkScenario(shrunk, failing, folder);
  progress.show(path, 'confirming the failure');
  if (await isReproducible(path)) return { rule, path, shrunk };
  return { rule, problem: `${path} did not reproduce the failure in a separate process` };
}
