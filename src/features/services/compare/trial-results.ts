import { oncePerHistory } from '../../../../checkers/base/once-per-history.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import type { History } from '../../../history/history.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { clipWireText } from '../../../history/secret-fields.js';
import type { TrialEvent, TrialRequest, TrialsEvent } from '../../../history/trial-events.js';
import { isCertainlyValid } from '../../../support/data/schema-fast-path.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import { listTestedRequests, nameTrialSubject, STEP_NOT_REACHED } from '../model/trials.js';
import { isHurriedRun } from '../waits.js';
import {
  type Anomaly,
  findAnomaly,
  findFinalObservation,
  findHeldJob,
  isFailingAnomaly,
  listAllowedOrders,
} from './compare-trial.js';
import { trialEventSchemas } from './event-schemas.js';
import type { LeftJobs } from './queues/queue-data.js';
import { isAcknowledged, type SerialRuns, studySerialRuns, type Unsteadiness } from './serial-runs.js';

/**
 * Reads the trials of a history, and gives each a result. A trial passes, has an anomaly, or has a problem, which means
 * that it proves nothing either way. For example, a transfer that is still half done shortly after a crash has a
 * problem and not an anomaly, because the service might have completed it during a longer wait.
 *
 * A history has several rounds of serial runs and trials if an earlier round proved unusable. Only the last round is
 * read.
 *
 * An event `trial` is one observation. Its `series` numbers the round, its `number` is shared by all observations of one trial or
 * serial run, and its `test` names the race or the fault, so a serial run has none. One event `trials` follows the last of them,
 * and says what was omitted and whether the trials ended early. For example, a round may consist of these `trial` events:
 *
 *   {series: 1, number: 1, stage: 'settled'}          a serial run, read when its background work had ended
 *   {series: 1, number: 2, stage: 'settled', test}    a trial, whose state differs
 *   {series: 1, number: 2, stage: 'late', test}       the same trial, read again after a long wait
 *   {series: 1, number: 3, stage: 'settled'}          a further serial run, which shows that the service still works
 *
 * The end of the file has two formatters that the messages about trials share.
 */

export interface TrialResult {
  /** Its operations, such as `book + cancel` for a race, or `book + fault`. */
  subject: string;
  /** One event for each time that the trial's state was read. */
  observations: TrialEvent[];
  /** How it deviates from the serial runs. Some anomalies fail the check, and others only give a note. */
  anomaly?: Anomaly | undefined;
  /** Why it proves nothing. */
  problem?: string | undefined;
  /** Set with `problem` if it looked like a failure. Another attempt at the same test then cannot make up for it. */
  isSuspect?: boolean;
}

export interface TrialResults extends TrialsEvent {
  /** The observations of the last round, each with its index in the history. */
  eventIndices: ReadonlyMap<TrialEvent, number>;
  serial: SerialRuns;
  /** The trials with a race or a fault. */
  tests: TrialResult[];
}

export function hasTrials({ header }: Pick<History, 'header'>): boolean {
  return Object(header.scenario).trials !== undefined;
}

/** Returns the result of each trial, computed once for each history. The overall `problem` is set if the run as a whole is undecided. */
export const trialResultsOf = oncePerHistory((history): TrialResults => {
  const trialEvents = readEvents<TrialEvent>(history, 'trial');
  const summaryEvents = readEvents<TrialsEvent>(history, 'trials');
  const lastRound = trialEvents.events.at(-1)?.body.series;
  const inLastRound = trialEvents.events.filter(({ body }) => body.series === lastRound);
  const eventIndices = new Map(inLastRound.map(({ body, row }) => [body, row]));
  const events = [...eventIndices.keys()];
  const serial = studySerialRuns(events, history.header);
  const summary = summaryEvents.events[0]?.body ?? { omissions: [], problem: 'the trials did not finish' };
  const round: Round = {
    serial,
    problem: serial.unsteady && explainUnsteadiness(serial.unsteady),
    lastSerialNumber: events.findLast(({ test }) => test === undefined)?.number ?? 0,
    isHurried: isHurriedRun(Object(history.header.scenario), history.header.host),
  };
  const withdrawn = new Set(summary.withdrawn?.map((test) => canonicalJson(test)));
  const isWithdrawn = ({ test, problem }: TrialEvent) =>
    problem === STEP_NOT_REACHED && withdrawn.has(canonicalJson(test));
  const trials = [...Map.groupBy(events, ({ number }) => number).values()].filter(
    ([one]) => one.test && !isWithdrawn(one),
  );
  const tests = trials.map((observations): TrialResult => {
    const subject = nameTrialSubject(listTestedRequests(observations[0]).map(({ operation }) => operation));
    return { subject, observations, ...decideTrial(observations, round) };
  });
  // A malformed event comes first, then the engine's reason for ending early, and then serial runs that disagree.
  const problem = summaryEvents.problem ?? trialEvents.problem ?? summary.problem ?? round.problem;
  return { eventIndices, serial, tests, ...summary, problem };
});

/** Returns the updates without a fault trial that succeed before the background work of the request that they follow (`source`), but not after it. */
export function listUnfaultedEarlyUpdates({
  eventIndices,
  serial,
  tests,
}: TrialResults): { update: string; source: string }[] {
  return [...eventIndices.keys()].flatMap(({ test, requests: [first, second] }) => {
    if (test !== undefined || !second?.follows || !second.overtakes || !isAcknowledged(second)) return [];
    const isRefusedLater = serial.find([first, second.overtakes]).every((run) => !isAcknowledged(run.requests[1]));
    const hasFaults = tests.some(({ subject }) => subject === nameTrialSubject([second.operation]));
    return isRefusedLater && !hasFaults ? { update: second.operation, source: first.operation } : [];
  });
}

/** Returns the events of one kind with their indices, or only a problem if any of them is malformed. */
function readEvents<Body>(
  history: History,
  kind: 'trial' | 'trials',
): { events: { body: Body; row: number }[]; problem?: string } {
  const schema = trialEventSchemas(history.length)[kind];
  const events = Array.from(rowsOfKind(history, 'run', kind), (row) => ({ body: history.body(row) as Body, row }));
  const malformed = events.find(({ body }) => !isCertainlyValid(body, schema));
  return malformed ? { events: [], problem: `the event #${malformed.row} is malformed` } : { events };
}

/** What all trials of a round share. */
interface Round {
  serial: SerialRuns;
  /** Set if equal serial runs disagree, so that no trial proves anything. */
  problem: string | undefined;
  /** The `number` of the last serial run. */
  lastSerialNumber: number;
  /** Whether the trials had short waits. The engine repeats each finding of such a run in a *patient* one, with all of `limits.patience`. */
  isHurried: boolean;
}

/** Compares one trial with the serial runs. It gets a problem instead of an anomaly wherever the outcome cannot be trusted. */
function decideTrial(
  observations: readonly TrialEvent[],
  round: Round,
): Pick<TrialResult, 'anomaly' | 'problem' | 'isSuspect'> {
  const { serial } = round;
  // This is the last observation before any request was sent again. Its `problem` is one that the engine has recorded.
  const final = findFinalObservation(observations) ?? observations[0];
  const problem = final.problem ?? round.problem;
  if (problem === STEP_NOT_REACHED) return { problem };
  const anomaly = findAnomaly(observations, serial);
  const isSuspect = isFailingAnomaly(anomaly);
  if (problem !== undefined) return { problem, isSuspect };
  // A dead service changes nothing, so its trials would match the serial run without requests. So a trial counts only if a
  // serial run has followed it.
  if (final.number > round.lastSerialNumber)
    return { problem: 'no serial run followed it, so the service may have stopped working' };
  if (mayBeDeadlocked(final, serial))
    return {
      problem: 'both requests timed out and changed nothing. Look for a deadlock, or raise limits.timeout',
      isSuspect: true,
    };
  if (anomaly === 'refused-under-conflict' && !final.outlastsClients && final.requests.some(hasTimedOut))
    return {
      problem:
        'a request got no reply and changed nothing, although the other had ended. Look for a lost wake-up, or raise limits.timeout',
      isSuspect: true,
    };
  // The trial has passed, or its anomaly is only a note. The remaining checks ask whether a failure can be trusted.
  if (!isSuspect) return { anomaly };
  // If a job queue still holds a job for a worker (a lease), it will deliver that job again, so the state is not final. But a hurried
  // run must keep its finding, because only a finding causes the patient run that may outlast the lease.
  const held = round.isHurried ? undefined : findHeldJob(observations, serial);
  if (held !== undefined) return { problem: explainHeldJob(held), isSuspect };
  if (!hasWaitedForRecovery(observations, final.requests, serial))
    return { problem: 'it differed from the serial runs, but the run did not wait for it to recover', isSuspect };
  return { anomaly };
}

const hasTimedOut = ({ outcome }: TrialRequest) => outcome === 'timeout';

function explainHeldJob({ queue: { library, leaseSetting }, table, state }: LeftJobs): string {
  const remedy =
    state === 'taken' ? `shorten its lease${leaseSetting ? ` (${leaseSetting})` : ''}` : 'shorten its delay';
  return `${library} still held the job in "${table}" when limits.patience ended, and may deliver it later. For the test, ${remedy} in the application, or raise limits.patience`;
}

/**
 * Returns whether both requests of a race timed out and changed nothing. A hold that outlasts a lock or the clients explains the timeouts
 * by itself, so they are then no sign of a deadlock.
 */
function mayBeDeadlocked(trial: TrialEvent, serial: SerialRuns): boolean {
  const { requests, outlastsLock, outlastsClients } = trial;
  const haveBothTimedOut = requests.length > 1 && requests.every(hasTimedOut);
  return haveBothTimedOut && !outlastsLock && !outlastsClients && serial.stateOf(trial).size === 0;
}

/**
 * Returns whether the trial, and a serial run of each allowed order, were observed again after a long wait. An order of the trial's
 * requests is allowed if it omits no acknowledged one. If `book` has timed out, the allowed orders are `[book]` and `[]`.
 */
function hasWaitedForRecovery(
  observations: readonly TrialEvent[],
  requests: readonly TrialRequest[],
  serial: SerialRuns,
): boolean {
  const hasLate = (events: readonly TrialEvent[]) => events.some(({ stage }) => stage === 'late');
  return hasLate(observations) && listAllowedOrders(requests).map(serial.find).every(hasLate);
}

/** Says how two equal serial runs disagree: either in the outcome of one request (`requests`), or in the data at `paths`. */
function explainUnsteadiness({ paths, requests }: Unsteadiness): string {
  if (requests === undefined)
    return `the same requests left different data in ${joinWithAnd(paths)}, even with fresh members. If that is intended, add: ${formatWaiver('ignore', paths)}`;
  const [first, second] = requests.map(describeTrialReply);
  return `the same "${requests[0].operation}" once ${first} and once ${second}, even with fresh members. The comparison needs requests that repeat`;
}

const MAX_REPLY_LENGTH = 100;

/** Returns the words that follow the request's name in a sentence, such as `returned {"status":409}`. */
export function describeTrialReply({ reply }: TrialRequest): string {
  const text = clipWireText(typeof reply === 'string' ? reply : canonicalJson(reply), MAX_REPLY_LENGTH);
  return typeof reply === 'string' ? `ended with "${text}"` : `returned ${text}`;
}

/** Returns a line for the system file. */
export function formatWaiver(key: 'ignore' | 'allow' | 'repeatable', entries: readonly string[]): string {
  const quoted = entries.map((entry) => (/^[a-z_][\w.+ -]*$/i.test(entry) ? entry : JSON.stringify(entry)));
  return `compare: {${key}: [${quoted.join(', ')}]}`;
}
