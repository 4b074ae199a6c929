import { userErrorMessage } from '../app/user-errors.js';

type ApiFunction = (...given: never[]) => unknown;

/** Does what a function of the library is asked for. What is wrong with that points at the line that asked. */
export function withTrimmedStack<T>(apiFunction: ApiFunction, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw trimUserErrorStack(error, apiFunction);
  }
}

/** Nobody can mend an argument in our files: an error about it begins where somebody called us. Others are ours, and stay. */
export function trimUserErrorStack(error: unknown, apiFunction: ApiFunction): unknown {
  const message = userErrorMessage(error);
  if (message === undefined) return error;
  const userError = error as Error;
  userError.message = message;
  Error.captureStackTrace(userError, apiFunction);
  return userError;
}
