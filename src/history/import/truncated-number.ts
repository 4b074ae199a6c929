import { LogFormatError } from './log-format-error.js';
import type { LogSource } from './source.js';

/**
 * Of a log that was cut off within a number nobody can see that: `:read 1` may have been `:read 12`. Throws LogProblem where the last
 * line does not end, and its number begins another one of the log.
 */
export function rejectTruncatedNumber({ bytes, size }: LogSource): void {
  let from = size;
  while (from > 0 && isDigit(bytes[from - 1])) from--;
  if (from === size) return;
  const number = bytes.subarray(from, size);
  for (let at = bytes.indexOf(number); at >= 0 && at < from; at = bytes.indexOf(number, at + 1)) {
    if (isDigit(bytes[at - 1]) || !isDigit(bytes[at + number.length])) continue;
    const problem = `the last line does not end, and ${number} may be the beginning of a longer number`;
    throw new LogFormatError(from, problem, 'end it with a new line if it is whole, else take it away');
  }
}

const isDigit = (byte: number | undefined): boolean => byte !== undefined && byte >= 48 && byte <= 57;
