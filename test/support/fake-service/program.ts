/**
 * The programs of a fake service: one member that keeps numbers in a key-value store. A program is a generator that yields each
 * thing that it waits for, so that it runs in virtual time. For example, this one can lose an update:
 *
 *     function* pay() {
 *       yield* set('total', (yield* get('total')) + 5);
 *     }
 */
export type FakeTask<Result = void> = Generator<FakeStep, Result, number>;

export type FakeStep = StoreCommand | { sleepMs: number };

export interface StoreCommand {
  command: 'GET' | 'SET' | 'INCRBY';
  key: string;
  value: number;
}

/** One incarnation of the member. */
export interface FakeMember {
  /** Survives a restore of the store, but not a crash. */
  memory: Record<string, number>;
  /** Runs work in the background. If it throws, only that work ends. */
  spawn(task: FakeTask<unknown>): void;
  /** Ends the member for good, as an uncaught exception does. */
  exit(): void;
}

/** Returns an HTTP status, by default 200. If it throws, the status is 500. */
type Handler = (member: FakeMember) => FakeTask<number | undefined> | FakeTask;

export interface FakeService {
  pay: Handler;
  cancel?: Handler;
  /** Runs in the background of each incarnation. */
  start?(member: FakeMember): FakeTask;
}

/** A missing key is 0. Like the other commands, it throws if its reply is lost. */
export function* get(key: string): FakeTask<number> {
  return yield { command: 'GET', key, value: 0 };
}

export function* set(key: string, value: number): FakeTask {
  yield { command: 'SET', key, value };
}

/** Adds atomically, and returns the sum. */
export function* add(key: string, value: number): FakeTask<number> {
  return yield { command: 'INCRBY', key, value };
}

export function* sleep(sleepMs: number): FakeTask {
  yield { sleepMs };
}
