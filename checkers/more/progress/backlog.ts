import type { History } from '../../../src/history/history.js';
import { WHY_TIMEOUT } from '../../../src/history/recorded-why.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { SLOW_REPLY_SHARE } from '../../evidence/availability/thresholds.js';
import { clientOperationsOf, ENDED_INFO, ENDED_OK } from '../../evidence/calls/operations.js';
import { clientRepliesOf } from '../../evidence/calls/replies.js';
import { faultLookupOf } from '../../evidence/faults/fault-lookup.js';

/**
 * Tells a long queue from a hang. A system with a backlog keeps answering requests that have waited long, and one that hangs answers
 * none. Quick replies show nothing, because a system that has lost one request still gives them to others. So the backlog explains a
 * wait if slow replies came throughout it, with no gap as long as the clients' timeout. The first request of a system that is simply
 * too slow has none before it, and stays a violation. Replies of all nodes count, since nodes may queue for one lock.
 * A request without any reply waits until the end of the run, which therefore outlasts the queue by a timeout (queue-watch.ts).
 */
export interface Backlog {
  /** Returns whether it explains a wait between two events. */
  explains(from: number, to: number): boolean;
  /** Returns whether it explains a wait of one timeout that ends at an event. */
  explainsTimeout(row: number): boolean;
}

export function findBacklog(history: History): Backlog {
  const { time } = history;
  const { count, invoke, end, ending } = clientOperationsOf(history);
  let timeout = Infinity;
  for (let i = 0; i < count; i++)
    if (ending[i] === ENDED_INFO && history.why(end[i]) === WHY_TIMEOUT)
      timeout = Math.min(timeout, time[end[i]] - time[invoke[i]]);
  const replies = timeout === Infinity ? [] : listSlowReplyTimes(history, SLOW_REPLY_SHARE * timeout);
  /** For each reply, the time of the last one that follows it without a gap. */
  const lasts = [...replies];
  for (let i = replies.length - 2; i >= 0; i--) if (replies[i + 1] - replies[i] < timeout) lasts[i] = lasts[i + 1];

  function covers(from: number, to: number): boolean {
    const first = firstAbove(replies, from);
    return first < replies.length && replies[first] - from < timeout && to - lasts[first] < timeout;
  }

  return {
    explains: (from, to) => covers(time[from], time[to]),
    explainsTimeout: (row) => covers(time[row] - timeout, time[row]),
  };
}

/** Returns the times in ascending order. A late error may be the node's own timeout, so it does not count. */
function listSlowReplyTimes(history: History, slow: number): number[] {
  const { count, invoke, end, ending } = clientOperationsOf(history);
  const isDisturbed = faultLookupOf(history);
  const answered = new Map<number, number>();
  for (let i = 0; i < count; i++) if (ending[i] === ENDED_OK) answered.set(i, end[i]);
  for (const { operation, row, delivered } of clientRepliesOf(history)) {
    const isLate = ending[operation] === ENDED_INFO && delivered > end[operation];
    if (isLate && !answered.has(operation) && history.types[history.type[row]] !== 'error')
      answered.set(operation, delivered);
  }
  return [...answered]
    .filter(([i, row]) => history.time[row] - history.time[invoke[i]] >= slow && !isDisturbed(invoke[i], row))
    .map(([, row]) => history.time[row])
    .sort((a, b) => a - b);
}
