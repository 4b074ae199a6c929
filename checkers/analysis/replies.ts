import { isDefiniteError } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { nodeAt } from './incarnations.js';
import { oncePerHistory } from './once-per-history.js';
import { clientOperationsOf, ENDED_OK } from './operations.js';

/** A message by which a node answered a request of a client's operation. */
export interface ClientReply {
  /** Row of its send, and of the request that it answers. */
  row: number;
  request: number;
  /** Row at which it came to the client, or -1. */
  delivered: number;
  node: string;
  /** Place of the operation. */
  operation: number;
  /** How many requests the operation made. */
  requests: number;
  /**
   * Whether the operation's end does not tell of it: it is not the first answer to its request, or it came when the
   * operation had ended.
   */
  isExtra: boolean;
}

/** Every answer that a client was given, in the order in which they were sent. */
export const clientRepliesOf: (history: History) => readonly ClientReply[] = oncePerHistory((history) => {
  const { kind, process, processes, ref } = history;
  const { invoke, end, count, isHarness } = clientOperationsOf(history);
  const [send, deliver] = [history.kindOf('relay', 'send'), history.kindOf('relay', 'deliver')];
  /** By process of a client: the operation that it is about. By operation: how many requests it made. */
  const current = new Int32Array(processes.length).fill(-1);
  const requests = new Int32Array(count);
  /** By row of a request: its operation, and whether it has been answered. By row of an answer under way: its place. */
  const operationOf = new Int32Array(history.length).fill(-1);
  const isAnswered = new Uint8Array(history.length);
  const replyIndexOf = new Int32Array(history.length).fill(-1);
  const replies: ClientReply[] = [];
  let next = 0;
  for (let row = 0; send >= 0 && row < history.length; row++) {
    const request = ref[row];
    if (next < count && invoke[next] === row) current[process[row]] = next++;
    else if (kind[row] === deliver) {
      if (replyIndexOf[ref[row]] < 0) continue;
      const reply = replies[replyIndexOf[ref[row]]];
      replyIndexOf[reply.row] = -1;
      reply.delivered = row;
      reply.isExtra ||= end[reply.operation] >= 0 && end[reply.operation] < row;
    } else if (kind[row] !== send) continue;
    else if (processes[process[row]].role === 'client') {
      const operation = current[process[row]];
      if (operation < 0 || isHarness(operation)) continue;
      operationOf[row] = operation;
      requests[operation]++;
    } else if (request >= 0 && operationOf[request] >= 0) {
      const [node, operation, isExtra] = [nodeAt(history, row), operationOf[request], isAnswered[request] === 1];
      replyIndexOf[row] = replies.push({ row, request, delivered: -1, node, operation, requests: 0, isExtra }) - 1;
      isAnswered[request] = 1;
    }
  }
  for (const reply of replies) reply.requests = requests[reply.operation];
  return replies;
});

/** Whether an answer says that its request has had no effect, and never will have one. */
export function isDefiniteErrorReply(history: History, { row }: ClientReply): boolean {
  return history.types[history.type[row]] === 'error' && isDefiniteError(history.body(row).code);
}

/** By the row at which an operation ended: the last answer that its client had been given by then. */
export const lastRepliesOf: (history: History) => ReadonlyMap<number, ClientReply> = oncePerHistory((history) => {
  const { end } = clientOperationsOf(history);
  const received = clientRepliesOf(history).filter(
    ({ delivered, operation }) => delivered >= 0 && delivered < end[operation],
  );
  return new Map(received.sort((a, b) => a.delivered - b.delivered).map((reply) => [end[reply.operation], reply]));
});

/** What a client was told of an operation: by its end, or by an answer of which the end does not tell. */
export interface ClientResult {
  operation: number;
  row: number;
  node: string;
  result: Record<string, unknown>;
}

/** All results of operations, in the order of the history. */
export const clientResultsOf: (history: History) => readonly ClientResult[] = oncePerHistory((history) => {
  const operations = clientOperationsOf(history);
  const results: ClientResult[] = [];
  for (const operation of operations.byEnd) {
    if (operations.ending[operation] !== ENDED_OK) continue;
    const node = history.participants[operations.at[operation]] ?? '';
    results.push({ operation, row: operations.end[operation], node, result: operations.result(operation) });
  }
  const extra = clientRepliesOf(history).filter(
    ({ isExtra, row }) => isExtra && history.types[history.type[row]] !== 'error',
  );
  for (const { operation, row, node } of extra) results.push({ operation, row, node, result: history.body(row) });
  return extra.length === 0 ? results : results.sort((a, b) => a.row - b.row);
});
