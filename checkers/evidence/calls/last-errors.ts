import type { History } from '../../../src/history/history.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';
import { clientOperationsOf, ENDED_OK } from './operations.js';

/** Returns the body of the last error that each unsuccessful operation got, also for those of the harness. */
export const lastErrorsOf = oncePerHistory((history: History): ReadonlyMap<number, Record<string, unknown>> => {
  const { invoke, end, ending } = clientOperationsOf(history);
  const error = history.typeOf('error');
  const sends = rowsOfKind(history, 'relay', 'send').filter((row) => error >= 0 && history.type[row] === error);
  const byClient = Map.groupBy(sends, (row) => history.participants[history.to[row]]);
  const errors = new Map<number, Record<string, unknown>>();
  for (const [i, first] of invoke.entries()) {
    const rows = (ending[i] !== ENDED_OK && byClient.get(nodeAt(history, first))) || [];
    // A late error may answer an earlier operation, which has timed out.
    const isStale = (row: number) => history.ref[row] >= 0 && history.ref[row] < first;
    const last = rows.slice(firstAbove(rows, first), firstAbove(rows, end[i])).findLast((row) => !isStale(row));
    if (last !== undefined) errors.set(i, history.body(last));
  }
  return errors;
});
