import { CommanderError } from 'commander';
import { userErrorMessage } from '../app/user-errors.js';
import { escapeTerminal } from '../report/escape.js';
import type { CliConsole } from './console.js';
import { EXIT } from './exit-code.js';

/** The one place that turns an error into words and an exit code. */
export function handleCliError(error: unknown, console: CliConsole): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.asExpected : EXIT.badInput;
  const userMessage = userErrorMessage(error);
  if (userMessage !== undefined) {
    console.err(`${userMessage.split('\n').map(escapeTerminal).join('\n')}\n`);
    return EXIT.badInput;
  }
  const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  console.err(
    `touchstone: something broke that should not have: ${escapeTerminal(message)}\n` +
      'This is a fault of Touchstone, not of your system. Please report this line, the command you ran and the file you gave it.\n',
  );
  if ((console.env.TOUCHSTONE_DEBUG ?? '') === '') console.err('TOUCHSTONE_DEBUG=1 shows where it happened.\n');
  else if (error instanceof Error) console.err(`${(error.stack ?? '').split('\n').map(escapeTerminal).join('\n')}\n`);
  return EXIT.broken;
}
