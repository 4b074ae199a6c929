import { CommanderError } from 'commander';
import { EXIT } from '../app/exit-code.js';
import { explainError } from '../app/user-errors.js';
import { QueueError } from '../features/workers/queue/queue-error.js';
import { escapeTerminal } from '../report/escape.js';
import type { CliConsole } from './console.js';

/** Prints an error and returns its exit code. All errors of the CLI go through this function. */
export function handleCliError(error: unknown, console: CliConsole): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.asExpected : EXIT.badInput;
  if (error instanceof QueueError) {
    console.err(`${escapeTerminal(error.message)}\n`);
    return error.kind === 'setup' ? EXIT.badInput : EXIT.broken;
  }
  const { errorText, code } = explainError(error, console.env);
  console.err(errorText);
  return code;
}

const MAELSTROM_EXIT: Readonly<Record<number, number>> = {
  [EXIT.undecided]: 2,
  [EXIT.badInput]: 254,
  [EXIT.broken]: 255,
};

/** Returns the code with which a command line exits. `maelstrom` stands in for another tool, and uses that tool's codes. */
export function translateExitCode([command]: readonly string[], code: number): number {
  return command === 'maelstrom' ? (MAELSTROM_EXIT[code] ?? code) : code;
}
