import { INITIAL_VERSION, MICRO_OP, type Transactions, UNKNOWN_VERSION } from './model.js';
import { inferSoleWriters } from './sole-writers.js';
import type { ValueToken } from './tokens.js';
import {
  createVersionTable,
  formatKey,
  formatVersionValue,
  internVersion,
  type VersionTable,
} from './version-table.js';

/**
 * `Transactions` under construction, as growable columns. This low-level interface is for importers that add millions
 * of operations. `createTransactionsBuilder` is a more convenient wrapper.
 */
export interface TransactionsDraft {
  readonly model: Transactions['model'];
  readonly versions: VersionTable;
  count: number;
  outcome: Uint8Array;
  invoked: Int32Array;
  completed: Int32Array;
  session: Int32Array;
  first: Int32Array;
  sessions: number;
  operations: number;
  micro: Uint8Array;
  key: Int32Array;
  version: Int32Array;
  replaced: Int32Array;
  list: Int32Array;
  elements: number;
  lists: Int32Array;
  /** For each version, the index of the transaction that wrote it, plus 1. */
  writer: Int32Array;
  /**
   * For each key, the start in `lists` and the length of the longest list read so far. The next read usually shares its
   * prefix.
   */
  longestAt: Int32Array;
  longest: Int32Array;
  /** The first write that repeated an earlier value of its key. */
  duplicate: DuplicateWrite | undefined;
}

/** Two writes of the same value to the same key. `first` and `second` are transaction indexes and may be equal. */
export interface DuplicateWrite {
  key: string;
  value: string;
  first: number;
  second: number;
}

export function createTransactionsDraft(model: Transactions['model']): TransactionsDraft {
  const isAppend = model === 'append';
  return {
    model,
    versions: createVersionTable(),
    count: 0,
    outcome: new Uint8Array(256),
    invoked: new Int32Array(256),
    completed: new Int32Array(256),
    session: new Int32Array(256),
    first: new Int32Array(257),
    sessions: 0,
    operations: 0,
    micro: new Uint8Array(1024),
    key: new Int32Array(1024),
    version: new Int32Array(1024),
    replaced: new Int32Array(model === 'versioned' ? 1024 : 0),
    list: new Int32Array(isAppend ? 1025 : 0),
    elements: 0,
    lists: new Int32Array(isAppend ? 1024 : 0),
    writer: new Int32Array(512),
    longestAt: new Int32Array(isAppend ? 64 : 0),
    longest: new Int32Array(isAppend ? 64 : 0),
    duplicate: undefined,
  };
}

/** Begins the next transaction. Transactions must be added in completion order, with the incomplete ones (-1) last. */
export function beginTransaction(
  draft: TransactionsDraft,
  session: number,
  outcome: number,
  invoked: number,
  completed: number,
): void {
  const t = draft.count++;
  if (t === draft.outcome.length) growTransactions(draft, t * 2);
  draft.outcome[t] = outcome;
  draft.invoked[t] = invoked;
  draft.completed[t] = completed;
  draft.session[t] = session;
  if (session >= draft.sessions) draft.sessions = session + 1;
  draft.first[t + 1] = draft.operations;
}

/** Adds a read of a version, INITIAL_VERSION or UNKNOWN_VERSION. To read a list, use `beginListRead`. */
export function addDraftRead(draft: TransactionsDraft, key: number, version: number): void {
  addOperation(draft, MICRO_OP.read, key, version);
}

/**
 * Adds a write, and records it in `draft.duplicate` if it is the first duplicate. Only the `versioned` model uses
 * `replaced` and allows UNKNOWN_VERSION.
 */
export function addDraftWrite(draft: TransactionsDraft, key: number, version: number, replaced: number): void {
  addOperation(draft, MICRO_OP.write, key, version);
  if (draft.model === 'versioned') {
    draft.replaced[draft.operations - 1] = replaced;
    return;
  }
  if (version >= draft.writer.length) {
    draft.writer = growColumn(draft.writer, Math.max(version + 1, draft.writer.length * 2));
  }
  const previousWriter = draft.writer[version]!;
  if (previousWriter === 0) draft.writer[version] = draft.count;
  else if (draft.duplicate === undefined) {
    const names = { key: formatKey(draft.versions, key), value: formatVersionValue(draft.versions, version) };
    draft.duplicate = { ...names, first: previousWriter - 1, second: draft.count - 1 };
  }
}

/** Adds a read of a list. Follow it with `addListElement` for each element, and then `endListRead`. */
export function beginListRead(draft: TransactionsDraft, key: number): void {
  addOperation(draft, MICRO_OP.read, key, INITIAL_VERSION);
  if (key >= draft.longest.length) {
    const capacity = Math.max(key + 1, draft.longest.length * 2);
    draft.longest = growColumn(draft.longest, capacity);
    draft.longestAt = growColumn(draft.longestAt, capacity);
  }
}

/** Appends an element to the current list read. */
export function addListElement(draft: TransactionsDraft, value: ValueToken): void {
  const operation = draft.operations - 1;
  const key = draft.key[operation]!;
  const at = draft.elements++;
  const index = at - draft.list[operation]!;
  if (at === draft.lists.length) draft.lists = growColumn(draft.lists, at * 2);
  let version = index < draft.longest[key]! ? draft.lists[draft.longestAt[key]! + index]! : INITIAL_VERSION;
  if (version === INITIAL_VERSION || draft.versions.value[version] !== value)
    version = internVersion(draft.versions, key, value);
  draft.lists[at] = version;
  draft.version[operation] = version;
  draft.list[operation + 1] = at + 1;
}

export function endListRead(draft: TransactionsDraft): void {
  const operation = draft.operations - 1;
  const key = draft.key[operation]!;
  const length = draft.elements - draft.list[operation]!;
  if (length > draft.longest[key]!) {
    draft.longest[key] = length;
    draft.longestAt[key] = draft.list[operation]!;
  }
}

export function endTransaction(draft: TransactionsDraft): void {
  draft.first[draft.count] = draft.operations;
}

/** Returns the finished transactions. They share the draft's columns, so do not use the draft afterward. */
export function finishTransactionsDraft(
  draft: TransactionsDraft,
  { hasRealTime, enforcesSessionOrder }: Pick<Transactions, 'hasRealTime' | 'enforcesSessionOrder'>,
): Transactions {
  const { count, operations, versions } = draft;
  const log: Transactions = {
    model: draft.model,
    count,
    outcome: draft.outcome.subarray(0, count),
    invoked: draft.invoked.subarray(0, count),
    completed: draft.completed.subarray(0, count),
    session: draft.session.subarray(0, count),
    sessions: draft.sessions,
    first: draft.first.subarray(0, count + 1),
    micro: draft.micro.subarray(0, operations),
    key: draft.key.subarray(0, operations),
    keys: versions.keys,
    version: draft.version.subarray(0, operations),
    ...(draft.model === 'versioned' && { replaced: draft.replaced.subarray(0, operations) }),
    ...(draft.model === 'append' && {
      list: draft.list.subarray(0, operations + 1),
      lists: draft.lists.subarray(0, draft.elements),
    }),
    versions: versions.count,
    keyOf: versions.keyOf.subarray(0, versions.count),
    hasRealTime,
    enforcesSessionOrder,
    keyName: (key) => formatKey(versions, key),
    valueName: (version) => formatVersionValue(versions, version),
  };
  if (draft.model === 'versioned') inferSoleWriters(log);
  return log;
}

function addOperation(draft: TransactionsDraft, micro: number, key: number, version: number): void {
  const operation = draft.operations++;
  if (operation === draft.micro.length) growOperations(draft, operation * 2);
  draft.micro[operation] = micro;
  draft.key[operation] = key;
  draft.version[operation] = version;
  if (draft.model === 'append') draft.list[operation + 1] = draft.elements;
  else if (draft.model === 'versioned') draft.replaced[operation] = UNKNOWN_VERSION;
}

function growTransactions(draft: TransactionsDraft, capacity: number): void {
  const outcome = new Uint8Array(capacity);
  outcome.set(draft.outcome);
  draft.outcome = outcome;
  draft.invoked = growColumn(draft.invoked, capacity);
  draft.completed = growColumn(draft.completed, capacity);
  draft.session = growColumn(draft.session, capacity);
  draft.first = growColumn(draft.first, capacity + 1);
}

function growOperations(draft: TransactionsDraft, capacity: number): void {
  const micro = new Uint8Array(capacity);
  micro.set(draft.micro);
  draft.micro = micro;
  draft.key = growColumn(draft.key, capacity);
  draft.version = growColumn(draft.version, capacity);
  if (draft.model === 'versioned') draft.replaced = growColumn(draft.replaced, capacity);
  if (draft.model === 'append') draft.list = growColumn(draft.list, capacity + 1);
}

function growColumn(column: Int32Array, capacity: number): Int32Array {
  const grown = new Int32Array(capacity);
  grown.set(column);
  return grown;
}
