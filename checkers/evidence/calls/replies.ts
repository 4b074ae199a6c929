import { ERROR_CODES, isDefiniteError } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { nodeAt } from '../events/incarnations.js';
import { clientOperationsOf, ENDED_INFO, ENDED_OK } from './operations.js';

/** A node's reply to one of the requests of a client operation. */
export interface ObservedReply {
  /** The send events of the reply and of its request. */
  row: number;
  request: number;
  /** The event at which the reply was delivered to the client, or -1. */
  delivered: number;
  node: string;
  /** The operation's index in `ClientOperations`. */
  operation: number;
  /** The number of requests that the operation sent. */
  requests: number;
  /**
   * True if the operation's completion does not reflect this reply: it is not the first reply to its request, or it
   * arrived after the operation ended.
   */
  isExtra: boolean;
}

/** All replies to clients other than the harness, in send order. */
export const clientRepliesOf: (history: History) => readonly ObservedReply[] = oncePerHistory((history) => {
  const { kind, process, processes, ref } = history;
  const { invoke, end, count, isHarness } = clientOperationsOf(history);
  const send = history.kindOf('relay', 'send');
  const deliver = history.kindOf('relay', 'deliver');
  /** For each client process: its current operation. */
  const current = new Int32Array(processes.length).fill(-1);
  /** For each operation: the number of requests it sent. */
  const requests = new Int32Array(count);
  /** For each request event: its operation, and whether it has a reply. */
  const operationOf = new Int32Array(history.length).fill(-1);
  const isAnswered = new Uint8Array(history.length);
  /** For the send event of each undelivered reply: its index in `replies`. */
  const replyIndexOf = new Int32Array(history.length).fill(-1);
  const replies: ObservedReply[] = [];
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
      const node = nodeAt(history, row);
      const operation = operationOf[request];
      const isExtra = isAnswered[request] === 1;
      replyIndexOf[row] = replies.push({ row, request, delivered: -1, node, operation, requests: 0, isExtra }) - 1;
      isAnswered[request] = 1;
    }
  }
  for (const reply of replies) reply.requests = requests[reply.operation];
  return replies;
});

/** The operations that got another reply than an error, such as a redirect or a late result. */
export const repliedOperationsOf = oncePerHistory(
  (history) =>
    new Set(
      clientRepliesOf(history).flatMap(({ row, operation }) =>
        history.types[history.type[row]] === 'error' ? [] : operation,
      ),
    ),
);

/** Returns true if the reply is an error that guarantees that the request had no effect and never will. */
export function isDefiniteErrorReply(history: History, { row }: ObservedReply): boolean {
  return history.types[history.type[row]] === 'error' && isDefiniteError(history.body(row).code);
}

/** Maps the completion event of each operation to the last reply that its client had received by then. */
export const lastRepliesOf: (history: History) => ReadonlyMap<number, ObservedReply> = oncePerHistory((history) => {
  const { end } = clientOperationsOf(history);
  const received = clientRepliesOf(history).filter(
    ({ delivered, operation }) => delivered >= 0 && delivered < end[operation],
  );
  return new Map(received.sort((a, b) => a.delivered - b.delivered).map((reply) => [end[reply.operation], reply]));
});

/** A result returned to a client: in the operation's completion, or in an extra reply (see `ObservedReply.isExtra`). */
export interface ClientResult {
  operation: number;
  row: number;
  node: string;
  result: Record<string, unknown>;
}

/** All results returned to clients, in history order. */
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

/**
 * Finds replies that decide an operation although it ended as `info`, usually by a timeout. Such a reply is one of:
 * - a late result (a vote is not a result);
 * - a late definite error, once every request of the operation has got one;
 * - an abort in a system with atomic commit. It applies to the whole transaction, whenever it arrives.
 */
export function findLateReplies(history: History): ReadonlyMap<number, ObservedReply> {
  const late = new Map<number, ObservedReply>();
  const rejected = new Map<number, Set<number>>();
  for (const reply of clientRepliesOf(history)) {
    const { isExtra, request, requests, operation, row } = reply;
    if (clientOperationsOf(history).ending[operation] !== ENDED_INFO) continue;
    const { code, result } = history.body(row);
    const isAborted = history.header.spec.atomicCommit !== undefined && code === ERROR_CODES.abort.code;
    const isEnd = isDefiniteErrorReply(history, reply)
      ? rejected.getOrInsertComputed(operation, () => new Set()).add(request).size === requests
      : result !== undefined;
    if (isAborted || (isEnd && isExtra)) late.getOrInsertComputed(operation, () => reply);
  }
  return late;
}
