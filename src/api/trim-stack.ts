import { userErrorMessage } from '../app/user-errors.js';

type ApiFunction = (...given: never[]) => unknown;

/** Runs the body of an API function and applies `trimUserErrorStack` to any error that it throws. */
export function withTrimmedStack<T>(apiFunction: ApiFunction, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw trimUserErrorStack(error, apiFunction);
  }
}

/**
 * Makes the stack trace of a user error start at the caller of `apiFunction`, which is where it must be fixed. Internal
 * errors keep their full stack.
 */
export function trimUserErrorStack(error: unknown, apiFunction: ApiFunction): unknown {
  const message = userErrorMessage(error);
  if (message === undefined) return error;
  const userError = error as Error;
  userError.message = message;
  Error.captureStackTrace(userError, apiFunction);
  return userError;
}
