import type { History } from './history.js';
import type { TokenTable, ValueToken } from './transactions/tokens.js';

/** What an operation does to its object. */
export const OBJECT_OP = {
  read: 0,
  write: 1,
  cas: 2,
  /** It found another value than it expected. */
  'failed-cas': 3,
  append: 4,
  acquire: 5,
  release: 6,
  enqueue: 7,
  dequeue: 8,
} as const;

/** Kinds of objects, and the names under which logs have what clients do to them. */
export const OBJECT_KINDS = {
  register: { read: OBJECT_OP.read, write: OBJECT_OP.write, cas: OBJECT_OP.cas },
  map: { get: OBJECT_OP.read, put: OBJECT_OP.write, append: OBJECT_OP.append },
  mutex: { acquire: OBJECT_OP.acquire, lock: OBJECT_OP.acquire, release: OBJECT_OP.release, unlock: OBJECT_OP.release },
  queue: { enqueue: OBJECT_OP.enqueue, dequeue: OBJECT_OP.dequeue },
} as const satisfies Record<string, Record<string, number>>;
export type ObjectKind = keyof typeof OBJECT_KINDS;

/** Operations on single objects, each of which is judged by itself: one place an operation that may have taken effect. */
export interface ObjectLog {
  kind: ObjectKind;
  count: number;
  /** The object's number, by place, and its key, by that; without keys there is one object. */
  object: Int32Array;
  keys: readonly ValueToken[];
  operation: Uint8Array;
  /** What was found, written or expected; NaN: nothing. */
  value: Float64Array;
  /** What a `cas` leaves. */
  newValue: Float64Array;
  /** Rows; `end` is -1 where nobody knows whether it has taken effect. */
  invoke: Int32Array;
  end: Int32Array;
  tokens: TokenTable;
}

const objectLogs = new WeakMap<History, ObjectLog>();

/** Notes what the reader of an imported log has made of its operations. */
export function setObjectLog(history: History, log: ObjectLog): void {
  objectLogs.set(history, log);
}

/** Undefined: the history has no operations on single objects. */
export function objectLogOf(history: History): ObjectLog | undefined {
  return objectLogs.get(history);
}
