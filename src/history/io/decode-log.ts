import { constants } from 'node:buffer';
import { NotTextError, toUtf8 } from '../../support/text/plain-text.js';
import { HistoryError } from './errors.js';

const LF = 10;
const CR = 13;

/**
 * Returns a history or a log as UTF-8 whose lines end in LF or CRLF. Nothing else is changed, so values stay as they were
 * written. Returns `bytes` itself if they have that form. Throws HistoryError.
 */
export function decodeLog(bytes: Buffer, name: string): Buffer {
  try {
    const utf8 = toUtf8(bytes);
    return hasOnlyCarriageReturns(utf8) ? Buffer.from(utf8.map((byte) => (byte === CR ? LF : byte))) : utf8;
  } catch (error) {
    if (error instanceof NotTextError) throw new HistoryError(name, error.line, error.problem, error.hint);
    if (bytes.length <= constants.MAX_STRING_LENGTH) throw error;
    throw new HistoryError(name, undefined, 'the log is not UTF-8, and is too large to convert', 'save it as UTF-8');
  }
}

/** Whether the lines end in CR, as on old Macs. */
export function hasOnlyCarriageReturns(bytes: Uint8Array): boolean {
  return !bytes.includes(LF) && bytes.includes(CR);
}
