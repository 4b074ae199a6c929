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
  const exception = mayHaveThrown && !findRustPanic(recorded) ? findFinalException([first, ...output]) : undefined;
  if (exception !== undefined) return truncateNodeText(`${code}: ${exception}`);
  return summarizeExit([status, ...output.filter((line) => !STACK_FRAME.test(line))].join('\n'));
}

/**
 * Summarizes an exit as its status plus the last output line that mentions an error, or else the last non-empty line.
 * The first line of output follows the status. It is left out if it is unrelated to a later error.
 */
export function summarizeExit(recorded: string): string {
  const [status, ...output] = recorded.split('\n').map((line) => line.trim());
  const [code, first] = splitExitWhy(status);
  const cause = findRustPanic(recorded) ?? [first ?? '', ...output].findLast((line) => GO_CAUSE.test(line));
  if (cause !== undefined) return truncateNodeText(`${code}: ${cause}`);
  const errors = output.filter((line) => ERROR_WORDS.test(line));
  const last = (errors.length > 0 ? errors : output.filter((line) => line !== '')).at(-1);
  // A link repeats the first line, and adds its place.
  if (first && last?.startsWith(first)) return truncateNodeText(`${code}: ${last}`);
  if (errors.length > 0 && first !== undefined && !ERROR_WORDS.test(first) && !first.startsWith('Traceback'))
    return truncateNodeText(`${code}: ${last}`);
  return truncateNodeText(last === undefined ? status : `${status.replace(/ \.{3}$/, '')} ... ${last}`);
}

/** Truncates text written by a program under test to 200 characters, so that it fits in a message. */
export function truncateNodeText(text: string): string {
  return truncateText(collapseRepeats(text), 200, '...');
}
