import { splitExitWhy } from '../../src/history/recorded-why.js';
import { collapseRepeats, truncateText } from '../../src/support/format-text.js';
import { findFinalException } from '../../src/support/stack-traces.js';

export const ERROR_WORDS = /error|exception|panic|fatal/i;
/** Go prints the cause first. The frames below it may have such words in their names. */
const GO_CAUSE = /^(panic|fatal error): /;
/** Rust prints the message on the next line, and then perhaps frames with such words. */
const RUST_CAUSE = /(panicked at \S+:)\r?\n(.+)/g;
/** Go prints a function and its place on two lines. */
const FRAME = /^\s+at |^\t\S+\.go:\d|^[\w./-]+\.[\w.(*)]+\((?:[{0.].*)?\)$/;

/** Describes a recorded exit for a report: by its exception if it has one, and never by a frame of its stack. */
export function describeExitCause(recorded: string): string {
  const [status, ...output] = recorded.split('\n');
  const [code = status, first = ''] = splitExitWhy(status.trimEnd());
  // A program that a signal has killed, or that exits with 0, has survived its last exception.
  const mayHaveThrown = /^code [1-9]\d?$/.test(code);
  const exception =
    mayHaveThrown && recorded.search(RUST_CAUSE) < 0 ? findFinalException([first, ...output]) : undefined;
  if (exception !== undefined) return truncateNodeText(`${code}: ${exception}`);
  return summarizeExit([status, ...output.filter((line) => !FRAME.test(line))].join('\n'));
}

/**
 * Summarizes an exit as its status plus the last output line that mentions an error, or else the last non-empty line.
 * The first line of output follows the status. It is left out if it is unrelated to a later error.
 * Histories record this text, so a change to it needs a revision.
 */
export function summarizeExit(recorded: string): string {
  const [status, ...output] = recorded.split('\n').map((line) => line.trim());
  const [code, first] = splitExitWhy(status);
  const panic = [...recorded.matchAll(RUST_CAUSE)].at(-1)?.slice(1).join(' ');
  const cause = panic ?? [first ?? '', ...output].findLast((line) => GO_CAUSE.test(line));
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
