import { ERROR_CODES } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { truncateMessage } from '../base/findings.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';

/** Describes the first message between nodes that got error 10. No client sees that error, but the sender's work is left undone. */
export function describeUnhandledMessage(history: History): string | undefined {
  const { type, types, ref, process, processes } = history;
  const error = history.typeOf('error');
  if (error < 0) return undefined;
  const isOfNode = (row: number) => processes[process[row]]?.role === 'node';
  const row = rowsOfKind(history, 'relay', 'send').find(
    (reply) =>
      type[reply] === error &&
      isOfNode(reply) &&
      isOfNode(ref[reply]) &&
      history.body(reply).code === ERROR_CODES.notSupported.code,
  );
  if (row === undefined) return undefined;
  const { text } = history.body(row);
  const message = `${nodeAt(history, ref[row])}'s "${types[type[ref[row]]]}"`;
  const detail = typeof text === 'string' ? truncateMessage(text) : 'not supported';
  return `${nodeAt(history, row)} answered ${message} with error 10 (${detail}).`;
}
