import type { ByteStream, Parsing } from '../byte-stream.js';

/** The fields of a packet, in order. Only the start of a long one is kept, so those beyond it are empty or 0. */
export interface MysqlPacket {
  /** It is 0 for the first packet of a command. */
  sequence: number;
  /** The first byte, or undefined if it is empty. */
  header: number | undefined;
  /** Whether it ends a list of rows. A row with the same header has a value of 16 MiB or more. */
  isEnd: boolean;
  hasMore(): boolean;
  int(size: number): number;
  /** Reads a length-encoded integer. */
  count(): number;
  /** Without a size, it reads the rest. */
  bytes(size?: number): Buffer;
  /** Reads a length-encoded string. Returns undefined for NULL. */
  value(): Buffer | undefined;
}

export const MYSQL_HEADER = { ok: 0, upload: 0xfb, end: 0xfe, error: 0xff };
const NULL = 0xfb;
/** A packet of this size is continued in the next one. */
const MAX_PACKET_BYTES = 0xffffff;
const COUNT_SIZES: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 8 };

export function* readMysqlPacket(stream: ByteStream): Parsing<MysqlPacket> {
  const head = yield* stream.take(4);
  const size = head.readUIntLE(0, 3);
  const payload = yield* stream.take(size);
  for (let next = size; next === MAX_PACKET_BYTES;) {
    next = (yield* stream.take(4)).readUIntLE(0, 3);
    yield* stream.take(next);
  }
  let at = 0;
  function bytes(length = payload.length): Buffer {
    const field = payload.subarray(at, at + length);
    at += field.length;
    return field;
  }
  const int = (length: number) => bytes(length).reduceRight((sum, byte) => sum * 256 + byte, 0);
  function count(): number {
    const first = int(1);
    return first in COUNT_SIZES ? Math.min(int(COUNT_SIZES[first]!), Number.MAX_SAFE_INTEGER) : first;
  }
  return {
    sequence: head[3]!,
    header: payload[0],
    isEnd: payload[0] === MYSQL_HEADER.end && size < MAX_PACKET_BYTES,
    hasMore: () => at < payload.length,
    int,
    count,
    bytes,
    value: () => (payload[at] === NULL ? void at++ : bytes(count())),
  };
}
