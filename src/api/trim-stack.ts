import { flagOfOption, listOptionNames } from '../app/options/option-table.js';
import { userErrorMessage } from '../app/user-errors.js';
import { maskReportText } from '../history/output-masking.js';
import { addCallerSecrets } from '../support/secrets/redact.js';

type ApiFunction = (...given: never[]) => unknown;

/** Runs the body of an API function and applies `trimUserErrorStack` to any error that it throws. */
export function withTrimmedStack<T>(apiFunction: ApiFunction, work: () => T): T {
  // The caller may have set variables since the last call.
  addCallerSecrets();
  try {
    return work();
  } catch (error) {
    throw trimUserErrorStack(error, apiFunction);
  }
}

/**
 * Makes the stack trace of a user error start at the caller of `apiFunction`, which is where it must be fixed. Internal
 * errors keep their full stack. The message names options instead of flags, and ends with `hints`.
 */
export function trimUserErrorStack(error: unknown, apiFunction: ApiFunction, hints: readonly string[] = []): unknown {
  const message = userErrorMessage(error, nameOption);
  if (message === undefined) return error;
  const userError = error as Error;
  userError.message = maskReportText([message, ...hints].join('\n'));
  Error.captureStackTrace(userError, apiFunction);
  return userError;
}

function nameOption(flag: string): string {
  const name = listOptionNames().find((option) => flagOfOption(option) === flag);
  return name === undefined ? flag : `options.${name}`;
}
