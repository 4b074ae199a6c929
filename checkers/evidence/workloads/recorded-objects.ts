import type { History } from '../../../src/history/history.js';
import { declaresMeaning, ownNameAt } from '../../../src/history/meaning.js';
import { createObjectDraft, type ObjectEntry, withErrorsAsResults } from '../../../src/history/object-draft.js';
import { OBJECT_KINDS, OBJECT_OP, type ObjectKind, type ObjectLog } from '../../../src/history/object-log.js';
import { listScannedKeys, readScannedValues } from '../../../src/history/scans.js';
import { createTokenTable } from '../../../src/history/transactions/tokens.js';
import { DECLINED, operationEffectsOf } from '../calls/operation-effects.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { describeUnreadScan } from '../calls/unread-scans.js';
import { tokenOfJson } from './recorded.js';

/** The operations of each kind of object in a recorded run, by name. */
export const RECORDED_OBJECT_OPERATIONS: Readonly<Record<ObjectKind, Readonly<Record<string, number>>>> = {
  ...OBJECT_KINDS,
  register: { ...OBJECT_KINDS.register, get: OBJECT_OP.read, put: OBJECT_OP.write },
};

const REQUIRED_ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  write: ['value'],
  put: ['value'],
  append: ['value'],
  enqueue: ['value'],
  cas: ['from', 'to'],
};

/**
 * Reads the operations on objects of one kind from a history in Touchstone's own format. Any request may have a `key`. A
 * read or dequeue returns `value`, which is null if there is none. The result `{ok: false}` means that a `cas` found
 * another value, or that any other operation had no effect. A `scan` is a read of each key.
 *
 * An operation that the model does not have and that is not `readOnly`, or one that lacks a field, might explain any result.
 * Nothing is checked then.
 *
 * An operation that failed with an error is left out. But a `cas` may use an error to say that it found another value, and
 * the system file may not map that error to `{ok: false}`. So the log gets a second, `stricter` reading, in which each such
 * error is a failed comparison. If only that reading has a violation, the verdict is unknown, with advice to map the error.
 */
export function readRecordedObjects(history: History, kind: ObjectKind): ObjectLog | { unsupported: string } {
  const { count, invoke, end, ending, args, result, isHarness } = clientOperationsOf(history);
  const known = RECORDED_OBJECT_OPERATIONS[kind];
  const tokens = createTokenTable();
  const draft = createObjectDraft(kind, tokens);
  const casErrors: ObjectEntry[] = [];
  const hasScans = (kind === 'register' || kind === 'map') && declaresMeaning(history.header.spec, 'scan');
  const scannedKeys = hasScans ? listScannedKeys(invoke.keys().map(args)) : [];
  for (let index = 0; index < count; index++) {
    if (ending[index] === ENDED_FAIL) {
      if (kind !== 'register' || !mayBeFailedComparison(history, index)) continue;
      const [key, from, to] = ['key', 'from', 'to'].map((field) => tokenOfJson(tokens, args(index)[field]));
      casErrors.push([key, OBJECT_OP['failed-cas'], from, to, invoke[index], end[index]]);
      continue;
    }
    const request = args(index);
    const reply = result(index);
    const name = String(request.do);
    const reject = (problem: string) => ({
      unsupported: `the operation "${ownNameAt(history, invoke[index])}" (event ${invoke[index]}) ${problem}`,
    });
    if (name === 'scan' && hasScans && ending[index] === ENDED_OK && reply.ok !== false) {
      const values = readScannedValues(reply, scannedKeys);
      if (values === undefined) return reject(describeUnreadScan(history, invoke[index], reply.values));
      for (const [key, value] of values.map((entry) => entry.map((one) => tokenOfJson(tokens, one))))
        draft.add(key, OBJECT_OP.read, value, tokenOfJson(tokens, null), invoke[index], end[index]);
    }
    if (!Object.hasOwn(known, name)) {
      if (isHarness(index) || history.header.spec.readOnly?.[name] === true) continue;
      const advice = `. If it changes nothing, give it "readOnly: true" in the system file. Otherwise say what it "means"`;
      return reject(
        `is not one of a ${kind}'s: ${Object.keys(known).join(', ')}${history.header.custom ? advice : ''}`,
      );
    }
    const operation = known[name];
    const isOk = ending[index] === ENDED_OK;
    const isCas = operation === OBJECT_OP.cas;
    const isUnansweredRead = operation === OBJECT_OP.read && !isOk;
    const wasDeclined = reply.ok === false;
    // Neither says anything about the object, except that a declined `cas` has seen another value.
    if (isUnansweredRead || (wasDeclined && !isCas)) continue;
    const missing = REQUIRED_ARGUMENTS[name]?.find((field) => !(field in request));
    if (missing !== undefined) return reject(`has no argument "${missing}"`);
    const returnsValue = operation === OBJECT_OP.read || operation === OBJECT_OP.dequeue;
    if (returnsValue && isOk && !('value' in reply)) return reject(describeMissingValue(Object.keys(reply)));
    // The value that the operation returned, compared with or wrote.
    let value: unknown = null;
    if (returnsValue) value = reply.value;
    else if (isCas) value = request.from;
    else if (name in REQUIRED_ARGUMENTS) value = request.value;
    if (kind === 'map' && typeof (value ?? '') !== 'string')
      return reject('has a value that is not a string; use the model "register" for other values');
    draft.add(
      tokenOfJson(tokens, request.key),
      isCas && wasDeclined ? OBJECT_OP['failed-cas'] : operation,
      tokenOfJson(tokens, value),
      tokenOfJson(tokens, isCas ? request.to : null),
      invoke[index],
      isOk ? end[index] : -1,
    );
  }
  const log = draft.done();
  if (log.count === 0) return { unsupported: `the history has no operations on a ${kind}` };
  const why =
    'a "cas" returned error 20 or 22 although its value must have matched. To check that, give the operation "errors: {20: {ok: false}, 22: {ok: false}}". If it may fail for other reasons, return another code, such as 30';
  return withErrorsAsResults(log, casErrors, why);
}

/**
 * Whether a failed operation is a `cas` whose error may mean that it found another value. Maelstrom's workloads let a `cas`
 * fail for any reason, so this applies only to one that a system file defines.
 */
function mayBeFailedComparison(history: History, operation: number): boolean {
  return (
    history.header.spec.definedAt?.['operations.cas'] !== undefined &&
    operationEffectsOf(history)[operation] === DECLINED &&
    (clientOperationsOf(history).args(operation).from ?? null) !== null
  );
}

function describeMissingValue(fields: readonly string[]): string {
  if (fields.length === 0) return 'returned no "value"; use null if there is none';
  return `returned no "value", only ${fields.join(', ')}; map the right field, as in "rename: {value: ${fields[0]}}"`;
}
