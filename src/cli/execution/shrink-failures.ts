import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { UsageError, unknownNameError } from '../../app/usage-error.js';
import { runTwice } from '../../explore/determinism.js';
import { isReproducible, writeShrunkScenario } from '../../explore/shrink/scenario-file.js';
import { shrink } from '../../explore/shrink/shrink.js';
import { withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { ExploreFlags } from '../commands/explore.js';
import { type CliConsole, createProgressLine, type ProgressLine } from '../console.js';
import type { ExploreReport, ShrunkFile } from '../output/explore-report.js';

/** The rules that --rule asks for. Throws UsageError where there is no such rule, or nothing is to be shrunk. */
export function rulesToShrink({ checks }: Scenario, { shrink: wantsShrink, rule: rules }: ExploreFlags): string[] {
  if (rules === undefined) return [];
  if (wantsShrink !== true) throw new UsageError('--rule says what to shrink, so it goes with --shrink.');
  const knownRules = checks.flatMap(({ name }) => Object.keys(CHECKERS[name]!.rules).map((rule) => `${name}/${rule}`));
  for (const rule of rules)
    if (!knownRules.includes(rule)) throw unknownNameError('rule', rule, knownRules, ' The scenario goes first.');
  return rules;
}

/** Why there was nothing to shrink; undefined where nothing is wrong, or something was shrunk. */
export function whyNotShrunk({ exploration: { tally }, outcome, shrunk }: ExploreReport): string | undefined {
  if (shrunk.length > 0 || outcome.kind === 'as expected') return undefined;
  const isUnmet = Object.keys(tally.unmet).length > 0;
  const rest = isUnmet ? '; steps and final states that are not as the scenario expects cannot be shrunk' : '';
  return `no check found a violation${rest}`;
}

/**
 * Shrinks the first failure of each rule asked for, or else of the rule that failed first. Each file is run twice in
 * processes of its own before it is claimed.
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
      // Not every run can be said in explicit steps; the next one that broke the rule may be.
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
  if (shrunk === undefined) return { rule, problem: `seed ${seed} cannot be said in explicit steps` };
  const path = writeShrunkScenario(shrunk, failing, folder);
  progress.show(path, 'running it twice');
  if (await isReproducible(path)) return { rule, path, shrunk };
  return { rule, problem: `${path} did not fail in the same way when it was run by itself` };
}
