import type { CheckRequest, SystemSpec } from '../../../src/history/header.js';

/** The fields of an operation that a checker reads. Besides these, any operation may have the argument `key`. */
export interface OperationFields {
  args?: readonly string[];
  /** A successful operation must return one of these. */
  returns?: readonly string[];
}

type Operations = Readonly<Record<string, OperationFields>>;

const READ = { returns: ['value'] };
const WRITE = { args: ['value'] };
const TRANSACTIONS = { txn: { args: ['ops'], returns: ['ops'] } };

const OPERATIONS_BY_MODEL: Readonly<Record<string, Operations>> = {
  register: { read: READ, get: READ, write: WRITE, put: WRITE, cas: { args: ['from', 'to'] }, delete: {} },
  map: { get: READ, put: WRITE, append: WRITE, delete: {} },
  queue: { enqueue: WRITE, dequeue: READ },
  mutex: { acquire: {}, release: {} },
  'multi-register': TRANSACTIONS,
};

const OPERATIONS_BY_CHECK: Readonly<Record<string, Operations>> = {
  set: { add: { args: ['element'] }, broadcast: { args: ['message'] }, read: { returns: ['value', 'messages'] } },
  counter: { add: { args: ['delta'] }, read: READ },
  'unique-ids': { generate: { returns: ['id'] } },
  serializability: TRANSACTIONS,
};

/** The reads and simple updates that the session checks know. They find their fields themselves. */
export const STORE_OPERATION_FIELDS: ReadonlyMap<string, OperationFields> = new Map(
  Object.entries({ ...OPERATIONS_BY_MODEL.register, ...OPERATIONS_BY_MODEL.map, ...OPERATIONS_BY_CHECK.set }),
);

/** Returns the operations that a check reads if clients hold the lock of `mutualExclusion`. Otherwise it returns undefined. */
export function lockOperationsReadBy(
  check: string,
  { mutualExclusion: lock }: Pick<SystemSpec, 'mutualExclusion'>,
): ReadonlyMap<string, OperationFields> | undefined {
  if (check !== 'mutual-exclusion' || lock === undefined || lock.enter !== undefined) return undefined;
  return new Map(Object.entries({ acquire: { args: lock.shared?.split('.', 1) ?? [] }, release: {} }));
}

/** Returns the operations that a built-in check recognizes by name in a user's system. Most checks have none. */
export function operationsReadBy({
  name,
  options,
}: Pick<CheckRequest, 'name' | 'options'>): ReadonlyMap<string, OperationFields> {
  const [table, key] =
    name === 'linearizability' ? [OPERATIONS_BY_MODEL, String(options.model)] : [OPERATIONS_BY_CHECK, name];
  return new Map(Object.hasOwn(table, key) ? Object.entries(table[key]) : []);
}
