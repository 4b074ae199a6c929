import type { StoredRow } from '../../../src/history/trial-events.js';

/**
 * The programs of a fake service: one member that keeps numbers in a key-value store. A program is a generator that yields each
 * thing that it waits for, so that it runs in virtual time. For example, this one can lose an update:
 *
 *     function* pay() {
 *       yield* set('total', (yield* get('total')) + 5);
 *     }
 */
export type FakeTask<Result = void> = Generator<FakeStep, Result, number>;

export type FakeStep = StoreCommand | StubCall | { sleepMs: number };

export interface StoreCommand {
  /**
   * - `RPUSH` appends `row` to a list, and `UPSERT` puts it into a table whose primary key is `id`. `GET` returns the last row of either.
   * - `KEYS` returns the first key that begins with `key`, and `RENAME` replaces all such keys with the key `newKey`.
   */
  command: 'GET' | 'SET' | 'SETNX' | 'INCRBY' | 'DEL' | 'BEGIN' | 'COMMIT' | 'RPUSH' | 'UPSERT' | 'KEYS' | 'RENAME';
  key: string;
  value: number;
  row?: StoredRow;
  newKey?: string;
  ttlMs?: number | undefined;
  /** Set for a write that takes effect only with the COMMIT that lists it in `commits`. */
  isPending?: boolean;
  commits?: StoreCommand[];
}

/** A POST to the group `provider`, which accepts every call. */
export interface StubCall {
  path: string;
  body: object;
  idempotencyKey?: string | undefined;
}

/** One incarnation of the member. */
export interface FakeMember {
  /** Survives a restore of the store, but not a crash. */
  memory: Record<string, number>;
  /** Runs work in the background. If it throws, only that work ends. */
  spawn(task: FakeTask<unknown>): void;
  /** Ends the member for good, as an uncaught exception does. */
  exit(): void;
  /** Returns the ms since 1970. */
  readClock(): number;
  /** The ID has eight digits, unless the trials have left its counter unmoved. A standalone sequence fills no column. */
  generateId(isStandalone?: boolean): number;
}

export interface FakeReply {
  status: number;
  body?: unknown;
  headers?: { location: string };
}

/** Returns a reply or only its status, by default 200. If it throws, the status is 500. */
type Handler = (
  member: FakeMember,
  args?: Record<string, unknown>,
) => FakeTask<FakeReply | number | undefined> | FakeTask;

export type FakeOperation = 'pay' | 'cancel' | 'show' | 'deposit' | 'change' | 'move';

export interface FakeService {
  pay: Handler;
  cancel?: Handler;
  /** The only read. */
  show?: Handler;
  /** It has an idempotency key, as the argument `key`. */
  deposit?: Handler;
  /** It has passwords as arguments. */
  change?: Handler;
  move?: Handler;
  /** What the requests of `given` have sent and received. */
  given?: unknown[];
  /** What the store's traffic looks like. By default it is Redis. */
  protocol?: 'postgresql' | 'mysql';
  /** Returns the name under which the traffic shows a key. By default, a `*` replaces its trailing digits. */
  nameKey?(key: string): string;
  /** Returns the table of which a key is a column. Writes to one table have the same label, and conflict. */
  tableOf?(key: string): string;
  /** The error with which each restore of its store fails. */
  restoreError?: string;
  /** Is asked after each wait. Returns the name of any work that the wait was too short for. */
  findUnfinishedWork?(): string | undefined;
  /** Runs in the background of each incarnation. */
  start?(member: FakeMember): FakeTask;
}

/** A missing key is 0. Like the other commands, it throws if its request or its reply is lost. */
export function* get(key: string): FakeTask<number> {
  return yield { command: 'GET', key, value: 0 };
}

export function* set(key: string, value: number, ttlMs?: number): FakeTask {
  yield { command: 'SET', key, value, ttlMs };
}

/** The store treats a value as opaque, so it can hold a text. A program must not read that key, because `get` promises a number. */
export function setText(key: string, text: string): FakeTask {
  return set(key, text as unknown as number);
}

/** Returns whether it has set the key. */
export function* setIfAbsent(key: string, value: number, ttlMs?: number): FakeTask<boolean> {
  return (yield { command: 'SETNX', key, value, ttlMs }) === 1;
}

/** Adds atomically, and returns the sum. The TTL applies only to a new key. */
export function* add(key: string, value: number, ttlMs?: number): FakeTask<number> {
  return yield { command: 'INCRBY', key, value, ttlMs };
}

export function* remove(key: string): FakeTask {
  yield { command: 'DEL', key, value: 0 };
}

/** Adds to the keys in one transaction. Like a table of MyISAM, the key `immediate` ignores the transaction. */
export function* addInTransaction(keys: readonly string[], value: number, immediate?: string): FakeTask {
  const writes = keys.map((key): StoreCommand => ({ command: 'INCRBY', key, value, isPending: key !== immediate }));
  yield { command: 'BEGIN', key: '', value: 0 };
  for (const write of writes) yield write;
  yield { command: 'COMMIT', key: '', value: 0, commits: writes.filter(({ isPending }) => isPending) };
}

/** Returns the ID that the provider has given to the call. */
export function* post(path: string, body: object, idempotencyKey?: string): FakeTask<number> {
  return yield { path, body, idempotencyKey };
}

export function* sleep(sleepMs: number): FakeTask {
  yield { sleepMs };
}
