import type { History } from '../../../src/history/history.js';
import { canonicalJson, parseExactJson } from '../../../src/history/json/exact-json.js';
import {
  createTokenTable,
  type LogScalar,
  type TokenTable,
  tokenOf,
  tokenOfText,
  type ValueToken,
} from '../../../src/history/transactions/tokens.js';
import type { WorkloadKind, WorkloadLog, WorkloadOperation } from '../../../src/history/workload-log.js';
import { isJsonContainer } from '../../../src/support/exact-numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { lastRepliesOf } from '../calls/replies.js';
import { whyNoFinalState } from '../faults/preconditions.js';
import { finalReadsOf } from '../replicas/final-reads.js';

/**
 * Reads a workload from a history in Touchstone's own format. Returns undefined if it has none. The fields are those of
 * Maelstrom's messages. Any request may have a `key`, and a read may have `"final":true`.
 *
 *     {"do":"add","element":5}          {"do":"read"} returns {"value":[5]}
 *     {"do":"broadcast","message":5}    {"do":"read"} returns {"messages":[5]}
 *     {"do":"add","delta":5}            {"do":"read"} returns {"value":5}
 *     {"do":"generate"} returns {"id":"a"}
 */
export function recordedWorkloadLogOf(history: History, wanted: WorkloadKind): WorkloadLog | undefined {
  return wanted === 'unique-ids' ? idLogOf(history) : addLogOf(history);
}

/** A history may have both. A set and a counter exclude each other, because they share `read`. */
const idLogOf = oncePerHistory((history) => readWorkloadLog(history, ['unique-ids']));
const addLogOf = oncePerHistory((history) => readWorkloadLog(history, ['set', 'counter']));

function readWorkloadLog(history: History, kinds: readonly WorkloadKind[]): WorkloadLog | undefined {
  const { count, invoke, end, ending, args, result } = clientOperationsOf(history);
  let kind: WorkloadKind | undefined;
  for (let index = 0; index < count && kind === undefined; index++)
    kind = kinds.find((one) => one === kindOfRequest(args(index)));
  if (kind === undefined) return undefined;

  const finalReads = new Set(whyNoFinalState(history) === undefined ? finalReadsOf(history).operations : []);
  const tokens = createTokenTable();
  const operations: WorkloadOperation[] = [];
  for (let index = 0; index < count; index++) {
    const request = args(index);
    const isRead = request.do === 'read' && kind !== 'unique-ids';
    if (!isRead && kindOfRequest(request) !== kind) continue;
    const { value, messages, id } = result(index);
    const operation: WorkloadOperation = {
      f: isRead ? 'read' : kind === 'unique-ids' ? 'generate' : 'add',
      outcome: ending[index] === ENDED_OK ? 'ok' : ending[index] === ENDED_FAIL ? 'fail' : 'info',
      invoke: invoke[index],
      end: end[index],
      key: tokenOfJson(tokens, request.key),
      value: Number.NaN,
      isMarkedFinal: isRead && (request.final === true || finalReads.has(index)),
    };
    const returned = messages ?? value;
    if (kind === 'unique-ids') operation.value = tokenOfJson(tokens, exactIdOf(history, end[index], id));
    else if (!isRead) operation.value = tokenOfJson(tokens, request.element ?? request.message ?? request.delta);
    else if (kind === 'set' && Array.isArray(returned))
      operation.elements = returned.map((element) => tokenOfJson(tokens, element));
    else operation.value = tokenOfJson(tokens, returned);
    operations.push(operation);
  }
  return { kind, operations, tokens, isPreloaded: false };
}

/** In an old history, the result has a rounded number in place of a 64-bit ID, but the reply has all its digits. */
function exactIdOf(history: History, completion: number, id: unknown): unknown {
  if (typeof id !== 'bigint' || !history.header.hasRoundedResults) return id;
  const reply = lastRepliesOf(history).get(completion);
  const body = reply === undefined ? '' : history.bodyText(reply.row);
  const fields = [...body.matchAll(/("id"\s*:\s*)?(-?\d{16,})/g)].filter(
    ([, , digits]) => Number(digits) === Number(id),
  );
  if (fields.some(([, , digits]) => digits === String(id))) return id;
  // The system file may have renamed the field.
  const field = fields.find(([, name]) => name !== undefined) ?? fields.at(0);
  return field === undefined ? id : parseExactJson(field[2]);
}

function kindOfRequest(request: Record<string, unknown>): WorkloadKind | undefined {
  if (request.do === 'generate') return 'unique-ids';
  if (request.do === 'broadcast' && 'message' in request) return 'set';
  if (request.do !== 'add') return undefined;
  if ('element' in request) return 'set';
  return 'delta' in request ? 'counter' : undefined;
}

/** Returns the token of a JSON value. Null and undefined are NaN. */
export function tokenOfJson(tokens: TokenTable, value: unknown): ValueToken {
  if (value === undefined || value === null) return Number.NaN;
  return isJsonContainer(value) ? tokenOfText(tokens, canonicalJson(value)) : tokenOf(tokens, value as LogScalar);
}
