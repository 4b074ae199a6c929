import { redactUrls } from '../support/redact.js';
import { UserError } from '../support/user-error.js';
import { fileSystemErrorMessage } from './write-errors.js';

/**
 * Returns the message for an error in the user's input or environment, or undefined for a bug in Touchstone. Messages
 * quote arguments, and a misplaced argument can be a broker's URL, so logins are masked.
 */
export function userErrorMessage(error: unknown): string | undefined {
  const message = error instanceof UserError ? error.message : fileSystemErrorMessage(error);
  return message === undefined ? undefined : redactUrls(message);
}
