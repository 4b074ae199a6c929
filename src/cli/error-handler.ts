import { CommanderError } from 'commander';
import { CommandError, EXIT } from '../app/exit-code.js';
import { explainError } from '../app/user-errors.js';
import { escapeTerminal } from '../report/escape.js';
import type { CliConsole } from './console.js';

/** Prints an error and returns its exit code. All errors of the CLI go through this function. */
export function handleCliError(error: unknown, console: CliConsole): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.asExpected : EXIT.badInput;
  if (error instanceof CommandError) {
    console.err(`${escapeTerminal(error.message)}\n`);
    return error.exitCode;
  }
  const { errorText, code } = explainError(error, console.env);
  console.err(errorText);
  return code;
}
