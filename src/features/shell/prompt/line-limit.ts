import { Transform } from 'node:stream';

/** No command comes close, and an error message would quote the whole line. */
export const MAX_LINE_LENGTH = 10_000;

/** So many bytes are more than MAX_LINE_LENGTH characters, so a line that was cut is always rejected. */
const MAX_LINE_BYTES = 4 * MAX_LINE_LENGTH;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/** Ends an overlong line early and discards its remainder, because readline would buffer it without limit. */
export function createLineLimiter(): Transform {
  let length = 0;
  let isDiscarding = false;
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      const kept = Buffer.alloc(chunk.length);
      let size = 0;
      for (const byte of chunk) {
        if (isDiscarding) {
          isDiscarding = byte !== LINE_FEED;
          continue;
        }
        length = byte === LINE_FEED || byte === CARRIAGE_RETURN ? 0 : length + 1;
        isDiscarding = length > MAX_LINE_BYTES;
        kept[size++] = isDiscarding ? LINE_FEED : byte;
        if (isDiscarding) length = 0;
      }
      done(null, size === 0 ? undefined : kept.subarray(0, size));
    },
  });
}
