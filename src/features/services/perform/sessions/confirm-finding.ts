/**
 * Confirms a failure of trials by running them again, before it is reported.
 *
 * The first run of a scenario only *screens*: its trials share their members, and between two trials only the stores are restored.
 * What the members keep in memory survives, and may cause a difference that no user would see. In real time, the screening run is
 * also hurried, which means that it waits only briefly for the service to settle, and it ends at its first finding.
 *
 * Suppose that the trial "book + cancel" has a finding. A scenario that begins with this trial then runs on fresh members:
 *
 * - If it fails too, the finding is confirmed, and that run is reported in place of the first.
 * - If it passes, and only the first run needed fresh members for each trial, it is repeated with fresh members too.
 * - If it passes, and the hurried run of a fault may just have read the state too early, the finding is cleared. To allow for that,
 *   this second run is patient, and includes the trials that the first did not reach.
 * - If it passes, and other scenarios had used the members, one of those may be the cause, as with a timer that it has set. The whole
 *   scenario then runs on fresh members. If that passes too, the members' age may be the cause. See aged-members.ts.
 * - Otherwise, the result is undecided.
 *
 * A finding whose cause an earlier scenario has confirmed is not run again. See causes.ts.
 *
 * An exit or a failed assertion may even be a member's reaction to a restored store. It is confirmed with fresh members for each trial,
 * unless an earlier scenario has confirmed the same one. Fresh members serve few requests, so it is then tried under plain load too.
 */

import { basename, dirname, join, resolve } from 'node:path';
import { findingIdOf, listFindingIds } from '../../../../../checkers/base/finding-id.js';
import { isBlocking, type Obligation } from '../../../../../checkers/base/obligation.js';
import { rulesInReportOrder } from '../../../../../checkers/base/violation-order.js';
import { violatedRules } from '../../../../../checkers/verdict/expected-verdict.js';
import { concludeObligations } from '../../../../../checkers/verdict/obligations/conclude.js';
import { createOutputDirectory, writeOutputFile } from '../../../../app/reports/output-paths.js';
import { formatScenarioFor } from '../../../../app/scenario-files.js';
import type { TrialTest } from '../../../../history/trial-events.js';
import { scenarioNameOf } from '../../../../report/report.js';
import type { RunResult } from '../../../../run/result.js';
import { runScenario } from '../../../../run/run.js';
import type { ScenarioRunOptions } from '../../../../run/run-options.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { maskSecrets } from '../../../../support/secrets/redact.js';
import { splitMessageLines } from '../../../../support/text/plain-text.js';
import { publishWork } from '../../../../support/work-channel.js';
import {
  type ComparisonFinding,
  explainFinding,
  findComparisonFinding,
} from '../../compare/findings/explain-finding.js';
import { FINDING_REPEATS } from '../../compare/obligations.js';
import { trialResultsOf } from '../../compare/trial-results.js';
import { withFirstTrial, withOnlyTrial } from '../../definition/trial-overrides.js';
import { trialsOf } from '../../definition/trials.js';
import { EARLY_REDELIVERY } from '../../model/trials.js';
import { hasKnownCause, isFaultSymptom, toSymptom } from '../../report/causes.js';
import { listDataFindings, listFailingTrials, nameDataFindings } from '../../report/data-findings.js';
import { isHurriedRun } from '../../waits.js';
import { countServedRequests, type RequestScript, replaceTrialsByLoad, withAgedMembers } from './aged-members.js';
import { allowTestedSnapshots, type SessionPool } from './session-pool.js';
import { FAILED_ASSERTION } from './session-tasks.js';
import { canOverlap, confirmBesideWatch, makeRoomFor } from './shared-run.js';
import type { TrialSharing } from './trial-hooks.js';

type Rerun = (scenario: Scenario) => Promise<RunResult>;

/** The checker reports only one trial. This returns the finding of the first failing trial that `isWanted` accepts. */
function findTrialFinding(
  { checks, log }: RunResult,
  isWanted: (finding: ComparisonFinding) => boolean,
): ComparisonFinding | undefined {
  const reported = findComparisonFinding(checks);
  if (reported === undefined || log === undefined) return undefined;
  for (const trial of listFailingTrials(log)) {
    const { details } = explainFinding(trial, [trial], trialResultsOf(log), log);
    const finding = { ...reported, rule: trial.anomaly!, name: trial.subject, details };
    if (isWanted(finding)) return finding;
  }
  return undefined;
}

function isListed(finding: ComparisonFinding, known: readonly string[]): boolean {
  return nameDataFindings(findingIdOf('compare', finding), finding.details.paths).every((one) => known.includes(one));
}

/** Returns the first finding in data that the baseline (`known`) does not list, unless it lists nothing for this scenario. */
export function findNewFinding(screened: RunResult, known: readonly string[]): ComparisonFinding | undefined {
  return known.length === 0 ? undefined : findTrialFinding(screened, (finding) => !isListed(finding, known));
}

/**
 * Returns `finding`, unless an earlier run has confirmed its cause. It then returns the finding of another trial if that shows a further
 * cause, and otherwise undefined.
 */
export function chooseFindingToConfirm(
  screened: RunResult,
  finding: ComparisonFinding,
  { confirmedFindings = [], knownFindings }: TrialSharing,
): ComparisonFinding | undefined {
  function isConfirmed(one: ComparisonFinding): boolean {
    const symptom = toSymptom(one);
    // Another finding does not show whether this one only needed more patience. And a baseline may excuse the other, so that
    // this one alone would fail the command. In both cases, only the very same finding counts.
    const isHurriedFault = isHurriedRun(screened.scenario, screened.host) && isFaultSymptom(symptom);
    const needsOwnRun = isHurriedFault || (knownFindings !== undefined && !isListed(one, knownFindings));
    if (!needsOwnRun) return hasKnownCause(symptom, confirmedFindings);
    return confirmedFindings.some(({ name, paths }) => name === symptom.name && paths.join() === symptom.paths.join());
  }
  return isConfirmed(finding) ? findTrialFinding(screened, (other) => !isConfirmed(other)) : finding;
}

/**
 * Lists the findings of a confirmed failure as a baseline does, one for each table, column or key that differs. A confirming run ends
 * at its first finding, so those of the screening run are added.
 */
export function mergeDataFindings(result: RunResult, screened?: RunResult, known: readonly string[] = []): string[] {
  const confirmed = listDataFindings(result.checks, result.log);
  if (confirmed.length === 0 || screened === undefined) return confirmed;
  const repeated = isHurriedRun(screened.scenario, screened.host) ? findNewFinding(screened, known) : undefined;
  // The confirming run has repeated that fault patiently, so its result replaces that of the hurried run.
  const overruled =
    repeated?.details.test.list === 'breaks'
      ? nameDataFindings(findingIdOf('compare', repeated), repeated.details.paths)
      : [];
  const seen = listDataFindings(screened.checks, screened.log).filter((one) => !overruled.includes(one));
  return [...new Set([...confirmed, ...seen])];
}

/** An exit or a failed assertion is named by its message and function. If that name has repeated on new members, so has its cause. */
function hasOnlyConfirmedFailures({ checks }: RunResult, { confirmed = [] }: TrialSharing): boolean {
  const areNamed = checks.every(({ violations }) => violations.every(({ name }) => name !== undefined));
  const ids = listFindingIds(checks);
  return areNamed && ids.length > 0 && ids.every((id) => confirmed.includes(id));
}

/** Returns the result that replaces that of the screening run, or undefined if there is nothing to confirm. */
export async function confirmFinding(
  screened: RunResult,
  options: ScenarioRunOptions,
  { sessions, ...policy }: TrialSharing & { sessions?: SessionPool | undefined },
): Promise<RunResult | undefined> {
  const newFinding = findNewFinding(screened, policy.knownFindings ?? []);
  const reported = newFinding ?? findComparisonFinding(screened.checks);
  const finding = reported && chooseFindingToConfirm(screened, reported, policy);
  if (reported !== undefined && finding === undefined) return undefined;
  // A failed assertion stays in the members' output, so it would also fail every later scenario that shares them.
  if (finding === undefined && screened.verdict.verdict === 'fail') await sessions?.close(FAILED_ASSERTION);
  if (finding === undefined && screened.isExcerpt && hasOnlyConfirmedFailures(screened, policy)) return undefined;
  let isFirstRerun = true;
  const rerun: Rerun = async (scenario) => {
    const test = isFirstRerun ? finding?.details.test : undefined;
    // The rule is enough here, because the report of the confirming run states the finding.
    const why = newFinding
      ? `${nameTrial(finding!)} is not in the baseline`
      : (rulesInReportOrder(screened.checks)[0] ?? splitMessageLines(screened.verdict.because)[0]);
    const notice = `Unconfirmed: ${scenario.name}: ${why.replace(/\.$/, '')}. It counts if it repeats on new members.`;
    if (isFirstRerun) options.onNotice?.(notice);
    isFirstRerun = false;
    publishWork({ stage: 'findings' });
    const saved = saveRerunScenario(scenario, screened, options.out);
    await makeRoomFor(saved, sessions, options);
    const onProgress = (text: string) => options.onProgress?.(`confirming a finding in a run of its own: ${text}`);
    onProgress('starting');
    // In real time, a fault's trial and its serial runs each wait for long. Idle shared members can do the serial runs meanwhile.
    const hasLongWaits =
      options.host.kind !== 'sim' &&
      test?.list === 'breaks' &&
      (test.index === 0 || trialsOf(scenario)!.breaks.length === 1);
    return hasLongWaits && sessions && screened.isExcerpt && canOverlap(saved)
      ? confirmBesideWatch(saved, withOnlyTrial(screened.scenario, test), sessions, { ...options, onProgress })
      : runScenario(saved, { ...options, onProgress, snapshots: allowTestedSnapshots(saved, options.host) });
  };
  const confirmed = await confirmByReruns(screened, rerun, options.signal, finding, sessions?.listScripts());
  if (confirmed?.broken !== undefined && confirmed.verdict.verdict !== 'fail')
    options.onNotice?.(
      `Note: ${screened.history} has a finding whose confirming run did not finish: ${screened.verdict.because}`,
    );
  return confirmed;
}

/** Writes the scenario into the output folder, so that the report can print a command that runs it again. */
function saveRerunScenario(scenario: Scenario, screened: RunResult, out: string): Scenario {
  const folder = join(out, basename(dirname(resolve(screened.scenario.file))), 'findings');
  const saved = { ...scenario, file: join(folder, `${scenarioNameOf(scenario.file)}-seed-${screened.seed}.yaml`) };
  createOutputDirectory(folder);
  writeOutputFile('--out', saved.file, formatScenarioFor(saved, folder));
  return saved;
}

/**
 * Decides which scenarios to run again, and what their results mean. `chosen` is the finding of `screened` to confirm, and `scripts` are
 * the requests that shared members have served.
 */
export function confirmByReruns(
  screened: RunResult,
  rerun: Rerun,
  signal?: AbortSignal,
  chosen = findComparisonFinding(screened.checks),
  scripts: readonly RequestScript[] = [],
): Promise<RunResult | undefined> {
  /** Returns undefined if the result of `run` stands. `isPatientRerun` says that it repeats a hurried trial of a fault. */
  async function confirm(run: RunResult, isPatientRerun: boolean): Promise<RunResult | undefined> {
    const trials = trialsOf(run.scenario);
    if (trials === undefined || run.verdict.verdict !== 'fail' || signal?.aborted) return undefined;
    const finding = run === screened ? chosen : findComparisonFinding(run.checks);
    if (finding === undefined) return trials.fresh ? undefined : confirmWithFreshMembers(run, rerun);
    const { test } = finding.details;
    // A scenario that names its first trial is already a confirming run. But a patient rerun goes on with other trials, and a finding
    // in one of those is again on used members.
    const isInLaterTrial = isPatientRerun && (test.index > 0 || maskSecrets(test.name) !== trials.first);
    if (trials.first !== undefined && !isInLaterTrial) return undefined;

    const isHurriedFault = isHurriedRun(run.scenario, run.host) && test.list === 'breaks';
    const repeated =
      isHurriedFault && hasOtherOpenTrials(run, test)
        ? withFirstTrial(run.scenario, test.name)
        : withOnlyTrial(run.scenario, test);
    let second = await rerun(repeated);
    // A run that does not notice that the members remember a value masks it as generated, and then cannot see the finding.
    if (second.verdict.verdict === 'pass' && hasNeededFreshMembers(run) && !hasNeededFreshMembers(second))
      second = await rerun(withFirstTrial(repeated, test.name, true));
    if (second.broken !== undefined) return second;
    // The second run may have failed in another way, which needs its own confirmation.
    const last = (await confirm(second, isHurriedFault)) ?? second;
    if (last.verdict.verdict === 'fail' || last.broken !== undefined) return last;
    if (isHurriedFault && canShortWaitsExplain(run, second)) return clearFinding(last, finding);
    // The history of a run is an excerpt if its members also served other scenarios.
    if (!run.isExcerpt) return leaveFindingOpen(last, finding, run);
    const whole = await rerun(run.scenario);
    const result = (await confirm(whole, false)) ?? whole;
    return result.verdict.verdict === 'pass' ? confirmOnAgedMembers(run, finding, result) : result;
  }

  /** `passed` is the run of the whole scenario on fresh members. */
  async function confirmOnAgedMembers(run: RunResult, finding: ComparisonFinding, passed: RunResult) {
    const { test } = finding.details;
    const aged = withAgedMembers(withOnlyTrial(run.scenario, test), scripts, countServedRequests(run.log!));
    let result = await rerun(aged);
    // That run still restores the stores between its trials. Only a suspicion is worth aging the members for each of them.
    if (result.verdict.verdict === 'fail') result = await rerun(withFirstTrial(aged, test.name, true));
    if (result.verdict.verdict === 'fail' || result.broken !== undefined) return result;
    const differed = `${nameTrial(finding)} differed on members that other scenarios had used, but not on new ones`;
    if (result.verdict.verdict === 'pass') {
      const why = `${differed}, even after the same requests without a restore. See ${run.history}`;
      return withObligation(passed, FINDING_REPEATS.note(why));
    }
    const why = `${differed}. After the same requests without a restore, it was undecided. See ${run.history} and ${result.history}`;
    return { ...withObligation(passed, FINDING_REPEATS.open(why, { cause: 'defect' })), asExpected: false };
  }

  return confirm(screened, false);
}

function hasNeededFreshMembers({ log }: RunResult): boolean {
  return log !== undefined && trialResultsOf(log).neededFreshMembers === true;
}

/** Returns true if other trials have not run or are undecided. A rerun that passes with only this trial would hide that. */
function hasOtherOpenTrials({ scenario, verdict }: RunResult, { index }: TrialTest): boolean {
  return index < trialsOf(scenario)!.breaks.length - 1 || verdict.obligations.some(isBlocking);
}

/** Confirms a failure that the comparison did not find, such as an exit. */
async function confirmWithFreshMembers(
  { scenario, log, history, verdict, checks }: RunResult,
  rerun: Rerun,
): Promise<RunResult> {
  const result = await rerun(withFirstTrial(scenario, log && trialResultsOf(log).lastTest, true));
  if (result.broken !== undefined || result.verdict.verdict === 'fail') return result;
  const rules = violatedRules(checks);
  if (log !== undefined && rules.length > 0) {
    const underLoad = await rerun(replaceTrialsByLoad(scenario, countServedRequests(log)));
    if (violatedRules(underLoad.checks).some((rule) => rules.includes(rule))) return underLoad;
  }
  const [failure] = splitMessageLines(verdict.because);
  const why = `the trials failed with restored stores, but not with fresh members or under plain load, so that does not count. A member may have reacted to a restore: ${failure} See ${history}`;
  return withObligation(result, FINDING_REPEATS.note(why));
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

/**
 * Returns true if the patient run needed its extra time, or the hurried run had a message redelivered before its timeout. Otherwise,
 * the two runs should have agreed, and the service may have a bug that shows only sometimes.
 */
function canShortWaitsExplain({ log: hurried }: RunResult, { log: patient }: RunResult): boolean {
  if (hurried === undefined || patient === undefined) return false;
  const hasWaited = [...trialResultsOf(patient).eventIndices.keys()].some(({ stage }) => stage === 'late');
  return hasWaited || trialResultsOf(hurried).omissions.includes(EARLY_REDELIVERY);
}

function withObligation(result: RunResult, added: Obligation): RunResult {
  const { verdict, checks } = result;
  const concluded = concludeObligations([added, ...verdict.obligations], checks, verdict.notExercised);
  return { ...result, verdict: { ...verdict, ...concluded } };
}
