import { UserError } from '../../support/user-error.js';

/**
 * A history cannot be read or written, and the user must fix it. The message gives the location, the problem and a
 * hint.
 */
export class HistoryError extends UserError {
  constructor(
    /** The file name, or a label such as "standard input". */
    readonly file: string,
    /** The 1-based line number, or an inclusive range of lines. */
    readonly line: number | readonly [first: number, last: number] | undefined,
    readonly problem: string,
    /** What was expected, or how to fix the problem. */
    readonly hint: string,
    /** The 1-based column, in characters. */
    readonly column?: number,
  ) {
    super(`${file}${formatLines(line)}${column === undefined ? '' : `:${column}`}: ${problem}; ${hint}`);
    this.name = 'HistoryError';
  }
}

/** An error in the current line. The parser converts it to a HistoryError by adding the file name and line number. */
export class LineError extends Error {
  constructor(
    readonly problem: string,
    readonly hint: string,
  ) {
    super(problem);
    this.name = 'LineError';
  }
}

function formatLines(line: number | readonly [number, number] | undefined): string {
  if (line === undefined) return '';
  return typeof line === 'number' ? `:${line}` : `:${line[0]}-${line[1]}`;
}
