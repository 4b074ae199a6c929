import type { CallLog, RegisterAccess } from '../../../../history/call-log.js';
import { OBJECT_OP, type ObjectLog } from '../../../../history/object-log.js';
import { tokenText, type ValueToken } from '../../../../history/transactions/tokens.js';
import type { ReplayableLog, ReplayableOperation } from './replay.js';

/** Applies the operation with this index in the log. Returns false if it cannot have its result. */
type PlainObject = (index: number) => boolean;

/** Registers, maps, locks and queues. */
export function replayableObjects(log: ObjectLog): ReplayableLog {
  const create = { register: createRegister, map: createText, mutex: createLock, queue: createQueue }[log.kind];
  const objects = log.keys.map(() => create(log));
  const operations = new Map<number, ReplayableOperation>();
  for (let index = 0; index < log.count; index++)
    operations.set(log.invoke[index], { end: log.end[index], apply: () => objects[log.object[index]](index) });
  return operations;
}

function createRegister({ operation, value, newValue, start }: ObjectLog): PlainObject {
  /** Undefined while the register holds a free initial value, of which only `excluded` is known. */
  let held = start.is === 'known' ? start.value : undefined;
  const excluded = new Set<ValueToken>();
  return (index) => {
    const action = operation[index];
    if (action === OBJECT_OP['failed-cas']) {
      if (held === undefined) excluded.add(value[index]);
      return !Object.is(held, value[index]);
    }
    const holdsValue = held === undefined ? !excluded.has(value[index]) : Object.is(held, value[index]);
    held = action === OBJECT_OP.cas ? newValue[index] : value[index];
    return action === OBJECT_OP.write || holdsValue;
  };
}

function createText({ operation, value, start, tokens }: ObjectLog): PlainObject {
  const textOf = (token: ValueToken): string => {
    const text = Number.isNaN(token) ? '' : tokenText(tokens, token);
    return text.startsWith('"') ? JSON.parse(text) : text;
  };
  /** While a free initial value is in place, `held` is only what has been appended to it. */
  let isStartUnseen = start.is === 'free';
  let held = start.is === 'known' ? textOf(start.value) : '';
  return (index) => {
    const text = textOf(value[index]);
    if (operation[index] === OBJECT_OP.append) {
      held += text;
      return true;
    }
    const isPossible = operation[index] === OBJECT_OP.write || (isStartUnseen ? text.endsWith(held) : text === held);
    held = text;
    isStartUnseen = false;
    return isPossible;
  };
}

function createLock({ operation }: ObjectLog): PlainObject {
  let isHeld = false;
  return (index) => {
    isHeld = !isHeld;
    return isHeld === (operation[index] === OBJECT_OP.acquire);
  };
}

function createQueue({ operation, value, end }: ObjectLog): PlainObject {
  const enqueued: ValueToken[] = [];
  let head = 0;
  return (index) => {
    if (operation[index] === OBJECT_OP.enqueue) {
      enqueued.push(value[index]);
      return true;
    }
    const dequeued = head < enqueued.length ? enqueued[head++] : Number.NaN;
    return end[index] < 0 || Object.is(dequeued, value[index]);
  };
}

/** Operations that read and write several registers at once. */
export function replayableMultiRegister({ calls, start }: CallLog): ReplayableLog {
  const held = new Map<string, string>();
  const initial = start.is === 'known' ? JSON.stringify(start.value) : undefined;
  const access = ([action, key, value]: RegisterAccess): boolean => {
    const register = JSON.stringify(key);
    const text = JSON.stringify(value);
    const before = held.get(register) ?? initial ?? text;
    held.set(register, text);
    return action === 'w' || before === text;
  };
  const operations = new Map<number, ReplayableOperation>();
  for (const { input, outcome, invoke, end } of calls) {
    const accesses = input as readonly RegisterAccess[];
    if (outcome !== 'fail' && accesses.length > 0) operations.set(invoke, { end, apply: () => accesses.every(access) });
  }
  return operations;
}
