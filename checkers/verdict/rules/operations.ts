import type { History } from '../../../src/history/history.js';
import { enableBigIntJson } from '../../../src/history/json/exact-json.js';
import { unwrapResult } from '../../../src/history/references.js';
import { isJsonContainer } from '../../../src/support/exact-numbers.js';
import type { RecordedOperation } from '../../base/checker.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../../evidence/calls/operations.js';
import { lastRepliesOf } from '../../evidence/calls/replies.js';
import type { RuleOperation } from './types.js';

/** Returns the operations of a history, indexed like `clientOperationsOf`. */
export function readRecordedOperations(history: History): RecordedOperation[] {
  const { invoke, end, ending, client, args, result } = clientOperationsOf(history);
  function findErrorCode(operation: number): RuleOperation['code'] {
    const reply = ending[operation] === ENDED_OK ? undefined : lastRepliesOf(history).get(end[operation]);
    return reply && (history.body(reply.row).code as RuleOperation['code']);
  }
  return Array.from(invoke, (row, i) => {
    const { do: name, at = '', intended: _, ...rest } = args(i);
    return {
      name: String(name),
      arguments: rest,
      kind: ending[i] === ENDED_OK ? 'ok' : ending[i] === ENDED_FAIL ? 'fail' : 'info',
      result: result(i),
      code: findErrorCode(i),
      client: client(i),
      at: String(at),
      start: history.time[row],
      end: end[i] < 0 ? Infinity : history.time[end[i]],
    };
  });
}

/** The constructors that a rule's own literals have. */
export interface Realm {
  Object: ObjectConstructor;
  Array: ArrayConstructor;
}

/** Under Jest, a rule may run in another realm than Touchstone, and `deepStrictEqual` compares prototypes. */
export function findRealm(rule: object): Realm {
  let root = rule;
  while (Object.getPrototypeOf(root) !== null) root = Object.getPrototypeOf(root);
  const own = root.constructor as ObjectConstructor;
  enableBigIntJson(own.constructor('return BigInt')());
  return { Object: own, Array: own.keys({}).constructor as ArrayConstructor };
}

/** Returns a frozen copy, so that one rule cannot change what the next one sees. */
export function toRuleOperation(recorded: RecordedOperation, realm: Realm): RuleOperation {
  const { name: type, arguments: args, kind: outcome, result: fields, client, at, start, end, code } = recorded;
  const result = outcome !== 'ok' ? undefined : unwrapResult(fields);
  const copies = { args: copyFrozen(args, realm), result: copyFrozen(result, realm) };
  const operation = {
    type,
    args,
    outcome,
    result,
    client,
    at,
    start: start / 1e6,
    end: end / 1e6,
    ...(code !== undefined && { code }),
  };
  return Object.freeze(Object.assign(new realm.Object(), operation, copies)) as RuleOperation;
}

export function copyFrozen<Value>(value: Value, realm: Realm): Value {
  if (!isJsonContainer(value)) return value;
  const copy = Array.isArray(value)
    ? realm.Array.from(value, (element) => copyFrozen(element, realm))
    : realm.Object.fromEntries(Object.entries(value).map(([key, field]) => [key, copyFrozen(field, realm)]));
  return Object.freeze(copy) as Value;
}

export function copyFrozenList<Item>(items: readonly Item[], realm: Realm): readonly Item[] {
  return Object.freeze(realm.Array.from(items));
}

const MUTATORS = ['copyWithin', 'fill', 'pop', 'push', 'reverse', 'shift', 'sort', 'splice', 'unshift'];

/** Returns an array that only assignment can change. A frozen copy for each call of a rule would take quadratic time. */
export function createGrowingList<Item>(realm: Realm): Item[] {
  const list = new realm.Array<Item>();
  for (const name of MUTATORS) Object.defineProperty(list, name, { value: refuseChange });
  return list;
}

function refuseChange(): never {
  const error = new TypeError('Cannot change a read only list');
  Error.captureStackTrace(error, refuseChange);
  throw error;
}
