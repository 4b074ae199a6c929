import { LogFormatError } from '../../../history/logs/log-format-error.js';
import type { LogSource } from '../../../history/logs/source.js';

/**
 * Guards against a text log that was truncated in the middle of a number: `:read 1` may have been `:read 12`. Throws
 * LogFormatError if the log ends in a number, without a newline, and that number is a prefix of another one in the log.
 */
export function rejectTruncatedNumber({ bytes, size }: LogSource): void {
  let from = size;
  while (from > 0 && isDigit(bytes[from - 1])) from--;
  if (from === size) return;
  const number = bytes.subarray(from, size);
  for (let at = bytes.indexOf(number); at >= 0 && at < from; at = bytes.indexOf(number, at + 1)) {
    if (isDigit(bytes[at - 1]) || !isDigit(bytes[at + number.length])) continue;
    const problem = `the last line has no newline, so ${number} may be a truncated number`;
    throw new LogFormatError(from, problem, 'add a newline if the line is complete, or delete the line');
  }
}

const isDigit = (byte: number | undefined): boolean => byte !== undefined && byte >= 48 && byte <= 57;
