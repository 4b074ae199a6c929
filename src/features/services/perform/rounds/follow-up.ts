import type { TrialEvent } from '../../../../history/trial-events.js';
import { sum } from '../../../../support/numbers.js';
import {
  findAnomaly,
  findResidue,
  isFailingAnomaly,
  listAllowedOrders,
  listDifferingPaths,
  listDifferingTables,
  listNearestRuns,
  listUnfinishedJobs,
  mayNeedRetry,
} from '../../compare/compare-trial.js';
import { mayDifferInDuration } from '../../compare/noise/durations.js';
import { keyOfJobs } from '../../compare/queues/queue-data.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import type { ChangedRow } from '../../compare/state/rows.js';
import { listChangedPaths, toNetState } from '../../compare/state/states.js';
import { trialsOf } from '../../definition/trials.js';
import { addEarlyRuns, areDifferentUpdates, hasEarlyRun } from '../controls/early-runs.js';
import { findRareTimersInTrial } from '../controls/rare-timers.js';
import { listReplyControls } from '../controls/reply-controls.js';
import { haveDifferentStates, observeTrial, type Round } from '../controls/round.js';
import { addPatientSerialRun, addSerialRun, addSlowedRuns, watchTimers } from '../controls/round-serial-runs.js';
import { findStoredCounters } from '../controls/stored-counters.js';
import { runBackToBack, runRestart, sendUntilServed } from '../trial/reference-trials.js';
import type { TrialTask } from '../trial/task.js';
import { isRacePlan, type TrialPlan } from '../trial/trial-plans.js';
import type { PerformedTrial } from '../trial/trial-runner.js';
import { awaitRecovery, TRIAL_ATTEMPTS } from './recovery.js';

/**
 * What follows a trial. If it differs from every serial run, `investigate` looks for a harmless explanation before that counts as a
 * finding. Suppose that a crash leaves a payment without its receipt. The service may add the receipt a minute later, or when the
 * client sends the request again. Each check records further observations, from which the checker later derives its verdict.
 *
 * The caller performs the trial and reads the state once. If `isFailingTrial` or a job is unfinished, it calls `investigate`, and
 * then asks `isFailingTrial` again. Last it calls `awaitRecovery`, because the service must also work again after a fault.
 *
 * A plan with two requests is a race, and a plan with one is a trial with a fault. An observation of the payment looks like
 * `{stage: 'settled', test: {name: 'crash after COMMIT'}, requests: [{operation: 'pay', outcome: 'timeout'}], changes}`, and
 * `observeTrial` makes one. Given the trial's `test`, it records a further observation of that trial. Without a test, it records normal
 * behavior and updates `round.serial`, the checker's analysis of which states are allowed.
 *
 * `pace` holds the waits in ns. These matter here, with their usual values in the simulator:
 *
 *   pace.wait, round.wait   100 ms   after each request, as the scenario states it, and as this round uses it, which may be longer
 *   pace.firstRecheck       1 s      before a differing state is read again. Each further wait doubles the total
 *   pace.long               35 s     bounds the watch after a race or a serial run, and outlasts most locks and retries
 *   pace.watch              90 s     bounds the watch after a fault
 */

/** A trial that differs from the serial runs. Durations are in ns. */
interface Investigation {
  trial: PerformedTrial;
  /** The reads of its state so far. The checks append to this list. */
  observations: TrialEvent[];
  plan: TrialPlan;
  /** How long the state is watched after a fault. */
  waitAfterFault: number;
  /** How long it is watched after a race or a serial run. */
  longWait: number;
  /** How long it had been watched when it last changed. */
  changedAfter: number;
}

/** Returns whether the checker would fail a trial with these observations, given the serial runs so far. */
export function isFailingTrial({ serial }: Round, observations: TrialEvent[]): boolean {
  return isFailingAnomaly(findAnomaly(observations, serial));
}

/**
 * Runs the checks in order, until one has explained the difference. A check either reads the trial's state again and appends to
 * `observations`, or adds a run without a race or a tested fault to the round, which may make the trial's state an allowed one.
 */
export function* investigate(
  round: Round,
  trial: PerformedTrial,
  observations: TrialEvent[],
  plan: TrialPlan,
): TrialTask {
  const { pace } = round.runner;
  // Background work may be retried only when the lease of its job has expired, so it can need a longer watch.
  const waitAfterFault = plan.isInBackground || plan.isLeased ? pace.watch.background : pace.watch.foreground;
  const longWait = Math.max(pace.wait, Math.min(waitAfterFault, pace.long));
  const investigation = { trial, observations, plan, waitAfterFault, longWait, changedAfter: 0 };
  // These continue the trial, so they come first. Every other check restores the stores, which destroys the trial's state.
  yield* watchState(round, investigation);
  if (isFailingTrial(round, observations)) yield* sendAgain(round, investigation);
  // These need no healthy connection. `replaceBrokenConnections` then repairs any, for the runs that send requests.
  const runsWithoutRequests = [restartWithoutRequest, watchSlowTimers];
  // These may come in any order, and the costliest are last.
  const runsWithRequests = [
    measureDurations,
    findIdCounters,
    sendBackToBack,
    sendBeforeWork,
    explainReplies,
    repeatSerialRuns,
    repeatSerialRunsPatiently,
    ruleOutRareTimers,
  ];
  const checks = [...runsWithoutRequests, replaceBrokenConnections, ...runsWithRequests];
  for (const check of checks) if (isFailingTrial(round, observations)) yield* check(round, investigation);
}

/**
 * The service may repair the state later, so it is read again after waits that double. So is a state that looks right, as long as a job
 * is unfinished, because its queue may deliver it again.
 */
function* watchState(round: Round, investigation: Investigation): TrialTask {
  const { runner } = round;
  const { trial, observations, plan } = investigation;
  const limit = isRacePlan(plan) ? investigation.longWait : investigation.waitAfterFault;
  let waited = 0;
  for (;;) {
    const jobLimit = limitJobWatch(round, observations);
    const remaining = Math.max(jobLimit, isFailingTrial(round, observations) ? limit : 0) - waited;
    if (remaining <= 0) break;
    // The delivery comes at no particular time, and a real wait should not outlast it by much.
    const usualWait = jobLimit > 0 && runner.pace.isRealTime ? waited / 4 : waited;
    const wait = Math.min(Math.max(runner.pace.firstRecheck, usualWait), remaining);
    waited += wait;
    const problem = yield* runner.settle(wait);
    const previous = observations.at(-1)!;
    const latest = yield* observeTrial(round, { ...trial, problem }, 'late', observations[0].test);
    observations.push(latest);
    if (haveDifferentStates(round, latest, previous)) investigation.changedAfter = waited;
  }
  for (const jobs of listUnfinishedJobs(observations.at(-1)!, round.serial))
    runner.crossTrial.stuckJobs.add(keyOfJobs(jobs));
}

/**
 * Returns for how many ns a trial is watched because of its unfinished jobs, even in a hurried run. Simulated time is cheap enough to
 * outlast a queue's default lease. If one job has outlasted the watch, later jobs in the same place and state are not
 * waited for if the data is right.
 */
function limitJobWatch(round: Round, observations: TrialEvent[]): number {
  const { pace, crossTrial } = round.runner;
  const jobs = listUnfinishedJobs(observations.at(-1)!, round.serial).filter(
    (one) => !crossTrial.stuckJobs.has(keyOfJobs(one)) || (!pace.isHurried && isFailingTrial(round, observations)),
  );
  const limits = jobs.map(({ queue: { redeliveryMinutes = 0 }, state }) =>
    Math.max(pace.patience, pace.isRealTime || state === 'waiting' ? 0 : redeliveryMinutes * 60e9),
  );
  return Math.max(0, ...limits);
}

/**
 * A client that got no acknowledgement may complete its request by sending it again. After a race, that is tried only if the
 * server may have abandoned it, or the difference is residue: a timestamp or a counter that the failed attempt has left.
 */
function* sendAgain(round: Round, { trial, observations, plan }: Investigation): TrialTask {
  const latest = observations.at(-1)!;
  const unacknowledged = plan.requests.filter((_, i) => !isAcknowledged(latest.requests[i]));
  if (unacknowledged.length === 0) return;
  if (!mayNeedRetry(latest, round.serial) && findResidue(latest, round.serial) === undefined) return;
  for (const request of unacknowledged) {
    yield* sendUntilServed(round.runner, request);
    yield* round.runner.settle();
  }
  observations.push(yield* observeTrial(round, trial, 'resent', observations[0].test));
}

/**
 * Every start of a member may write something, such as its registration, to a table that no request uses, or append to a log. So if such a
 * table differs after a crash, or has a row that is not the request's, the crash is repeated without a request, which shows the checker what the restart alone writes.
 */
function* restartWithoutRequest(round: Round, { observations, plan }: Investigation): TrialTask {
  const isUnused = (table: string) => !round.serial.isUsed(table);
  const hasCrash = plan.fault?.kind === 'crash' || plan.crashesSender;
  if (
    hasCrash &&
    (listDifferingTables(observations, round.serial).some(isUnused) || hasForeignRow(round, observations))
  )
    yield* observeTrial(round, yield* runRestart(round.runner), 'restarted');
}

/** Returns whether a trial differs in some table only by additional rows, which its request does not write when it runs alone. */
function hasForeignRow({ serial }: Round, observations: TrialEvent[]): boolean {
  const usual = serial.find(observations[0].requests).map(serial.stateOf);
  const tables = Map.groupBy(listNearestRuns(observations, serial)[0]?.rows ?? [], ({ table }) => table);
  return [...tables.values()].some((rows) =>
    [...toNetState(rows)].every(([text, { count }]) => count > 0 && !usual.some((state) => state.has(text))),
  );
}

/** A slow timer may have fired during the trial or a serial run. So the idle members are watched for changes to the differing data. */
function watchSlowTimers(round: Round, { observations }: Investigation): TrialTask {
  return watchTimers(round, listDifferingPaths(observations, round.serial));
}

/** This explains nothing itself. It keeps the serial runs of the next checks from using a connection that the fault has broken. */
function* replaceBrokenConnections(round: Round, { plan }: Investigation): TrialTask {
  if (!round.usesFreshMembers) yield* awaitRecovery(round, plan);
}

/**
 * A hold or a fault makes a request take longer, and the service may have stored that time. So if the difference could be a duration,
 * each request is run alone with delays, which shows the numbers that grow with them.
 */
function* measureDurations(round: Round, { observations, plan }: Investigation): TrialTask {
  if (!listNearestRuns(observations, round.serial).some(({ rows }) => mayDifferInDuration(rows))) return;
  for (const request of plan.requests) yield* addSlowedRuns(round, request);
}

/** A crash may skip an ID from a stored counter, and a race may swap two. */
function* findIdCounters(round: Round, { plan }: Investigation): TrialTask {
  for (const request of plan.requests.filter(({ follows }) => !follows)) yield* findStoredCounters(round, request);
}

/** With the first two, that makes ten runs. A fair choice between two values is the same in all ten once in 512 times. */
const RUNS_FOR_RANDOM_CHOICE = 8;
/** These runs show a value that one request in ten gets, in 97% of all cases. */
const RUNS_FOR_RARE_VALUE = 32;

/** A random value may have been equal in the serial runs by chance. So if only values differ, the serial runs must keep agreeing. */
function* repeatSerialRuns(round: Round, { observations, plan }: Investigation): TrialTask {
  const requests = [...plan.requests, ...round.earlyRequests];
  for (let count = 0; isFailingTrial(round, observations); count++) {
    const nearest = listNearestRuns(observations, round.serial).find(
      ({ run, rows }) => run.requests.length > 0 && differsOnlyInValues(rows),
    );
    if (nearest === undefined) return;
    const limit = differsOnlyInNewRows(round, nearest.run, nearest.rows) ? RUNS_FOR_RARE_VALUE : RUNS_FOR_RANDOM_CHOICE;
    if (count >= limit) return;
    const order = nearest.run.requests.map(
      ({ id }) => requests.find((one) => round.runner.crossTrial.idOf(one) === id)!,
    );
    yield* addSerialRun(round, order);
  }
}

/** In the difference from a serial run, a surplus row has the sign 1 and a missing one -1. So a sum of 0 means equally many rows. */
function differsOnlyInValues(difference: readonly ChangedRow[]): boolean {
  return difference.length > 0 && sum(difference.map(({ sign }) => sign)) === 0;
}

/** A bug seldom changes only one column of new rows, but a random choice does. So the costly runs are spent on that case. */
function differsOnlyInNewRows({ serial }: Round, run: TrialEvent, difference: readonly ChangedRow[]): boolean {
  const [changed, ...others] = listChangedPaths(difference);
  // `rowsOf` lists what the serial run has added to the starting state (sign 1) and removed from it (-1). An UPDATE does both, so the
  // run's rows in a table are all new only if it has removed none there.
  const removedByRun = serial.rowsOf(run).filter(({ sign }) => sign < 0);
  const hasOnlyInserted = !removedByRun.some(({ table }) => table === changed.row.table);
  return others.length === 0 && hasOnlyInserted;
}

/**
 * Both requests may succeed without any overlap, if the second comes before the background work of the first. For example, a job can
 * be cancelled only until a worker takes it. The worker may poll between any two requests, so this is tried several times.
 */
function* sendBackToBack(round: Round, { observations, plan: { requests } }: Investigation): TrialTask {
  const operations = new Set(requests.map(({ operation }) => operation));
  // An early run shows the state that two successes must leave, so it is the better evidence.
  if (operations.size < 2 || requests[1].follows || hasEarlyRun(round, requests)) return;
  for (let attempt = 0; attempt < TRIAL_ATTEMPTS; attempt++)
    for (const order of [requests, requests.toReversed()])
      if (findAnomaly(observations, round.serial) === 'both-succeeded')
        yield* observeTrial(round, yield* runBackToBack(round.runner, order), 'back-to-back');
}

/** One update may rightly have come before the background work of another, as a cancellation may before the job that ships. */
function* sendBeforeWork(round: Round, { observations, plan: { requests } }: Investigation): TrialTask {
  if (!areDifferentUpdates(round, requests) || requests[1].follows) return;
  for (const order of [requests, requests.toReversed()])
    if (isFailingTrial(round, observations) && !hasEarlyRun(round, order.slice(1))) yield* addEarlyRuns(round, order);
}

/** If only the replies of a race differ, runs without a race may give them too. */
function* explainReplies(round: Round, { observations, plan }: Investigation): TrialTask {
  const hasOtherReplies = () => findAnomaly(observations, round.serial) === 'replies';
  if (!hasOtherReplies()) return;
  for (const control of listReplyControls(round, plan.requests)) if (hasOtherReplies()) yield* control();
}

/**
 * A serial run may reach the trial's state later, because a restart may do at once what a timer does late. So the serial runs are
 * repeated with a long wait. A race has no restart and gets a short wait, because the login tokens from the setup requests (`given`)
 * could expire in a long one. A short wait also suffices if other members do the long watch meanwhile (`isWatchedElsewhere`).
 */
function* repeatSerialRunsPatiently(
  round: Round,
  { observations, plan, longWait, changedAfter }: Investigation,
): TrialTask {
  const { ports, pace } = round.runner;
  const isShortWaitEnough = isRacePlan(plan) || trialsOf(ports.run.scenario)!.isWatchedElsewhere;
  // `raceLead` is the time by which a race with a hold may outlast a serial run.
  const leastWait = isShortWaitEnough ? round.wait + pace.raceLead : longWait;
  const sent = observations[0].requests;
  // An order is allowed if it has every acknowledged request. If `book` timed out, both `book` alone and no request at all are allowed.
  for (const allowed of listAllowedOrders(sent)) {
    const order = allowed.map((request) => plan.requests[sent.indexOf(request)]);
    if (isFailingTrial(round, observations))
      yield* addPatientSerialRun(round, order, Math.max(leastWait, changedAfter));
  }
}

/** A timer may have fired during the trial, and changed data only because of the request, which idle members do not show. */
function ruleOutRareTimers(round: Round, { observations, plan }: Investigation): TrialTask {
  return findRareTimersInTrial(round, plan.requests, observations);
}
