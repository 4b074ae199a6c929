import type { History } from './history.js';

/** The body of a `pending` event: work that the members had not finished when the run ended. */
export interface PendingWorkReport {
  /** A clause, such as `ORDERS #1 for shipper was delivered to n1 and not acknowledged`. */
  what: string;
  /** When the broker delivers the message again, in ns, if the traffic has shown that. */
  due?: number | undefined;
  /** Whether the run ended too early for it. Otherwise the members had their time, and the final reads count. */
  isPremature: boolean;
  /** How many further pieces of work were unfinished. */
  others: number;
}

export function readPendingWork(history: History): PendingWorkReport | undefined {
  const pending = history.kindOf('run', 'pending');
  const row = pending < 0 ? -1 : history.kind.lastIndexOf(pending);
  return row < 0 || row >= history.length ? undefined : (history.body(row) as unknown as PendingWorkReport);
}
