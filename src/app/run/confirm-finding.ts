import { basename, dirname, join, resolve } from 'node:path';
import { rowsOfKind } from '../../../checkers/analysis/event-index.js';
import {
  type ComparisonFinding,
  explainFinding,
  findComparisonFinding,
} from '../../../checkers/compare/explain-finding.js';
import { FINDING_REPEATS } from '../../../checkers/compare/obligations.js';
import { trialResultsOf } from '../../../checkers/compare/trial-results.js';
import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import { findingIdOf } from '../../../checkers/core/finding-id.js';
import { concludeObligations } from '../../../checkers/core/obligations/conclude.js';
import { isBlocking, type Obligation } from '../../../checkers/core/obligations/obligation.js';
import { deriveScenario } from '../../engine/explore/generate/setups.js';
import type { RunResult } from '../../engine/run/result.js';
import { runScenario } from '../../engine/run/run.js';
import type { ScenarioRunOptions } from '../../engine/run/run-options.js';
import { withFirstTrial, withOnlyTrial } from '../../engine/scenario/overrides.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import type { SessionPool } from '../../engine/service/perform/session-pool.js';
import type { History } from '../../history/history.js';
import { EARLY_REDELIVERY, isHurriedRun, type TrialTest } from '../../history/trials.js';
import { scenarioNameOf } from '../../report/conformance/conformance-run.js';
import { listDataFindings, listFailingTrials, nameDataFindings } from '../../report/conformance/data-findings.js';
import { splitMessageLines } from '../../support/plain-text.js';
import { maskSecrets } from '../../support/redact.js';
import { createOutputDirectory, writeOutputFile } from '../reports/output-paths.js';
import { formatScenarioFor } from '../scenario-files.js';
import type { RepetitionPolicy } from './confirm-run.js';
import { canOverlap, confirmBesideWatch, makeRoomFor } from './shared-run.js';

/**
 * A trial that shares its members with others only screens, because restoring the stores spares the members' memory. So a
 * finding gets a scenario that begins with that trial, and the run of that scenario takes the place of the first. An exit
 * or a failed assertion may even be the member's reaction to a restored store, so it is confirmed with fresh members for each trial.
 *
 * If a finding on shared members does not repeat, an earlier scenario may have caused it, as with a timer that it has set. The whole
 * scenario then runs on members of its own, and that decides.
 *
 * In real time, the first run is also hurried, and ends at its finding. If that came from a fault, the second run has all remaining trials, so
 * that it can clear a service which only needed time.
 */

type Rerun = (scenario: Scenario) => Promise<RunResult>;

/** Several starting states or seeds may show the same finding. */
export function identifyFinding(finding: ComparisonFinding): string {
  return `${findingIdOf('compare', finding)} ${finding.details.paths.toSorted()}`;
}

/** Returns the finding of the first trial that shows more than the known ones. The check may have reported another trial. */
export function findNewFinding({ checks, log }: RunResult, known: readonly string[]): ComparisonFinding | undefined {
  const reported = findComparisonFinding(checks);
  if (reported === undefined || log === undefined || known.length === 0) return undefined;
  for (const trial of listFailingTrials(log)) {
    const { details } = explainFinding(trial, [trial], trialResultsOf(log), log);
    if (nameDataFindings(trial.id, details.paths).some((one) => !known.includes(one)))
      return { ...reported, rule: trial.anomaly!, name: trial.subject, details };
  }
  return undefined;
}

/** A confirming run ends at its first finding, so only the screening has seen the others. */
export function mergeDataFindings(result: RunResult, screened?: RunResult, known: readonly string[] = []): string[] {
  const confirmed = listDataFindings(result.checks, result.log);
  if (confirmed.length === 0 || screened === undefined) return confirmed;
  const tried = isHurriedRun(screened.scenario, screened.host) ? findNewFinding(screened, known) : undefined;
  // That fault was repeated with all of the patience, which overrules the hurried run.
  const overruled =
    tried?.details.test.list === 'breaks' ? nameDataFindings(findingIdOf('compare', tried), tried.details.paths) : [];
  const seen = listDataFindings(screened.checks, screened.log).filter((one) => !overruled.includes(one));
  return [...new Set([...confirmed, ...seen])];
}

/** Returns undefined if there is nothing to confirm. */
export async function confirmFinding(
  screened: RunResult,
  options: ScenarioRunOptions,
  { confirmedFindings = [], knownFindings = [], sessions }: RepetitionPolicy & { sessions?: SessionPool | undefined },
): Promise<RunResult | undefined> {
  const unknown = findNewFinding(screened, knownFindings);
  const finding = unknown ?? findComparisonFinding(screened.checks);
  if (finding !== undefined && confirmedFindings.includes(identifyFinding(finding))) return undefined;
  // A failed assertion would be held against every later scenario of these members.
  if (finding === undefined && screened.verdict.verdict === 'fail') await sessions?.close();
  let isFirstRerun = true;
  const rerun: Rerun = async (scenario) => {
    const test = isFirstRerun ? finding?.details.test : undefined;
    const why = unknown
      ? `${nameTrial(unknown)} is not in the baseline`
      : splitMessageLines(screened.verdict.because)[0];
    if (isFirstRerun) options.onNotice?.(`Unconfirmed: ${scenario.name}: ${why}`);
    isFirstRerun = false;
    const folder = join(options.out, basename(dirname(resolve(screened.scenario.file))), 'findings');
    const saved = { ...scenario, file: join(folder, `${scenarioNameOf(scenario.file)}-seed-${screened.seed}.yaml`) };
    createOutputDirectory(folder);
    writeOutputFile('--out', saved.file, formatScenarioFor(saved, folder));
    await makeRoomFor(saved, sessions, options);
    const onProgress = (text: string) => options.onProgress?.(`confirming a finding in a run of its own: ${text}`);
    onProgress('starting');
    const hasLongWaits =
      options.host.kind !== 'sim' &&
      test?.list === 'breaks' &&
      (test.index === 0 || scenario.trials!.breaks.length === 1);
    return hasLongWaits && sessions && screened.isExcerpt && canOverlap(saved)
      ? confirmBesideWatch(saved, withOnlyTrial(screened.scenario, test), sessions, { ...options, onProgress })
      : runScenario(saved, { ...options, onProgress });
  };
  const confirmed = await confirmByReruns(screened, rerun, options.signal, finding);
  if (confirmed?.broken !== undefined && confirmed.verdict.verdict !== 'fail')
    options.onNotice?.(
      `Note: ${screened.history} has a finding whose confirming run did not finish: ${screened.verdict.because}`,
    );
  return confirmed;
}

/** Decides which scenarios to run, and what their results mean. */
export function confirmByReruns(
  screened: RunResult,
  rerun: Rerun,
  signal?: AbortSignal,
  chosen = findComparisonFinding(screened.checks),
): Promise<RunResult | undefined> {
  async function confirm(run: RunResult, followsHurry: boolean): Promise<RunResult | undefined> {
    const { trials } = run.scenario;
    if (trials === undefined || run.verdict.verdict !== 'fail' || signal?.aborted) return undefined;
    const finding = run === screened ? chosen : findComparisonFinding(run.checks);
    if (finding === undefined) return trials.fresh ? undefined : confirmWithFreshMembers(run, rerun);
    const { test } = finding.details;
    const cameLater = followsHurry && (test.index > 0 || maskSecrets(test.name) !== trials.first);
    if (trials.first !== undefined && !cameLater) return undefined;

    const mayClear = isHurriedRun(run.scenario, run.host) && test.list === 'breaks';
    const second = await rerun(
      mayClear && hasOtherOpenTrials(run, test)
        ? withFirstTrial(run.scenario, test.name)
        : withOnlyTrial(run.scenario, test),
    );
    if (second.broken !== undefined) return second;
    // The second run may have failed in another way, which needs its own confirmation.
    const last = (await confirm(second, mayClear)) ?? second;
    if (last.verdict.verdict === 'fail' || last.broken !== undefined) return last;
    if (mayClear && canHurryExplain(run, second)) return clearFinding(last, finding);
    if (!run.isExcerpt) return leaveFindingOpen(last, finding, run);
    const whole = await rerun(run.scenario);
    const why = `${nameTrial(finding)} differed on members that other scenarios had used, but not on new ones. See ${run.history}`;
    const result = (await confirm(whole, false)) ?? whole;
    return result.verdict.verdict === 'pass' ? withObligation(result, FINDING_REPEATS.note(why)) : result;
  }

  return confirm(screened, false);
}

/** Whether other requests are untried or undecided, which a pass of only this fault's request would hide. */
function hasOtherOpenTrials({ scenario, verdict }: RunResult, { index }: TrialTest): boolean {
  return index < scenario.trials!.breaks.length - 1 || verdict.obligations.some(isBlocking);
}

/** Confirms a failure that the comparison did not find, such as an exit. */
async function confirmWithFreshMembers(
  { scenario, log, history, verdict }: RunResult,
  rerun: Rerun,
): Promise<RunResult> {
  const result = await rerun(withFirstTrial(scenario, log && trialResultsOf(log).lastTest, true));
  if (result.broken !== undefined || result.verdict.verdict === 'fail') return result;
  // Fresh members would also hide a member that exits only after many requests.
  const loaded =
    log && rowsOfKind(log, 'run', 'member-exit').length > 0 && (await rerun(replaceTrialsByLoad(scenario, log)));
  if (loaded && violatedRules(loaded.checks).includes('protocol/died')) return loaded;
  const [failure] = splitMessageLines(verdict.because);
  const why = `the trials failed with restored stores, but not with fresh members, so that does not count. A member may have reacted to a restore: ${failure} See ${history}`;
  return withObligation(result, FINDING_REPEATS.note(why));
}

/** Returns a scenario without restores, with at least twice as many requests as the members of a history have served. */
function replaceTrialsByLoad(scenario: Scenario, log: History): Scenario {
  const { steps: _steps, trials: _trials, nodes: _nodes, system: _system, ...fields } = Object(scenario.source);
  // An excerpt lacks most of them, but keeps their numbers.
  const served =
    rowsOfKind(log, 'client', 'invoke').reduce((most, row) => Math.max(most, log.seq[row]), 1) *
    log.header.clients.length;
  return deriveScenario(scenario, scenario.nodes.length, {
    ...fields,
    workload: { clients: 2, operations: 2 * served },
  });
}

const nameTrial = ({ name, details }: ComparisonFinding) => `the trial "${name}: ${details.test.name}"`;

function clearFinding(result: RunResult, finding: ComparisonFinding): RunResult {
  const why = `${nameTrial(finding)} differed when it was hurried, but not with all of the patience`;
  return withObligation(result, FINDING_REPEATS.note(why));
}

function leaveFindingOpen(result: RunResult, finding: ComparisonFinding, { history }: RunResult): RunResult {
  const why = `${nameTrial(finding)} differed from the serial runs after other trials, but not in a run of its own. Try more --seeds, or see ${history}`;
  return { ...withObligation(result, FINDING_REPEATS.open(why, { cause: 'defect' })), asExpected: false };
}

/** If no timeout was skipped, and the patient run needed no further time, the service may have a bug that shows only sometimes. */
function canHurryExplain({ log: hurried }: RunResult, { log: patient }: RunResult): boolean {
  if (hurried === undefined || patient === undefined) return false;
  const hasWaited = [...trialResultsOf(patient).rows.keys()].some(({ stage }) => stage === 'late');
  return hasWaited || trialResultsOf(hurried).omissions.includes(EARLY_REDELIVERY);
}

function withObligation(result: RunResult, added: Obligation): RunResult {
  const { verdict, checks } = result;
  const concluded = concludeObligations([added, ...verdict.obligations], checks, verdict.notExercised);
  return { ...result, verdict: { ...verdict, ...concluded } };
}
