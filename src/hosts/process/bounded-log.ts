/** Size limit of a log. A longer one keeps its beginning and its last LOG_END_BYTES. */
export const MAX_LOG_BYTES = 4 * 2 ** 20;
const LOG_END_BYTES = 2 ** 20;

/** Splits output into the beginning of a log, which is written at once, and its end, which is known only later. */
export interface BoundedLog {
  append(chunk: Buffer): void;
  /** Returns what follows the beginning: a notice if output was omitted, and the last bytes. */
  ending(): Buffer;
}

export function createBoundedLog(writeBeginning: (bytes: Buffer) => void): BoundedLog {
  let remaining = MAX_LOG_BYTES - LOG_END_BYTES;
  let chunks: Buffer[] = [];
  let keptBytes = 0;
  let omittedBytes = 0;

  function compact(): Buffer {
    const excess = Math.max(0, keptBytes - LOG_END_BYTES);
    const end = Buffer.concat(chunks).subarray(excess);
    [chunks, keptBytes, omittedBytes] = [[end], end.length, omittedBytes + excess];
    return end;
  }

  return {
    append(chunk) {
      const count = Math.min(remaining, chunk.length);
      if (count > 0) writeBeginning(chunk.subarray(0, count));
      remaining -= count;
      if (count === chunk.length) return;
      chunks.push(chunk.subarray(count));
      keptBytes += chunk.length - count;
      if (keptBytes > 2 * LOG_END_BYTES) compact();
    },
    ending() {
      const end = compact();
      const notice = omittedBytes === 0 ? '' : `\n[touchstone omitted ${omittedBytes} bytes of this log]\n`;
      return Buffer.concat([Buffer.from(notice), end]);
    },
  };
}

/** So much of a log's end identifies a position in it. */
const POSITION_LENGTH = 1000;

/** Returns a function that is given a log again and again, and returns what the log of that name has gained since the last call. */
export function createLogCursor(): (name: string, log: string) => string {
  const latest = new Map<string, string>();
  return (name, log) => {
    const before = latest.get(name) ?? '';
    latest.set(name, log);
    if (log.startsWith(before)) return log.slice(before.length);
    // Past the size limit, a log loses its middle as it grows.
    const end = before.slice(-POSITION_LENGTH);
    const position = log.indexOf(end);
    return position < 0 ? log : log.slice(position + end.length);
  };
}
