import type { CompareSettings, TrialEvent, TrialRequest } from '../../src/history/trials.js';
import { sum } from '../../src/support/numbers.js';
import { areAttemptTraces } from './attempt-traces.js';
import type { ChangedRow } from './rows.js';
import { isAcknowledged, type SerialRuns } from './serial-runs.js';
import { listChangedPaths, subtractStates } from './states.js';
import { isSurplusHarmful } from './two-successes.js';

/**
 * The rule of the comparison: the state after a trial must be that of a serial run with every acknowledged request, and with any
 * of the others. If it is, the replies may still show something.
 */

/** The level `errors` fails with `compare.strict: errors` or `true`, and the level `strict` only with `true`. */
export const ANOMALIES = {
  'no-serial-order': 'fails',
  'not-atomic': 'fails',
  'both-succeeded': 'fails',
  'error-under-conflict': 'errors',
  replies: 'strict',
  'refused-under-conflict': 'note',
  'needs-retry': 'note',
  'attempt-trace': 'note',
  'lost-trace': 'note',
} as const;

export type Anomaly = keyof typeof ANOMALIES;

export function isFailingAnomaly(anomaly: Anomaly | undefined, strict: CompareSettings['strict']): boolean {
  const level = anomaly === undefined ? 'note' : ANOMALIES[anomaly];
  return level === 'fails' || level === strict || (strict === true && level !== 'note');
}

/** A trial has one request or two. */
export function listAllowedOrders(requests: readonly TrialRequest[]): TrialRequest[][] {
  const [a, b] = requests;
  const orders = b === undefined ? [[a], []] : [[a, b], [b, a], [a], [b], []];
  return orders.filter((order) => requests.every((one) => order.includes(one) || !isAcknowledged(one)));
}

/** A serial run, with the trial's requests in its order. */
interface Match {
  order: TrialRequest[];
  run: TrialEvent;
}

function findMatches(trial: TrialEvent, serial: SerialRuns, orders = listAllowedOrders(trial.requests)): Match[] {
  const isEqual = (run: TrialEvent) => serial.differenceOf(trial, run).length === 0;
  return orders.flatMap((order) => serial.find(order).flatMap((run) => (isEqual(run) ? { order, run } : [])));
}

/** `looks` are the events of one trial. */
export function findAnomaly(looks: readonly TrialEvent[], serial: SerialRuns): Anomaly | undefined {
  const { requests } = looks[0];
  // Masks that were learned after a look may show that it was allowed all along.
  const matches = looks.flatMap((look) => (look.stage === 'resent' ? [] : findMatches(look, serial)));
  if (matches.length > 0) {
    const anomaly = requests.length > 1 ? reviewReplies(requests, matches, serial) : undefined;
    return looks[0].outlastsLock && anomaly !== 'both-succeeded' ? undefined : anomaly;
  }
  const resent = looks.find(({ stage }) => stage === 'resent');
  if (requests.length === 1 && resent && findMatches(resent, serial, [requests]).length > 0) return 'needs-retry';
  if (findLostTraces(findFinalLook(looks), serial)) return 'lost-trace';
  if (!leavesOnlyTraces(looks, serial)) return requests.length > 1 ? 'no-serial-order' : 'not-atomic';
  const hasError = requests.length > 1 && !looks[0].outlastsLock && requests.some(({ outcome }) => outcome === 'error');
  return hasError ? 'error-under-conflict' : 'attempt-trace';
}

/** Returns the traces of attempts by which a trial differs from a serial run, if that is all. See attempt-traces.ts. */
export function findAttemptTraces(trial: TrialEvent, serial: SerialRuns, orders = listAllowedOrders(trial.requests)) {
  return (mayLeaveTraces(trial, serial) ? orders : [])
    .flatMap(serial.find)
    .map((run) => serial.differenceOf(trial, run))
    .find((rows) => areAttemptTraces(rows, serial.stateOf(trial)));
}

/** A service may go on if it cannot write such a trace, as a rate limiter does that fails open. Returns the missing rows. */
export function findLostTraces(trial: TrialEvent, serial: SerialRuns): ChangedRow[] | undefined {
  if (!trial.losesAwaitedStep || !trial.requests.every(isAcknowledged) || !mayLeaveTraces(trial, serial))
    return undefined;
  for (const run of serial.find(trial.requests)) {
    const missing = serial.differenceOf(trial, run).map((row) => ({ ...row, sign: -row.sign }));
    if (areAttemptTraces(missing, serial.stateOf(run))) return missing;
  }
  return undefined;
}

/** If a request writes nothing but what looks like a trace, that is its real work. */
function mayLeaveTraces({ requests }: TrialEvent, serial: SerialRuns): boolean {
  const states = requests.flatMap((one) => serial.find([one])).map(serial.stateOf);
  const isRealWork = states.some((state) => state.size > 0 && areAttemptTraces(subtractStates(state), state));
  return serial.settings.strict !== true && !isRealWork;
}

/** Returns the last state of a trial before any request was sent again. */
export function findFinalLook(looks: readonly TrialEvent[]): TrialEvent {
  return looks.findLast(({ stage }) => stage !== 'resent')!;
}

/** A trace must not keep a further attempt from doing all of the work, as a guard key or a `shipped_at` would. */
function leavesOnlyTraces(looks: readonly TrialEvent[], serial: SerialRuns): boolean {
  const last = findFinalLook(looks);
  if (findAttemptTraces(last, serial) === undefined) return false;
  if (last.requests.every(isAcknowledged)) return last.requests.length === 1;
  const resent = looks.find(({ stage }) => stage === 'resent');
  const complete = listAllowedOrders(last.requests).filter(({ length }) => length === last.requests.length);
  return resent !== undefined && findAttemptTraces(resent, serial, complete) !== undefined;
}

function reviewReplies(
  requests: readonly TrialRequest[],
  matches: readonly Match[],
  serial: SerialRuns,
): Anomaly | undefined {
  const refusals = matches.map(({ run }) => run.requests.find((one) => !isAcknowledged(one)));
  if (requests.every(isAcknowledged) && refusals.every((one) => one !== undefined)) {
    if (serial.succeedBackToBack(requests)) return undefined;
    return isSurplusHarmful(requests, refusals, serial) ? 'both-succeeded' : 'replies';
  }

  const isAlike = (one: TrialRequest, usual: TrialRequest) =>
    one.outcome === 'timeout' ||
    (one.outcome === usual.outcome &&
      (!isAcknowledged(one) || subtractStates(serial.replyOf(one), serial.replyOf(usual)).length === 0));
  const alike = matches.filter(({ order, run }) => order.every((one, i) => isAlike(one, run.requests[i])));
  if (alike.some(({ order }) => order.length === requests.length)) return undefined;
  if (requests.some(({ outcome }) => outcome === 'error')) return 'error-under-conflict';
  return alike.length > 0 ? 'refused-under-conflict' : 'replies';
}

/** Returns for each allowed order the serial run that differs least from the trial, with those rows. The nearest comes first. */
export function listNearestRuns(looks: readonly TrialEvent[], serial: SerialRuns) {
  const trial = findFinalLook(looks);
  const nearest = listAllowedOrders(trial.requests).flatMap((order) =>
    serial
      .find(order)
      .map((run) => ({ run, rows: serial.differenceOf(trial, run) }))
      .sort((a, b) => a.rows.length - b.rows.length)
      .slice(0, 1),
  );
  return [...new Map(nearest.map((one) => [one.run, one])).values()].sort((a, b) => a.rows.length - b.rows.length);
}

export function listDifferingTables(looks: readonly TrialEvent[], serial: SerialRuns): string[] {
  return [...new Set(listNearestRuns(looks, serial)[0]?.rows.map(({ table }) => table))];
}

export function listDifferingPaths(looks: readonly TrialEvent[], serial: SerialRuns): string[] {
  return listChangedPaths(listNearestRuns(looks, serial)[0]?.rows ?? []).map(({ path }) => path);
}

/** The key in which Celery lists the jobs that workers have taken. Unlike a service's own leases, these are known to expire. */
const LEASE_KEY = /unacked_index$/;

/** Whether a fault has left a job that its queue will deliver again, so that the state is not final. No waiver hides that. */
export function hasLeasedJob(looks: readonly TrialEvent[], serial: SerialRuns): boolean {
  const countLeases = ({ changes }: TrialEvent) =>
    sum(changes.map(({ kind, name, added }) => (kind === 'key' && LEASE_KEY.test(name) ? added.length : 0)));
  const trial = looks.findLast(({ stage }) => stage === 'late');
  if (trial?.requests.length !== 1) return false;
  return countLeases(trial) > Math.max(0, ...serial.find(trial.requests).map(countLeases));
}
