import type { CloseReason } from './protocol.js';

/** Handlers for a client's commands. Subjects, queues and ids are decoded as Latin-1, which preserves every byte. */
export interface NatsCommandHandlers {
  connect(json: string): void;
  /** The payload is chunk[start, start + size), of which the first `headerSize` bytes are headers; CR LF follows. */
  publish(subject: string, reply: string, chunk: Buffer, start: number, headerSize: number, size: number): void;
  subscribe(subject: string, queue: string, sid: string): void;
  /** A `max` of 0 unsubscribes immediately. */
  unsubscribe(sid: string, max: number): void;
  ping(): void;
  pong(): void;
  /** The input is invalid. The parser ignores everything after it. */
  failed(reason: CloseReason): void;
}

export interface NatsParser {
  push(chunk: Buffer): void;
  /** While true, any command other than CONNECT is an authorization error. */
  connectOnly: boolean;
  /** Makes the parser ignore all further input. */
  stop(): void;
}

export interface NatsParserLimits {
  /** The maximum length of a command's arguments, in bytes. */
  maxControlLine: number;
  maxPayload: number;
}

const LF = 10;
const CR = 13;
const SPACE = 32;
const TAB = 9;

type Verb = 'PUB' | 'HPUB' | 'SUB' | 'UNSUB' | 'PING' | 'PONG' | 'CONNECT' | 'INFO' | '+OK' | '-ERR';

/** Verbs by first letter. Verbs that start with P are looked up by their second letter in `P_VERBS`. */
const VERB_BY_LETTER: Readonly<Record<string, Verb>> = {
  H: 'HPUB',
  S: 'SUB',
  U: 'UNSUB',
  C: 'CONNECT',
  I: 'INFO',
  '+': '+OK',
  '-': '-ERR',
};
const P_VERBS: Readonly<Record<string, Verb>> = { U: 'PUB', I: 'PING', O: 'PONG' };

/**
 * Creates an incremental parser for the NATS client protocol. It detects errors as early as nats-server does: a bad
 * verb at its first wrong letter, an oversized payload at its declared size, and a wrong size at the byte after the
 * payload.
 *
 * It is more lenient about input that no client library sends: a second CR before the LF counts as whitespace, leading
 * zeros in a size are dropped, and the contents of a client's INFO are ignored. There are no gateways, so subjects that
 * start with _GR_ are not special.
 */
export function createNatsParser(limits: NatsParserLimits, handlers: NatsCommandHandlers): NatsParser {
  let stopped = false;
  /** The start of a line whose end has not arrived yet. */
  let partialLine: Buffer | undefined;
  /** A PUB or HPUB whose payload is incomplete. `parts` holds the bytes received so far. */
  let awaited: { subject: string; reply: string; headerSize: number; size: number } | undefined;
  let parts: Buffer[] = [];
  let receivedBytes = 0;
  /** The start and end offsets of a line's arguments. */
  const starts = new Int32Array(4);
  const ends = new Int32Array(4);

  const parser: NatsParser = {
    connectOnly: false,
    push(piece) {
      if (stopped) return;
      let chunk = piece;
      let offset = 0;
      if (awaited !== undefined) offset = parsePayload(chunk);
      else if (partialLine !== undefined) {
        chunk = Buffer.concat([partialLine, piece]);
        partialLine = undefined;
      }
      while (offset < chunk.length && !stopped) {
        const next = parseCommand(chunk, offset);
        if (next < 0) {
          partialLine = Buffer.from(chunk.subarray(offset));
          return;
        }
        offset = next;
      }
    },
    stop() {
      stopped = true;
    },
  };

  function fail(reason: CloseReason): number {
    stopped = true;
    handlers.failed(reason);
    return 0;
  }

  /** Parses the command at `offset`. Returns the offset of the next command, or -1 if the line is incomplete. */
  function parseCommand(chunk: Buffer, offset: number): number {
    const first = upper(chunk[offset]!);
    if (parser.connectOnly && first !== 'C') return fail('authorization');
    let verb: Verb | undefined;
    if (first === 'P') {
      if (offset + 1 === chunk.length) return -1;
      verb = P_VERBS[upper(chunk[offset + 1]!)];
    } else verb = VERB_BY_LETTER[first];
    if (verb === undefined) return fail('unknown-operation');
    let from = offset + 1;
    for (let i = 1; i < verb.length; i++, from++) {
      if (from === chunk.length) return -1;
      if (upper(chunk[from]!) !== verb[i]) return fail('unknown-operation');
    }
    if (verb === 'PUB' || verb === 'HPUB' || verb === 'SUB' || verb === 'UNSUB') {
      if (from === chunk.length) return -1;
      if (!isBlank(chunk[from]!)) return fail('unknown-operation');
      return parseArguments(chunk, from, verb);
    }
    while (from < chunk.length && isBlank(chunk[from]!)) from++;
    const lineEnd = chunk.indexOf(LF, from);
    if ((lineEnd < 0 ? chunk.length : lineEnd) - from > limits.maxControlLine) return fail('control-line');
    if (lineEnd < 0) return -1;
    if (verb === 'PING') handlers.ping();
    else if (verb === 'PONG') handlers.pong();
    else if (verb === 'CONNECT') handlers.connect(chunk.toString('utf8', from, lineEnd));
    else if (verb === '-ERR') fail(isBlank(chunk[offset + verb.length]!) ? 'wrong-arguments' : 'unknown-operation');
    return lineEnd + 1;
  }

  /** Splits the arguments in one pass, and then calls the handler or starts waiting for the payload. */
  function parseArguments(chunk: Buffer, from: number, verb: 'PUB' | 'HPUB' | 'SUB' | 'UNSUB'): number {
    while (from < chunk.length && isBlank(chunk[from]!)) from++;
    let count = 0;
    let inside = false;
    let i = from;
    for (; i < chunk.length; i++) {
      const byte = chunk[i]!;
      if (byte === LF) break;
      if (byte === SPACE || byte === TAB || byte === CR) {
        if (inside) ends[count - 1] = i;
        inside = false;
      } else if (!inside) {
        if (count < 4) starts[count] = i;
        count++;
        inside = true;
      }
    }
    if (i - from > limits.maxControlLine + 1) return fail('control-line');
    if (i === chunk.length) return -1;
    if (inside) ends[count - 1] = i;
    const next = i + 1;
    const word = (n: number) => chunk.toString('latin1', starts[n], ends[n]);
    if (verb === 'SUB') {
      if (count !== 2 && count !== 3) return fail('wrong-arguments');
      handlers.subscribe(word(0), count === 3 ? word(1) : '', word(count - 1));
      return next;
    }
    if (verb === 'UNSUB') {
      if (count !== 1 && count !== 2) return fail('wrong-arguments');
      const max = count === 2 ? parseNumber(chunk, starts[1]!, ends[1]!) : 0;
      handlers.unsubscribe(word(0), Math.max(max, 0));
      return next;
    }
    const numbers = verb === 'PUB' ? 1 : 2;
    if (count !== numbers + 1 && count !== numbers + 2) return fail('wrong-arguments');
    const size = parseNumber(chunk, starts[count - 1]!, ends[count - 1]!);
    const headerSize = numbers === 2 ? parseNumber(chunk, starts[count - 2]!, ends[count - 2]!) : 0;
    if (size < 0 || headerSize < 0 || headerSize > size) return fail('wrong-arguments');
    if (size > limits.maxPayload) return fail('oversize');
    const subject = word(0);
    const reply = count === numbers + 2 ? word(1) : '';
    if (chunk.length >= next + size + 2) {
      if (chunk[next + size] !== CR || chunk[next + size + 1] !== LF) return fail('unknown-operation');
      handlers.publish(subject, reply, chunk, next, headerSize, size);
      return next + size + 2;
    }
    awaited = { subject, reply, headerSize, size };
    parts = [];
    receivedBytes = 0;
    return next === chunk.length ? next : next + parsePayload(chunk.subarray(next));
  }

  /** Consumes bytes of the awaited payload and its CR LF from the start of a chunk. Returns how many it consumed. */
  function parsePayload(chunk: Buffer): number {
    const { subject, reply, headerSize, size } = awaited!;
    const missing = size + 2 - receivedBytes;
    const part = chunk.length <= missing ? chunk : chunk.subarray(0, missing);
    const afterPayload = size - receivedBytes;
    if (afterPayload >= 0 && afterPayload < part.length && part[afterPayload] !== CR) return fail('unknown-operation');
    parts.push(part);
    receivedBytes += part.length;
    if (part.length < missing) return part.length;
    const whole = parts.length === 1 ? part : Buffer.concat(parts, receivedBytes);
    awaited = undefined;
    parts = [];
    if (whole[size + 1] !== LF) return fail('unknown-operation');
    handlers.publish(subject, reply, whole, 0, headerSize, size);
    return part.length;
  }

  return parser;
}

function isBlank(byte: number): boolean {
  return byte === SPACE || byte === TAB;
}

function upper(byte: number): string {
  return LETTERS[byte]!;
}

const LETTERS = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte).toUpperCase());

/** Parses a decimal number of at most nine digits. Returns -1 for anything else, like nats-server. */
function parseNumber(chunk: Buffer, start: number, end: number): number {
  if (end === start || end - start > 9) return -1;
  let value = 0;
  for (let i = start; i < end; i++) {
    const digit = chunk[i]! - 48;
    if (digit < 0 || digit > 9) return -1;
    value = value * 10 + digit;
  }
  return value;
}
