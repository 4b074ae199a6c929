import { AsyncLocalStorage } from 'node:async_hooks';
import { createContext, Script } from 'node:vm';

/**
 * Calls a user's code, which gets an exception if it calls `process.exit`. The process would otherwise end without a
 * verdict, and perhaps with the exit code of a pass.
 */
export function withoutProcessExit<Result>(userCode: () => Result): Result {
  const { exit } = process;
  process.exit = refuseExit;
  try {
    return userCode();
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

/** Calls a user's checker or model. It cannot end the process, and Ctrl-C stops it even in an endless loop. */
export function runUserCheck<Result>(label: string, check: () => Result): Result {
  try {
    return runningUserCheck.run(label, () =>
      withoutProcessExit(() => runInterruptibly(check, { breakOnSigint: true })),
    );
  } catch (error) {
    // Stopping the code has consumed the signal, which the rest of the program must see too.
    if (isInterruption(error) && !process.emit('SIGINT', 'SIGINT')) process.kill(process.pid, 'SIGINT');
    throw error;
  }
}

/** Whether `runUserCheck` threw this error because of Ctrl-C. */
export function isInterruption(error: unknown): boolean {
  return (error as NodeJS.ErrnoException)?.code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED';
}

let caller: { script: Script; context: { action?: () => unknown } } | undefined;

/** Calls a synchronous function so that a timeout or SIGINT stops it with an exception. Only `vm` can do that. */
export function runInterruptibly<Result>(
  action: () => Result,
  stop: { timeout: number } | { breakOnSigint: true },
): Result {
  caller ??= { script: new Script('action()'), context: createContext() };
  caller.context.action = action;
  try {
    return caller.script.runInContext(caller.context, { ...stop, displayErrors: false });
  } finally {
    delete caller.context.action;
  }
}
