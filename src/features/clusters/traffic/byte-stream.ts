import type { TrafficProtocol } from '../../../history/exchange.js';

/** A parser that yields when it has used up its input. It cannot see how the stream was cut into segments. */
export type Parsing<Result = void> = Generator<void, Result, void>;

/** The rest of a connection cannot be decoded, so only its sizes are shown, under the name of `protocol`. */
export class UndecodableError extends Error {
  constructor(readonly protocol: TrafficProtocol = 'tcp') {
    super('undecodable traffic');
  }
}

/** Only this much of a message or a value is kept. It is far more than is shown, so that secrets are masked before a cut. */
export const MAX_KEPT_BYTES = 32 * 1024;

/** One direction of a connection, as a parser reads it. `take` and `line` throw UndecodableError at its end. */
export interface ByteStream {
  /** Waits for the next byte, and returns it without consuming it. Returns undefined at the end. */
  peek(): Parsing<number | undefined>;
  /** Consumes up to `count` bytes, fewer only at the end, and adds them to `excerpt`. Returns whether all were there. */
  pass(count: number, excerpt: ByteExcerpt): Parsing<boolean>;
  /** Consumes `count` bytes, and returns at most MAX_KEPT_BYTES of them. */
  take(count: number): Parsing<Buffer>;
  /** Consumes a line, and returns it without its CR and LF. */
  line(): Parsing<string>;
  /** How many bytes have been consumed. */
  offset(): number;
}

/** The start of a sequence of bytes, and its whole size. */
export interface ByteExcerpt {
  parts: Buffer[];
  size: number;
}

/** `supply` must be followed by resuming the parser. Without bytes, it ends the stream. */
export function createByteStream(): ByteStream & { supply(bytes?: Buffer): void } {
  let chunk: Buffer = Buffer.alloc(0);
  let at = 0;
  let earlier = 0;
  let hasEnded = false;

  function* peek(): Parsing<number | undefined> {
    while (at === chunk.length && !hasEnded) yield;
    return chunk[at];
  }

  function consume(count: number, excerpt: ByteExcerpt): void {
    const kept = Math.min(count, MAX_KEPT_BYTES - excerpt.size);
    if (kept > 0) excerpt.parts.push(chunk.subarray(at, at + kept));
    excerpt.size += count;
    at += count;
  }

  function* pass(count: number, excerpt: ByteExcerpt): Parsing<boolean> {
    const start = excerpt.size;
    while (excerpt.size - start < count) {
      if ((yield* peek()) === undefined) return false;
      consume(Math.min(count - (excerpt.size - start), chunk.length - at), excerpt);
    }
    return true;
  }

  return {
    peek,
    pass,
    *take(count) {
      const excerpt: ByteExcerpt = { parts: [], size: 0 };
      if (!(count >= 0) || !(yield* pass(count, excerpt))) throw new UndecodableError();
      return Buffer.concat(excerpt.parts);
    },
    *line() {
      const excerpt: ByteExcerpt = { parts: [], size: 0 };
      for (let end = -1; end < 0;) {
        if ((yield* peek()) === undefined) throw new UndecodableError();
        end = chunk.indexOf('\n', at);
        consume((end < 0 ? chunk.length : end + 1) - at, excerpt);
        if (excerpt.size > MAX_KEPT_BYTES) throw new UndecodableError();
      }
      return Buffer.concat(excerpt.parts)
        .toString()
        .replace(/\r?\n$/, '');
    },
    offset: () => earlier + at,
    supply(bytes) {
      if (bytes === undefined) hasEnded = true;
      else [earlier, chunk, at] = [earlier + chunk.length, bytes, 0];
    },
  };
}
