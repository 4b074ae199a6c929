import { CommanderError } from 'commander';
import { EXIT } from '../app/exit-code.js';
import { userErrorMessage } from '../app/user-errors.js';
import { QueueError } from '../distributed/queue/queue-error.js';
import { escapeTerminal } from '../report/escape.js';
import type { CliConsole } from './console.js';

/** Prints an error and returns its exit code. All errors of the CLI go through this function. */
export function handleCliError(error: unknown, console: CliConsole): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.asExpected : EXIT.badInput;
  if (error instanceof QueueError) {
    console.err(`${escapeTerminal(error.message)}\n`);
    return error.kind === 'setup' ? EXIT.badInput : EXIT.broken;
  }
  const userMessage = userErrorMessage(error);
  if (userMessage !== undefined) {
    console.err(`${userMessage.split('\n').map(escapeTerminal).join('\n')}\n`);
    return EXIT.badInput;
  }
  const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  console.err(
    `touchstone: internal error: ${escapeTerminal(message)}\n` +
      'This is a bug in Touchstone, not in your system. Please report it with this message, your command and your input file.\n',
  );
  if ((console.env.TOUCHSTONE_DEBUG ?? '') === '') console.err('Set TOUCHSTONE_DEBUG=1 to see the stack trace.\n');
  else if (error instanceof Error) console.err(`${(error.stack ?? '').split('\n').map(escapeTerminal).join('\n')}\n`);
  return EXIT.broken;
}
