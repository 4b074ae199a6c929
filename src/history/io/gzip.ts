import { constants, gunzipSync } from 'node:zlib';
import { HistoryError } from './errors.js';
import { HISTORY_LIMITS } from './limits.js';

export function isGzip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

/**
 * Decompresses gzip data. Truncated data yields a truncated history, unless `mustBeComplete` is set. Throws
 * HistoryError.
 */
export function gunzipHistory(
  bytes: Uint8Array,
  name: string,
  mustBeComplete = false,
  limit?: { bytes: number; error: HistoryError },
): Buffer {
  const finishFlush = mustBeComplete ? constants.Z_FINISH : constants.Z_SYNC_FLUSH;
  try {
    return gunzipSync(bytes, { maxOutputLength: limit?.bytes ?? HISTORY_LIMITS.unpackedBytes, finishFlush });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'Z_BUF_ERROR')
      throw new HistoryError(name, undefined, 'the gzip data is truncated', 'get a complete copy of the file');
    if (code === 'ERR_BUFFER_TOO_LARGE') throw limit?.error ?? gzipTooLargeError(name);
    throw new HistoryError(name, undefined, `the gzip data is corrupt (${message})`, 'get an intact copy of the file');
  }
}

export function gzipTooLargeError(name: string): HistoryError {
  const hint = 'decompress it with gunzip first, because uncompressed files have no such limit';
  return new HistoryError(
    name,
    undefined,
    `the file is larger than ${HISTORY_LIMITS.unpackedBytes} bytes when decompressed`,
    hint,
  );
}
