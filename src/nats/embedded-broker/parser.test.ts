import * as fc from 'fast-check';
import { createNatsParser, type NatsCommandHandlers, type NatsParser } from './parser.js';

const LIMITS = { maxControlLine: 64, maxPayload: 100 };

/** Feeds pieces of input to a parser and returns the handler calls that it made. */
function parse(pieces: readonly Buffer[], prepare: (parser: NatsParser) => void = () => {}): unknown[] {
  const calls: unknown[] = [];
  const handlers: NatsCommandHandlers = {
    connect: (json) => calls.push(['connect', json]),
    publish(subject, reply, chunk, start, headerSize, size) {
      const text = chunk.toString('latin1', start, start + size);
      expect(chunk.toString('latin1', start + size, start + size + 2)).toBe('\r\n');
      calls.push(['publish', subject, reply, text.slice(0, headerSize), text.slice(headerSize)]);
    },
    subscribe: (subject, queue, sid) => calls.push(['subscribe', subject, queue, sid]),
    unsubscribe: (sid, max) => calls.push(['unsubscribe', sid, max]),
    ping: () => calls.push('ping'),
    pong: () => calls.push('pong'),
    failed: (why) => calls.push({ failed: why }),
  };
  const parser = createNatsParser(LIMITS, handlers);
  prepare(parser);
  for (const piece of pieces) parser.push(piece);
  return calls;
}

const parseText = (text: string) => parse([Buffer.from(text, 'latin1')]);

const ALL_COMMANDS =
  'CONNECT {"verbose":false}\r\nPING\r\nPUB a.b 5\r\nhello\r\nPUB a.b reply 0\r\n\r\nSUB > 1\r\nsub a.* q 2\n' +
  'HPUB a 12 14\r\nNATS/1.0\r\n\r\nhi\r\nhpub a r 12 12\r\nNATS/1.0\r\n\r\n\r\nUNSUB 1\r\nUNSUB 2 7\r\n' +
  'PUB\ta \t b\t4 \r\n\r\n\r\n\r\n+OK\r\nINFO {}\r\nPONG\r\n';
const ALL_CALLS = [
  ['connect', '{"verbose":false}\r'],
  'ping',
  ['publish', 'a.b', '', '', 'hello'],
  ['publish', 'a.b', 'reply', '', ''],
  ['subscribe', '>', '', '1'],
  ['subscribe', 'a.*', 'q', '2'],
  ['publish', 'a', '', 'NATS/1.0\r\n\r\n', 'hi'],
  ['publish', 'a', 'r', 'NATS/1.0\r\n\r\n', ''],
  ['unsubscribe', '1', 0],
  ['unsubscribe', '2', 7],
  ['publish', 'a', 'b', '', '\r\n\r\n'],
  'pong',
];

/** Splits bytes at the given offsets. */
function split(bytes: Buffer, offsets: readonly number[]): Buffer[] {
  const cuts = [0, ...[...offsets].sort((a, b) => a - b), bytes.length];
  return cuts.slice(1).map((end, i) => bytes.subarray(cuts[i]!, end));
}

test('parses every command', () => {
  expect(parseText(ALL_COMMANDS)).toEqual(ALL_CALLS);
});

test('parses the same commands wherever the input is split', async () => {
  const bytes = Buffer.from(ALL_COMMANDS, 'latin1');
  expect(parse(Array.from(bytes, (byte) => Buffer.of(byte)))).toEqual(ALL_CALLS);
  const offsets = fc.array(fc.nat(bytes.length), { maxLength: 12 });
  await fc.assert(
    fc.property(offsets, (cuts) => {
      expect(parse(split(bytes, cuts))).toEqual(ALL_CALLS);
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('parses arbitrary input the same way wherever it is split, and stops at the first error', async () => {
  const line = fc.constantFrom('PUB a 2\r\nhi\r\n', 'PUB a 2\r\nhix', 'SUB a 1\r\n', 'PING\r\n', 'PUB a 101\r\n', 'X');
  const noise = fc.oneof(line, fc.string({ maxLength: 6 }));
  await fc.assert(
    fc.property(fc.array(noise, { maxLength: 8 }), fc.array(fc.nat(60), { maxLength: 6 }), (lines, cuts) => {
      const bytes = Buffer.from(lines.join(''), 'latin1');
      const whole = parse([bytes]);
      expect(
        parse(
          split(
            bytes,
            cuts.map((offset) => Math.min(offset, bytes.length)),
          ),
        ),
      ).toEqual(whole);
      const failure = whole.findIndex((call) => typeof call === 'object' && call !== null && 'failed' in call);
      expect([-1, whole.length - 1]).toContain(failure);
    }),
    { seed: 1, numRuns: 500 },
  );
});

test.each([
  ['an unknown verb, at its first letter', 'G', 'unknown-operation'],
  ['an unknown verb, at its second letter', 'PX', 'unknown-operation'],
  ['an empty line', '\r\n', 'unknown-operation'],
  ['PUB without a following space', 'PUB\r\n', 'unknown-operation'],
  ['bytes after the payload', 'PUB a 2\r\nhix', 'unknown-operation'],
  ['a lone carriage return after the payload', 'PUB a 2\r\nhi\rx', 'unknown-operation'],
  ['an oversized payload, as soon as its size is declared', 'PUB a 101\r\n', 'oversize'],
  ['a non-numeric size', 'PUB a x\r\n', 'wrong-arguments'],
  ['a negative size', 'PUB a -1\r\n', 'wrong-arguments'],
  ['a size of ten digits', 'PUB a 1000000000\r\n', 'wrong-arguments'],
  ['PUB without a size', 'PUB a\r\n', 'wrong-arguments'],
  ['PUB without arguments', 'PUB \r\n', 'wrong-arguments'],
  ['too many arguments', 'PUB a b c 1\r\n', 'wrong-arguments'],
  ['a header size above the total size', 'HPUB a 3 2\r\n', 'wrong-arguments'],
  ['SUB without an id', 'SUB a\r\n', 'wrong-arguments'],
  ['SUB with four arguments', 'SUB a b c d\r\n', 'wrong-arguments'],
  ['UNSUB without arguments', 'UNSUB \r\n', 'wrong-arguments'],
  ['an unterminated line over the limit', `PUB ${'a'.repeat(70)}`, 'control-line'],
  ['a terminated line over the limit', `SUB ${'a'.repeat(70)} 1\r\n`, 'control-line'],
  ['an unterminated CONNECT over the limit', `CONNECT ${'{'.repeat(70)}`, 'control-line'],
  ['-ERR from a client', '-ERR x\r\n', 'wrong-arguments'],
])('rejects %s', (_, text, why) => {
  expect(parseText(`PING\r\n${text}`)).toEqual(['ping', { failed: why }]);
});

test('accepts a payload and a line that are exactly at the limit', () => {
  const payload = 'x'.repeat(100);
  const subject = 'a'.repeat(61);
  expect(parseText(`PUB a 100\r\n${payload}\r\nSUB ${subject} 1\r\n`)).toEqual([
    ['publish', 'a', '', '', payload],
    ['subscribe', subject, '', '1'],
  ]);
});

test('accepts only CONNECT before the login', () => {
  const text = Buffer.from('CONNECT {}\r\nPING\r\n');
  expect(parse([text], (parser) => (parser.connectOnly = true))).toEqual([
    ['connect', '{}\r'],
    { failed: 'authorization' },
  ]);
});

test('ignores all input after it is stopped', () => {
  expect(parse([Buffer.from('PING\r\n')], (parser) => parser.stop())).toEqual([]);
});
