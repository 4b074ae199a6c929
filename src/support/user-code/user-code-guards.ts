import { AsyncLocalStorage } from 'node:async_hooks';
import { performance } from 'node:perf_hooks';
import { inspect } from 'node:util';
import { isPromise } from 'node:util/types';
import { promiseHooks } from 'node:v8';
import { createContext, Script } from 'node:vm';
import { withFatalSigterm } from '../processes/sigterm.js';
import { UserError } from '../user-error.js';
import { assertOrThrow } from './assertion-errors.js';

/**
 * Calls a user's code, which gets an exception if it calls `process.exit`. The process would otherwise end without a
 * verdict, and perhaps with the exit code of a pass. SIGTERM ends the process even if the code never returns.
 */
export function withoutProcessExit<Result>(userCode: () => Result): Result {
  const { exit } = process;
  process.exit = refuseExit;
  try {
    return withFatalSigterm(userCode);
  } finally {
    process.exit = exit;
  }
}

function refuseExit(code?: unknown): never {
  const error = new Error(`process.exit(${code ?? ''}) is not allowed here; return a value or throw instead`);
  Error.captureStackTrace(error, refuseExit);
  throw error;
}

/** Names the user's checker or model that started the current timer or promise, if any did. */
export const runningUserCheck = new AsyncLocalStorage<string>();

const DEFAULT_LIMIT_SECONDS = 20;
/** A checker is one call for the whole history, so a very long one gets more time. */
const MIN_EVENTS_PER_SECOND = 10_000;
const MAX_TIMEOUT_MS = 2 ** 31;

/** Returns the seconds that one call of a user's rule, checker or model may take. Throws UserError. */
export function userCallLimitSeconds(events: number, budgetSeconds = 0): number {
  const text = process.env.TOUCHSTONE_CHECK_LIMIT;
  const seconds = text ? Number(text) : Math.max(DEFAULT_LIMIT_SECONDS, Math.ceil(events / MIN_EVENTS_PER_SECOND));
  if (seconds > 0) return seconds + budgetSeconds;
  throw new UserError(`TOUCHSTONE_CHECK_LIMIT is "${text}", but must be a positive number of seconds, such as 60.`);
}

/** Its message completes a sentence that begins with the name of the user's function. */
export class EndlessCallError extends Error {
  constructor(seconds: number) {
    super(
      `did not return within ${seconds} s, and was stopped. If it needs longer, set TOUCHSTONE_CHECK_LIMIT to more seconds`,
    );
  }
}

/** The check in progress, with the user's function that is running, and the time at which the latest call began. */
let running = { limitSeconds: 0, code: undefined as object | undefined, since: 0, promises: [] as Promise<unknown>[] };
/** The limit that each stopped function exceeded. A search would otherwise wait for it again on every seed. */
const exceededLimits = new WeakMap<object, number>();

/**
 * Runs a check that calls a user's functions through `callUserCode`. They cannot end the process, and Ctrl-C stops them.
 *
 * The limit applies to each call, but `vm` can only end the whole check, which then starts again. If one call had used up the
 * limit, that function now throws at once, so that its caller can name it and go on. Otherwise the check gets more time.
 */
export function runUserCheck<Result>(label: string, limitSeconds: number, check: () => Result): Result {
  const outer = running;
  for (let allowedMs = 1100 * limitSeconds; ;) {
    const own: typeof running = (running = { limitSeconds, code: undefined, since: 0, promises: [] });
    const stop = { breakOnSigint: true, timeout: Math.min(Math.ceil(allowedMs), MAX_TIMEOUT_MS) };
    // It would only print that the check has failed.
    const { assert } = console;
    console.assert = assertOrThrow;
    const stopWatching = promiseHooks.onInit((promise) => own.promises.push(promise));
    try {
      return runningUserCheck.run(label, () => withoutProcessExit(() => runInterruptibly(check, stop)));
    } catch (error) {
      // Stopping the code has consumed the signal, which the rest of the program must see too.
      if (isInterruption(error) && !process.emit('SIGINT', 'SIGINT')) process.kill(process.pid, 'SIGINT');
      if (Object(error).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT' || stop.timeout === MAX_TIMEOUT_MS) throw error;
      if (own.code && performance.now() - own.since >= 1000 * limitSeconds) exceededLimits.set(own.code, limitSeconds);
      else allowedMs *= 5;
    } finally {
      console.assert = assert;
      stopWatching();
      running = outer;
    }
  }
}

/** Performs `call`, which calls the user's function `code`. Throws EndlessCallError if that function had to be stopped. */
export function callUserCode<Result>(code: object, call: () => Result): Result {
  const { limitSeconds, code: outer } = running;
  if (exceededLimits.get(code) === limitSeconds) throw new EndlessCallError(limitSeconds);
  running.code = code;
  running.since = performance.now();
  try {
    return call();
  } finally {
    running.code = outer;
  }
}

/**
 * Returns whether a promise that the check has created since the last call is pending or rejected, as after
 * `forEach(async ...)`. Their rejections are then ignored, because they would end the process.
 */
export function discardUnfinishedPromises(): boolean {
  const { promises } = running;
  if (promises.length === 0) return false;
  // This is the only way to read the state of a promise synchronously.
  const isUnfinished = promises.some((promise) =>
    /^[^{]*\{\s*<(pending|rejected)>/.test(inspect(promise, { depth: 0 })),
  );
  for (const promise of [...promises]) promise.catch(() => {});
  promises.length = 0;
  return isUnfinished;
}

/** Returns whether a result is a promise. Its rejection is then ignored, because that would be reported as a second error. */
export function discardIfPromise(result: unknown): boolean {
  if (typeof result !== 'object' || Array.isArray(result) || !isPromise(result)) return false;
  result.catch(() => {});
  return true;
}

/** Whether `runUserCheck` threw this error because of Ctrl-C. */
export function isInterruption(error: unknown): boolean {
  return (error as NodeJS.ErrnoException)?.code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED';
}

let caller: { script: Script; context: { action?: () => unknown } } | undefined;

/** Calls a synchronous function so that a timeout or SIGINT stops it with an exception. Only `vm` can do that. */
export function runInterruptibly<Result>(
  action: () => Result,
  stop: { timeout: number; breakOnSigint?: boolean },
): Result {
  caller ??= { script: new Script('action()'), context: createContext() };
  caller.context.action = action;
  try {
    return caller.script.runInContext(caller.context, { ...stop, displayErrors: false });
  } finally {
    delete caller.context.action;
  }
}
