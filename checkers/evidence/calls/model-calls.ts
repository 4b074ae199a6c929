import type { Call } from '../../../src/history/call-log.js';
import { findErrorRow, statusOfReply } from '../../../src/history/error-table.js';
import { HTTP_STATUS } from '../../../src/history/event.js';
import type { SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { inCheckWordsByStep } from '../../../src/history/meaning-view.js';
import { RAW_OPERATION } from '../../../src/history/raw-requests.js';
import { unwrapResult } from '../../../src/history/references.js';
import { createSupersededReadTest } from '../../../src/history/superseded-reads.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_INFO, ENDED_OK } from './operations.js';
import { clientRepliesOf, isDefiniteErrorReply, type ObservedReply } from './replies.js';

type Ending = Pick<Call, 'outcome' | 'output' | 'end' | 'isReplyLost'>;

const UNKNOWN: Ending = { outcome: 'info', output: undefined, end: -1 };

/**
 * Returns the operations of a run as a model sees them, in the user's own words and in the order of invocation.
 *
 * A reply that its client never got still shows what the node did, and by when. That is used for `plainOperations`, whose result is
 * just their reply. Without it, a model could not know the ID that a node has chosen, and each such operation would double the search.
 * Likewise, one whose request was never delivered had no effect.
 */
export function readModelCalls(history: History, plainOperations: readonly string[]): Call[] {
  const { count, invoke, end, ending, client, args, result, isHarness } = clientOperationsOf(history);
  const { spec } = history.header;
  const isSuperseded = createSupersededReadTest(history);
  // A row of `results` may say that a reply leaves the outcome open.
  const stated = spec.meanings === undefined ? ending : clientOperationsOf(inCheckWordsByStep(history)).ending;
  let replies: Map<number, ObservedReply[]> | undefined;

  function readEnding(operation: number, name: string): Ending {
    if (ending[operation] === ENDED_FAIL) return { outcome: 'fail', output: undefined, end: end[operation] };
    if (ending[operation] === ENDED_OK)
      return stated[operation] === ENDED_INFO ? UNKNOWN : readResult(spec, name, result(operation), end[operation]);
    if (!plainOperations.includes(name)) return UNKNOWN;
    if (isUndelivered(history, invoke[operation])) return { outcome: 'fail', output: undefined, end: end[operation] };
    replies ??= Map.groupBy(clientRepliesOf(history), (reply) => reply.operation);
    const [reply, ...others] = replies.get(operation) ?? [];
    const wasReceived = reply?.delivered >= 0 && !reply.isExtra;
    return reply?.requests === 1 && others.length === 0 && !wasReceived
      ? endingOfLostReply(history, name, reply)
      : UNKNOWN;
  }

  const calls: Call[] = [];
  for (let operation = 0; operation < count; operation++) {
    const request = args(operation);
    const { do: f, at: _at, intended: _intended, ...input } = request;
    if (f === RAW_OPERATION) continue;
    // The final reads are repeated while a replica is behind.
    if (isHarness(operation) && isSuperseded(invoke[operation]) && !isUpdateIn(spec, request)) continue;
    const { outcome, output, end: endRow, isReplyLost } = readEnding(operation, String(f));
    const call: Call = {
      process: client(operation),
      f: String(f),
      input,
      output,
      outcome,
      invoke: invoke[operation],
      end: endRow,
    };
    if (input.key !== undefined) call.key = input.key;
    if (isReplyLost && outcome === 'ok') call.isReplyLost = true;
    calls.push(call);
  }
  return calls;
}

/** Misdirected Request and Too Many Requests. */
const UNSERVED_STATUSES = [421, 429];

/** A service's result has a status. Like a row of `errors`, that may say that the request was not served. */
function readResult(spec: SystemSpec, name: string, result: Record<string, unknown>, end: number): Ending {
  const row = findErrorRow(spec, name, result);
  const status = row === undefined ? (statusOfReply(spec, result) ?? 0) : 0;
  if (row === 'unknown' || status >= 500) return UNKNOWN;
  if (typeof row === 'string' || UNSERVED_STATUSES.includes(status)) return { outcome: 'fail', output: undefined, end };
  return { outcome: 'ok', output: unwrapResult(result), end };
}

/** For an operation without a completion: whether its request never reached a node. Such an operation is the last of its process. */
function isUndelivered(history: History, invoke: number): boolean {
  const { lastSent, lastDelivered } = requestProgressOf(history);
  const process = history.process[invoke];
  return lastSent[process] > invoke && lastDelivered[process] <= invoke;
}

/** For each process: the latest message that it sent, and the latest of its messages that was delivered. Both are send events. */
const requestProgressOf = oncePerHistory((history) => {
  const { process, processes, ref } = history;
  const lastSent = new Int32Array(processes.length);
  const lastDelivered = new Int32Array(processes.length);
  for (const row of rowsOfKind(history, 'relay', 'send')) lastSent[process[row]] = row;
  for (const row of rowsOfKind(history, 'relay', 'deliver'))
    lastDelivered[process[ref[row]]] = Math.max(lastDelivered[process[ref[row]]], ref[row]);
  return { lastSent, lastDelivered };
});

function endingOfLostReply(history: History, name: string, reply: ObservedReply): Ending {
  const body = history.body(reply.row);
  const row = findErrorRow(history.header.spec, name, body);
  const completed = { outcome: 'ok', end: reply.row, isReplyLost: true } as const;
  if (typeof row === 'object') return { ...completed, output: row };
  if (row === 'refused' || (row === undefined && isDefiniteErrorReply(history, reply)))
    return { outcome: 'fail', output: undefined, end: reply.row };
  const { type, msg_id: _id, in_reply_to: _request, [HTTP_STATUS]: _status, ...fields } = body;
  const isResult = row === undefined && history.header.spec.messages[String(type)]?.answers !== undefined;
  return isResult && type !== 'error'
    ? { ...readResult(history.header.spec, name, fields, reply.row), isReplyLost: true }
    : UNKNOWN;
}
