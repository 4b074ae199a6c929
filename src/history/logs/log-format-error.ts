/** An error at a byte offset in an imported log. `toHistoryError` adds the file name, line and column. */
export class LogFormatError extends Error {
  constructor(
    /** The byte offset in the log. */
    readonly at: number,
    readonly problem: string,
    /** What was expected, or how to fix the problem. */
    readonly hint: string,
  ) {
    super(problem);
    this.name = 'LogFormatError';
  }
}
