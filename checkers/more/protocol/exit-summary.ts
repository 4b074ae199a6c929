/**
 * Reduces a program's exit to one line. The history records the exit status and the first line of output on one line, and further
 * output below it. The summary keeps the status, and the line that most likely names the cause:
 *
 *     code 1: started                 the status, and the first line
 *     FATAL no database               the last line that mentions an error
 *     shutting down
 *
 * This becomes "code 1: FATAL no database". Without the second line, it would be "code 1: started ... shutting down".
 */

import { splitExitWhy } from '../../../src/history/recorded-why.js';
import { collapseRepeats, truncateText } from '../../../src/support/text/format-text.js';
import { findFinalException, findRustPanic, GO_CAUSE, STACK_FRAME } from '../../../src/support/text/stack-traces.js';

export const ERROR_WORDS = /error|exception|panic|fatal/i;

/** Describes a recorded exit for a report: by its exception if it has one, and never by a frame of its stack. */
export function describeExitCause(recorded: string): string {
  const [status, ...output] = recorded.split('\n');
  const [code = status, first = ''] = splitExitWhy(status.trimEnd());
  // A program that a signal has killed, or that exits with 0, has survived its last exception.
  const mayHaveThrown = /^code [1-9]\d?$/.test(code);
  // `summarizeExit` finds the message of a Rust panic.
  if (mayHaveThrown && !findRustPanic(recorded)) {
    const exception = findFinalException([first, ...output]);
    if (exception !== undefined) return truncateNodeText(`${code}: ${exception}`);
  }
  return summarizeExit([status, ...output.filter((line) => !STACK_FRAME.test(line))].join('\n'));
}

/**
 * Summarizes an exit as its status plus the last output line that mentions an error, or else the last non-empty line.
 * The first line of output follows the status. It is left out if it is unrelated to a later error.
 */
export function summarizeExit(recorded: string): string {
  const [heading, ...output] = recorded.split('\n').map((line) => line.trim());
  // Both are undefined unless the heading has a status and a line of output.
  const [status, first] = splitExitWhy(heading);

  // 1. Rust and Go mark the cause of a panic.
  const panic = findRustPanic(recorded) ?? [first ?? '', ...output].findLast((line) => GO_CAUSE.test(line));
  if (panic !== undefined) return truncateNodeText(`${status}: ${panic}`);

  // 2. Choose one of the further lines.
  const lastError = output.findLast((line) => ERROR_WORDS.test(line));
  const chosen = lastError ?? output.findLast((line) => line !== '');
  if (chosen === undefined) return truncateNodeText(heading);

  // 3. Drop the first line if it adds nothing. "Error: x" may be repeated with its place, as "Error: x at a.js:4".
  const isFirstRepeated = first !== undefined && first !== '' && chosen.startsWith(first);
  const isFirstUnrelated = lastError !== undefined && first !== undefined && !beginsErrorReport(first);
  if (isFirstRepeated || isFirstUnrelated) return truncateNodeText(`${status}: ${chosen}`);
  const withoutEllipsis = heading.replace(/ \.{3}$/, '');
  return truncateNodeText(`${withoutEllipsis} ... ${chosen}`);
}

function beginsErrorReport(line: string): boolean {
  return ERROR_WORDS.test(line) || line.startsWith('Traceback');
}

/** Truncates text written by a program under test to 200 characters, so that it fits in a message. */
export function truncateNodeText(text: string): string {
  return truncateText(collapseRepeats(text), 200, '...');
}
