import { basename, dirname, join, resolve } from 'node:path';
import { findComparisonFinding } from '../../../checkers/compare/explain-finding.js';
import { trialResultsOf } from '../../../checkers/compare/trial-results.js';
import { concludeObligations } from '../../../checkers/core/obligations/conclude.js';
import { obligate } from '../../../checkers/core/obligations/obligation.js';
import type { RunResult } from '../../engine/run/result.js';
import { runScenario, type ScenarioRunOptions } from '../../engine/run/run.js';
import { withFreshTrials, withOnlyTrial } from '../../engine/scenario/overrides.js';
import { scenarioNameOf } from '../../report/conformance/conformance-run.js';
import { createOutputDirectory, writeOutputFile } from '../reports/output-paths.js';
import { formatScenarioFor } from '../scenario-files.js';

/**
 * A trial that shares its members with others only screens, because restoring the stores spares the members' memory. So a
 * finding gets a scenario that begins with that trial, and the run of that scenario takes the place of the first. An exit
 * or a failed assertion may even be the member's reaction to a restored store, so it is confirmed with fresh members for each trial.
 */

const FINDING_REPEATS = obligate('effect', 'a finding repeats in a run of its own', 'trials');

/** Returns undefined if there is nothing to confirm. */
export async function confirmFinding(
  screened: RunResult,
  options: ScenarioRunOptions,
  out: string,
): Promise<RunResult | undefined> {
  const finding = findComparisonFinding(screened.checks);
  const { file, trials } = screened.scenario;
  if (trials === undefined || screened.verdict.verdict !== 'fail' || options.signal?.aborted) return undefined;
  if (finding === undefined ? trials.fresh : trials.first !== undefined) return undefined;
  const folder = join(out, basename(dirname(resolve(file))), 'findings');
  const scenario = {
    ...(finding === undefined
      ? withFreshTrials(screened.scenario, screened.log && trialResultsOf(screened.log).lastTest)
      : withOnlyTrial(screened.scenario, finding.details.test)),
    file: join(folder, `${scenarioNameOf(file)}-seed-${screened.seed}.yaml`),
  };
  createOutputDirectory(folder);
  writeOutputFile('--out', scenario.file, formatScenarioFor(scenario, folder));
  options.onProgress?.('confirming a finding in a run of its own');
  const result = await runScenario(scenario, options);
  if (finding === undefined || result.broken !== undefined) return result;
  if (result.verdict.verdict === 'fail') return (await confirmFinding(result, options, out)) ?? result;
  const why = `the trial "${finding.name}: ${finding.details.test.name}" differed from the serial runs after other trials, but not in a run of its own. Try more --seeds, or see ${screened.history}`;
  const obligations = [FINDING_REPEATS.open(why, { cause: 'defect' }), ...result.verdict.obligations];
  return { ...result, asExpected: false, verdict: { ...result.verdict, ...concludeObligations(obligations) } };
}
