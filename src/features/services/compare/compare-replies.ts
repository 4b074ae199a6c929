import type { TrialEvent, TrialRequest } from '../../../history/trial-events.js';
import { isSecondSuccessHarmful } from './judgments/two-successes.js';
import { isAcknowledged, type SerialRuns } from './serial-runs.js';

/**
 * Compares the replies of a race whose state is allowed. Both clients must get the replies of one serial run that has this state. For
 * example, a transfer keeps the sum of two balances at 100, so a concurrent read that returns 90 matches neither order.
 *
 * A service may refuse a request because of a concurrent one, since that tells its client nothing false. It may also show background
 * work that is not finished, if a request that is sent after the other's reply sees that too.
 */

export type ReplyAnomaly =
  'both-succeeded' | 'error-under-conflict' | 'replies' | 'second-success' | 'refused-under-conflict';

/** A run that a trial is compared with. */
export interface MatchedRun {
  /** The trial's requests, in the order of the run. */
  order: TrialRequest[];
  run: TrialEvent;
}

/** `matches` are the serial runs that have the state of `trial`. */
export function findReplyAnomaly(
  trial: TrialEvent,
  matches: readonly MatchedRun[],
  serial: SerialRuns,
): ReplyAnomaly | undefined {
  const { requests } = trial;
  const orders = [requests, requests.toReversed()];
  const serialRefusals = matches.map(({ run }) => run.requests.find((request) => !isAcknowledged(request)));
  // This is the case in which both requests succeeded, although every matching serial run refuses one of them.
  if (requests.every(isAcknowledged) && serialRefusals.every((refusal) => refusal !== undefined)) {
    // If both also succeed when the second is sent right after the first's reply, the race is not the cause.
    const backToBack = orders.flatMap((order) => serial.findAtStage('back-to-back', order));
    if (backToBack.some((run) => run.requests.every(isAcknowledged))) return undefined;
    if (isSecondSuccessHarmful(requests, serialRefusals, serial)) return 'both-succeeded';
    return serial.settings.strict === true ? 'replies' : 'second-success';
  }

  const hasSameReplies = ({ order, run }: MatchedRun) =>
    order.every((request, i) => hasSameReply(request, trial, run.requests[i], run, serial));
  const withSameReplies = matches.filter(hasSameReplies);
  if (withSameReplies.some(({ order }) => order.length === requests.length)) return undefined;
  if (requests.some(({ outcome }) => outcome === 'error')) return classifyServerError(trial);
  // Every run in `withSameReplies` now omits one of the two requests, which therefore failed only because of the other request.
  if (withSameReplies.length > 0 && !requests.some((one) => deniesExistingData(one, orders, serial)))
    return trial.outlastsLock ? undefined : 'refused-under-conflict';
  const duringWork = orders.flatMap((order) => serial.findAtStage('during-work', order).map((run) => ({ order, run })));
  return duringWork.some(hasSameReplies) ? undefined : 'replies';
}

/** A hold that outlasts a lock or the clients is a stall, and a correct service may give up during one. */
export function classifyServerError({ outlastsLock, outlastsClients }: TrialEvent): 'error-under-conflict' | undefined {
  return outlastsLock || outlastsClients ? undefined : 'error-under-conflict';
}

const isRefused = ({ outcome }: TrialRequest) => outcome === 'refused' || outcome === 'not-found';

/** A timeout is consistent with any reply. Of a failure, it only counts whether it is a refusal or an error. */
function hasSameReply(
  request: TrialRequest,
  trial: TrialEvent,
  serialRequest: TrialRequest,
  run: TrialEvent,
  serial: SerialRuns,
): boolean {
  if (request.outcome === 'timeout' || (isRefused(request) && isRefused(serialRequest))) return true;
  if (request.outcome !== serialRequest.outcome) return false;
  return !isAcknowledged(request) || serial.replies.areEqual(request, trial, serialRequest, run);
}

/** "Not found" is a false statement about data that exists both before and after the other request, as between its DELETE and its INSERT. */
function deniesExistingData(request: TrialRequest, orders: readonly TrialRequest[][], serial: SerialRuns): boolean {
  const succeedsIn = (order: TrialRequest[]) =>
    serial.findWithEarly(order).every((run) => isAcknowledged(run.requests[order.indexOf(request)]));
  return request.outcome === 'not-found' && orders.every(succeedsIn);
}
