import { escapeTerminal } from '../report/escape.js';
import { redactUrls } from '../support/secrets/redact.js';
import { UserError } from '../support/user-error.js';
import type { AppContext } from './context.js';
import { EXIT } from './exit-code.js';
import { type OptionNamer, UsageError } from './usage-error.js';
import { fileSystemErrorMessage } from './write-errors.js';

/**
 * Returns the message for an error in the user's input or environment, or undefined for a bug in Touchstone. Messages
 * quote arguments, and a misplaced argument can be a broker's URL, so logins are masked.
 */
export function userErrorMessage(error: unknown, nameOf?: OptionNamer): string | undefined {
  if (error instanceof UsageError && nameOf !== undefined) return redactUrls(error.describe(nameOf));
  const message = error instanceof UserError ? error.message : fileSystemErrorMessage(error, nameOf);
  return message === undefined ? undefined : redactUrls(message);
}

/** Returns the lines that explain an error, escaped for a terminal, and its exit code. */
export function explainError(error: unknown, env: AppContext['env']): { errorText: string; code: number } {
  const escapeLines = (text: string): string => `${text.split('\n').map(escapeTerminal).join('\n')}\n`;
  const userMessage = userErrorMessage(error);
  if (userMessage !== undefined) return { errorText: escapeLines(userMessage), code: EXIT.badInput };
  const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  const stack = error instanceof Error ? escapeLines(error.stack ?? '') : '';
  const errorText =
    `touchstone: internal error: ${escapeTerminal(message)}\n` +
    'This is a bug in Touchstone, not in your system. Please report it with this message, your command and your input file.\n' +
    (env.TOUCHSTONE_DEBUG ? stack : 'Set TOUCHSTONE_DEBUG=1 to see the stack trace.\n');
  return { errorText, code: EXIT.broken };
}
