import { ERROR_CODES } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { createFieldScanner, matchesAscii } from '../../../src/history/json/field-scanner.js';
import { declaresMeaning, inOwnWords, ownFieldAt, ownNameAt, vocabularyEntryOf } from '../../../src/history/meaning.js';
import type { Interpretation } from '../../../src/history/object-log.js';
import { listScannedKeys, readScannedValues } from '../../../src/history/scans.js';
import { createJsonCursor, JSON_VALUE, readJsonScalar } from '../../../src/history/transactions/json-cursor.js';
import { createTokenTable, type TokenTable, type ValueToken } from '../../../src/history/transactions/tokens.js';
import { errorRepliesOf } from '../calls/operation-effects.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { describeUnreadScan } from '../calls/unread-scans.js';
import { tokenOfJson } from '../workloads/recorded.js';
import { ACCESS, createStoreDraft, type StoreDraft, type StoreLog } from './log.js';

type Fields = Record<string, unknown>;

export interface RecordedStore extends StoreLog, Interpretation<RecordedStore> {}

/** The kind of access of each simple update, and the argument that it writes. */
const UPDATES: Readonly<Record<string, readonly [kind: number, argument?: string]>> = {
  write: [ACCESS.write, 'value'],
  put: [ACCESS.write, 'value'],
  cas: [ACCESS.write, 'to'],
  delete: [ACCESS.write],
  append: [ACCESS.append, 'value'],
  add: [ACCESS.add, 'element'],
  broadcast: [ACCESS.add, 'message'],
};
const MICRO_OPERATIONS: Readonly<Record<string, number>> = { r: ACCESS.read, w: ACCESS.write, append: ACCESS.append };

const isRead = (name: unknown) => name === 'read' || name === 'get';

export function isStoreOperation(name: string): boolean {
  return isRead(name) || name === 'txn' || Object.hasOwn(UPDATES, name);
}

/** Whether a read without a result may have meant "no such key". Another HTTP status than 404 does not. */
function mayMeanAbsent(history: History, operation: number): boolean {
  const { ending, result } = clientOperationsOf(inOwnWords(history));
  if (ending[operation] !== ENDED_OK) {
    const error = errorRepliesOf(history)[operation];
    return error > 0 && history.body(error).code === ERROR_CODES.keyDoesNotExist.code;
  }
  const { status } = result(operation);
  return typeof status !== 'number' || status === NOT_FOUND;
}

const NOT_FOUND = 404;
const isRefusal = (reply: Fields) => reply.ok === false || reply.result === 'refused';

/**
 * Reads the operations on a store from a history in Touchstone's own format. An update that is not understood might
 * explain any result, so nothing is checked then. The harness's reads belong to no session, and are left out. Returns
 * `transactions` if their writes report versions, which only `transactionsOf` understands.
 *
 * A read that was declined is left out too. If that may have meant "no such key", the log's `stricter` version has it return null.
 */
export function readRecordedStore(
  history: History,
  isStrict = false,
): RecordedStore | { unsupported: string } | 'transactions' {
  const { count, byEnd, session, invoke, end, ending, args, result, isHarness } = clientOperationsOf(history);
  const writer = createAccessWriter();
  const order = new Int32Array(count);
  order.set(byEnd);
  for (let operation = 0, next = byEnd.length; next < count; operation++)
    if (end[operation] < 0) order[next++] = operation;
  let hasVersions = false;
  let declined: number | undefined;
  const scannedKeys = declaresMeaning(history.header.spec, 'scan')
    ? listScannedKeys(invoke.keys().map(args))
    : undefined;

  /** Returns what is wrong with the operation, if anything. */
  function add(operation: number): string | undefined {
    const request = args(operation);
    const name = String(request.do);
    const isScan = name === 'scan' && scannedKeys !== undefined;
    if (!isStoreOperation(name) && !isScan) {
      const entry = vocabularyEntryOf(name);
      const isHarmless =
        (entry !== undefined && !entry.mustBeDeclared) || history.header.spec.readOnly?.[name] === true;
      return isHarmless || isHarness(operation) || ending[operation] === ENDED_FAIL ? undefined : UNKNOWN_OPERATION;
    }
    const reply = result(operation);
    const hasFailed = ending[operation] === ENDED_FAIL || isRefusal(reply);
    const isOk = ending[operation] === ENDED_OK && !hasFailed;
    const hasResults = isOk && !isHarness(operation);
    const lacks = (what: string, field: string) => `has no ${what} "${ownFieldAt(history, invoke[operation], field)}"`;
    const begin = () =>
      writer.begin(session[operation], invoke[operation], isOk ? end[operation] : -1, hasFailed ? end[operation] : -1);
    if (name === 'txn') {
      const { ops } = isOk ? reply : request;
      if (!Array.isArray(ops)) return lacks(isOk ? 'result' : 'argument', 'ops');
      begin();
      for (const op of ops) {
        if (!Array.isArray(op) || !Object.hasOwn(MICRO_OPERATIONS, op[0])) return UNKNOWN_MICRO_OPERATION;
        hasVersions ||= op[0] === 'w' && op.length > 3;
        if (op[0] !== 'r' || hasResults) writer.access(MICRO_OPERATIONS[op[0]], op[1], op[2]);
      }
    } else if (isScan) {
      if (!hasResults) return undefined;
      const values = readScannedValues(reply, scannedKeys);
      if (values === undefined) return describeUnreadScan(history, invoke[operation], reply.values);
      begin();
      for (const [key, value] of values) writer.access(ACCESS.read, key, value);
    } else if (isRead(name) && hasFailed && !isHarness(operation) && mayMeanAbsent(history, operation)) {
      declined ??= invoke[operation];
      if (!isStrict) return undefined;
      writer.begin(session[operation], invoke[operation], end[operation], -1);
      writer.access(ACCESS.read, request.key, null);
    } else if (isRead(name)) {
      if (!hasResults) return undefined;
      if (!('value' in reply || 'messages' in reply)) return `${lacks('result', 'value')}; use null if there is none`;
      begin();
      writer.access(ACCESS.read, request.key, reply.messages ?? reply.value);
    } else {
      const [kind, argument] = UPDATES[name];
      if (name === 'add' && 'delta' in request) return COUNTER;
      if (name === 'delete' && (request.element ?? request.value ?? null) !== null) return PARTIAL_DELETE;
      if (argument !== undefined && !(argument in request)) return lacks('argument', argument);
      begin();
      // Maelstrom's `cas` may create a missing key, whatever it expects.
      if (name === 'cas' && request.create_if_not_exists !== true)
        writer.access(ACCESS.read, request.key, request.from);
      writer.access(kind, request.key, argument && request[argument]);
    }
    return undefined;
  }

  const addPlain = createPlainScanner(history, writer);
  for (const operation of order) {
    if (ending[operation] === ENDED_OK && !isHarness(operation) && addPlain?.(invoke[operation], end[operation]))
      continue;
    const problem = add(operation);
    if (problem === undefined) continue;
    const row = invoke[operation];
    return { unsupported: `the operation "${ownNameAt(history, row)}" (event ${row}) ${problem}` };
  }
  if (hasVersions) return 'transactions';
  const log = writer.done();
  if ('unsupported' in log || declined === undefined || isStrict) return log;
  const why = `"${ownNameAt(history, declined)}" ${DECLINED_READ}`;
  return { ...log, stricter: { why, log: () => readRecordedStore(history, true) as StoreLog } };
}

const DECLINED_READ =
  'was declined, although its key must have had a value. If that reply means "no such key", map it to null, as in "errors: {404: {value: null}}" or "errors: {20: {value: null}}"';
const UNKNOWN_OPERATION =
  'may have changed the store in an unknown way. Give it "means", as in "means: put", or "readOnly: true"';
const UNKNOWN_MICRO_OPERATION = 'has a micro-operation other than ["r", key, value], "w" or "append"';
const PARTIAL_DELETE =
  'removes one element or value, but "delete" means that the whole key is removed. Leave it out of the workload with "weight: 0"';
const COUNTER = 'adds to a counter, whose value does not show which adds it includes. Use the check "counter"';

/** Adds accesses with JSON values to a draft. */
function createAccessWriter() {
  const tokens = createTokenTable();
  const draft = createStoreDraft(tokens);
  const keyTokens = new Map<unknown, ValueToken>();
  /** Only the updates of its key show whether an array is a collection or the value of a register. */
  const arrayReads: [read: number, key: ValueToken, value: unknown[]][] = [];
  const keysWithArrayValues = new Set<ValueToken>();
  const keysWithElements = new Set<ValueToken>();
  let failure = -1;
  return {
    tokens,
    draft,
    /** `failedAt` is the completion of an operation that had no effect, or else -1. */
    begin(process: number, invocation: number, completion: number, failedAt: number): void {
      failure = failedAt;
      if (failure < 0) draft.begin(process, invocation, completion);
    },
    access(kind: number, name: unknown, value: Fields[string]): void {
      let key = keyTokens.get(name);
      if (key === undefined) keyTokens.set(name, (key = tokenOfJson(tokens, name)));
      if (failure >= 0) {
        if (kind !== ACCESS.read) draft.noteFailedWrite(key, tokenOfJson(tokens, value), failure);
      } else if (kind === ACCESS.read && Array.isArray(value))
        arrayReads.push([draft.access(kind, key, Number.NaN), key, value]);
      else {
        if (kind === ACCESS.write && Array.isArray(value)) keysWithArrayValues.add(key);
        if (kind === ACCESS.add || kind === ACCESS.append) keysWithElements.add(key);
        draft.access(kind, key, tokenOfJson(tokens, value));
      }
    },
    done(): StoreLog | { unsupported: string } {
      if ([...keysWithArrayValues].some((key) => keysWithElements.has(key)))
        return { unsupported: 'a key is written as a whole list, and also extended by elements' };
      for (const [read, key, value] of arrayReads) {
        if (keysWithArrayValues.has(key)) draft.setValue(read, key, tokenOfJson(tokens, value));
        else
          draft.setElements(
            read,
            value.map((element) => tokenOfJson(tokens, element)),
          );
      }
      return draft.done({ hasRealTime: true, start: Number.NaN });
    },
  };
}

/**
 * Most operations are a successful read or write of a string or a small integer. Returns a function that adds such an
 * operation without parsing its bodies, and returns false for any other. It saves nothing if the bodies are not stored as bytes.
 */
function createPlainScanner(history: History, { tokens, draft }: { tokens: TokenTable; draft: StoreDraft }) {
  if (history.isParsed || inOwnWords(history) !== history) return undefined;
  const request = createFieldScanner(history, ['do', 'key', 'value']);
  const reply = createFieldScanner(history, ['value', 'ok', 'result', 'messages']);
  const cursor = createJsonCursor(tokens);

  function tokenAt(bytes: Uint8Array, at: number): ValueToken | undefined {
    if (at < 0) return undefined;
    cursor.bytes = bytes;
    cursor.at = at;
    const type = readJsonScalar(cursor);
    if (type === JSON_VALUE.null) return Number.NaN;
    return type === JSON_VALUE.scalar && (bytes[at] === QUOTE || Number.isInteger(cursor.token))
      ? cursor.token
      : undefined;
  }

  return (invoke: number, end: number): boolean => {
    if (!request.scan(invoke) || !reply.scan(end) || reply.offsets.some(isOtherField)) return false;
    const bytes = request.bytes();
    const name = request.offsets[0];
    const isGet = matchesAscii(bytes, name, '"read"') || matchesAscii(bytes, name, '"get"');
    if (!isGet && !matchesAscii(bytes, name, '"write"') && !matchesAscii(bytes, name, '"put"')) return false;
    const key = request.offsets[1] < 0 ? Number.NaN : tokenAt(bytes, request.offsets[1]);
    const value = isGet ? tokenAt(reply.bytes(), reply.offsets[0]) : tokenAt(bytes, request.offsets[2]);
    if (key === undefined || value === undefined) return false;
    draft.begin(history.process[invoke], invoke, end);
    draft.access(isGet ? ACCESS.read : ACCESS.write, key, value);
    return true;
  };
}

const QUOTE = 34;
const isOtherField = (offset: number, field: number) => field > 0 && offset >= 0;
