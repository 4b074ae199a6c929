import { isDefinite } from '../../src/history/error-codes.js';
import type { History } from '../../src/history/history.js';
import { nodeAt } from './lives.js';
import { oncePerHistory } from './once-per-history.js';
import { OK, operationsOf } from './operations.js';

/** A message by which a node answered a request of a client's operation. */
export interface Answer {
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
export const answersOf: (history: History) => readonly Answer[] = oncePerHistory((history) => {
  const { kind, process, processes, ref } = history;
  const { invoke, end, count, isHarness } = operationsOf(history);
  const [send, deliver] = [history.kindOf('relay', 'send'), history.kindOf('relay', 'deliver')];
  /** By process of a client: the operation that it is about. By operation: how many requests it made. */
  const current = new Int32Array(processes.length).fill(-1);
  const requests = new Int32Array(count);
  /** By row of a request: its operation, and whether it has been answered. By row of an answer under way: its place. */
  const operationOf = new Int32Array(history.length).fill(-1);
  const isAnswered = new Uint8Array(history.length);
  const placeOf = new Int32Array(history.length).fill(-1);
  const answers: Answer[] = [];
  let next = 0;
  for (let row = 0; send >= 0 && row < history.length; row++) {
    const request = ref[row];
    if (next < count && invoke[next] === row) current[process[row]] = next++;
    else if (kind[row] === deliver) {
      if (placeOf[ref[row]] < 0) continue;
      const answer = answers[placeOf[ref[row]]];
      placeOf[answer.row] = -1;
      answer.delivered = row;
      answer.isExtra ||= end[answer.operation] >= 0 && end[answer.operation] < row;
    } else if (kind[row] !== send) continue;
    else if (processes[process[row]].role === 'client') {
      const operation = current[process[row]];
      if (operation < 0 || isHarness(operation)) continue;
      operationOf[row] = operation;
      requests[operation]++;
    } else if (request >= 0 && operationOf[request] >= 0) {
      const [node, operation, isExtra] = [nodeAt(history, row), operationOf[request], isAnswered[request] === 1];
      placeOf[row] = answers.push({ row, request, delivered: -1, node, operation, requests: 0, isExtra }) - 1;
      isAnswered[request] = 1;
    }
  }
  for (const answer of answers) answer.requests = requests[answer.operation];
  return answers;
});

/** Whether an answer says that its request has had no effect, and never will have one. */
export function isTurnedAway(history: History, { row }: Answer): boolean {
  return history.types[history.type[row]] === 'error' && isDefinite(history.body(row).code);
}

/** By the row at which an operation ended: the last answer that its client had been given by then. */
export const lastAnswers: (history: History) => ReadonlyMap<number, Answer> = oncePerHistory((history) => {
  const { end } = operationsOf(history);
  const given = answersOf(history).filter(({ delivered, operation }) => delivered >= 0 && delivered < end[operation]);
  return new Map(given.sort((a, b) => a.delivered - b.delivered).map((answer) => [end[answer.operation], answer]));
});

/** What a client was told of an operation: by its end, or by an answer of which the end does not tell. */
export interface Told {
  operation: number;
  row: number;
  node: string;
  result: Record<string, unknown>;
}

/** All results of operations, in the order of the history. */
export const resultsOf: (history: History) => readonly Told[] = oncePerHistory((history) => {
  const operations = operationsOf(history);
  const told: Told[] = [];
  for (const operation of operations.byEnd) {
    if (operations.ending[operation] !== OK) continue;
    const node = history.participants[operations.at[operation]] ?? '';
    told.push({ operation, row: operations.end[operation], node, result: operations.result(operation) });
  }
  const extra = answersOf(history).filter(
    ({ isExtra, row }) => isExtra && history.types[history.type[row]] !== 'error',
  );
  for (const { operation, row, node } of extra) told.push({ operation, row, node, result: history.body(row) });
  return extra.length === 0 ? told : told.sort((a, b) => a.row - b.row);
});
