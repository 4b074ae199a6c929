import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import type { EventLine } from '../event.js';
import type { History } from '../history.js';
import { HistoryError } from './errors.js';
import { minimalHeader } from './hand-written.js';
import { parseHistory, readHistoryFile } from './read.js';
import { createRecorder } from './recorder/jsonl-recorder.js';
import { fileSink, memorySink } from './recorder/sinks.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-read-'));
afterAll(() => rmSync(folder, { recursive: true }));

const header = { ...minimalHeader(), sealed: true, nodes: ['n1', 'n2'], clients: ['c1'] };

/** Returns `rounds` client operations with their messages, seven events each. */
function sampleEvents(rounds: number): EventLine[] {
  const events: EventLine[] = [];
  for (let n = 1; n <= rounds; n++) {
    events.push(
      { v: 'client', k: 'invoke', node: 'c1', life: 1, tx: `c1-${n}`, op: n, body: `{"n":${n}}` },
      {
        v: 'relay',
        k: 'send',
        node: 'n1',
        life: 1,
        seq: n,
        to: 'n2',
        type: 'REQUEST',
        msgId: n,
        clock: n,
        body: '{"é":[]}',
      },
      { v: 'relay', k: 'hold', node: 'n2', life: 1, from: 'n1', fromLife: 1, fromSeq: n, why: 'a "wall"' },
      { v: 'relay', k: 'deliver', node: 'n2', life: 1, delivery: n, from: 'n1', fromLife: 1, fromSeq: n },
      { v: 'relay', k: 'send', node: 'n2', life: 1, seq: 2 * n - 1, to: 'n1', type: 'REPLY', inReplyTo: n, seen: n },
      { v: 'node', k: 'enter', node: 'n2', life: 1, seq: 2 * n, seen: n, body: '{"kind":"enter"}' },
      { v: 'client', k: 'ok', node: 'c1', life: 1, tx: `c1-${n}`, op: n },
    );
  }
  return events;
}

function record(events: readonly EventLine[]): Buffer {
  const sink = memorySink();
  let clock = 0;
  const recorder = createRecorder(header, sink, () => (clock += 5e9));
  for (const event of events) recorder.record(event);
  recorder.seal({ settled: true });
  return Buffer.from(sink.bytes());
}

/** Rewrites a history as another program might: with a different key order, extra spaces, and its own checkpoint. */
function reformat(bytes: Buffer): Buffer {
  const [first, ...rest] = bytes.toString().trim().split('\n');
  const lines = rest
    .filter((line) => !line.startsWith('{"checkpoint"'))
    .map((line) => {
      const entries = Object.entries(JSON.parse(line)).reverse();
      return `{ ${entries.map(([key, value]) => `"${key}" : ${JSON.stringify(value)}`).join(' , ')}, "x":[]}`;
    });
  const block = `${[first, ...lines].join('\n')}\n`;
  const sha = createHash('sha256').update(block).digest('hex');
  const seal = `{"checkpoint":1,"events":${lines.length},"sha256":"${sha}","seal":true,"settled":true`;
  const crc = crc32(block + seal)
    .toString(16)
    .padStart(8, '0');
  return Buffer.from(`${block}${seal},"crc32":"${crc}"}\n`);
}

/** Returns everything in a history as plain values, for comparison. */
function contents(history: History): Record<string, unknown> {
  const rows = Array.from({ length: history.length }, (_, row) => row);
  const columns = Object.entries(history).filter(([, value]) => ArrayBuffer.isView(value));
  return {
    ...Object.fromEntries(columns.map(([name, column]) => [name, [...(column as Float64Array)]])),
    header: history.header,
    kinds: history.kinds,
    processes: history.processes,
    types: history.types,
    participants: history.participants,
    transactions: rows.map((row) => history.txName(history.tx[row]!)),
    bodies: rows.map(history.bodyText),
    whys: rows.map(history.why),
    ending: history.ending,
  };
}

/** Returns the message of the HistoryError that `read` throws. Fails on any other outcome. */
function errorOf(read: () => unknown): string {
  try {
    read();
  } catch (error) {
    if (error instanceof HistoryError) return error.message;
    throw error;
  }
  throw new Error('expected a HistoryError, but the history was read');
}

test('reads recorded events and resolves their references', () => {
  const history = parseHistory(record(sampleEvents(2)), 'h');
  expect([history.ending, history.length]).toEqual(['sealed', 14]);
  expect([...history.time]).toEqual(Array.from({ length: 14 }, (_, n) => (n + 1) * 5e9));
  expect([...history.ref]).toEqual([-1, -1, 1, 1, 1, -1, 0, -1, -1, 8, 8, 8, -1, 7]);
  expect([...history.tx].map(history.txName)).toEqual([
    'c1-1',
    '',
    '',
    '',
    '',
    '',
    'c1-1',
    'c1-2',
    '',
    '',
    '',
    '',
    '',
    'c1-2',
  ]);
  expect(history.tx[0]).toBe(history.tx[6]);
  expect(history.bodyText(8)).toBe('{"é":[]}');
  expect(history.why(9)).toBe('a "wall"');
});

test('reads the same history from memory, a streamed file and gzip', () => {
  const events = sampleEvents(700);
  // Make the file larger than one read chunk, with a body that is larger than one chunk of the text store.
  const big: EventLine = { v: 'relay', k: 'send', node: 'c1', life: 1, seq: 1, to: 'n1', type: 'BIG' };
  events.push({ ...big, body: `{"x":"${'y'.repeat(5_000_000)}"}`, why: 'large' }, { ...big, seq: 2, body: '{}' });
  const bytes = record(events);
  const expected = JSON.stringify(contents(parseHistory(bytes, 'h')));
  for (const gzip of [false, true]) {
    const path = join(folder, `same-${gzip}`);
    const sink = fileSink(path, { gzip });
    sink.write(bytes);
    sink.close();
    expect(JSON.stringify(contents(readHistoryFile(path))) === expected).toBe(true);
  }
  expect(JSON.stringify(contents(parseHistory(gzipSync(bytes), 'h'))) === expected).toBe(true);
});

test('reads a file that is truncated right after a checkpoint', () => {
  const bytes = record(sampleEvents(400));
  const cutPoints = [...bytes.toString('latin1').matchAll(/\n\{"checkpoint":[^\n]*\n/g)].map(
    (m) => m.index + m[0].length,
  );
  const found = cutPoints.slice(0, -1).map((end) => {
    const path = join(folder, `torn-${end}`);
    writeFileSync(path, bytes.subarray(0, end));
    const { ending, length } = readHistoryFile(path);
    return [ending, length];
  });
  expect(found).toEqual([
    ['torn', 1000],
    ['torn', 2000],
  ]);
});

test('reports an error for a checkpoint without a header, instead of hanging', () => {
  const text = '\n{"checkpoint":';
  const path = join(folder, 'nothing-before');
  writeFileSync(path, text);
  const message = errorOf(() => parseHistory(Buffer.from(text), path));
  expect(message).toMatch(/^\S+:1: /);
  expect(errorOf(() => readHistoryFile(path))).toBe(message);
});

test('reads the same events regardless of key order and spacing', () => {
  const bytes = record(sampleEvents(50));
  const expected = contents(parseHistory(bytes, 'h'));
  expect(contents(parseHistory(reformat(bytes), 'h'))).toEqual(expected);
  const lines = bytes.toString().replace('"sealed":true', '"sealed":false').split('\n').slice(0, -2);
  const { header: _, ending, ...rest } = contents(parseHistory(Buffer.from(lines.join('\n')), 'h'));
  expect([ending, { ...expected, ...rest }]).toEqual(['unsealed', expected]);
});

test('round-trips strings with special characters in every claim', async () => {
  const specialString = fc.oneof(
    fc.string({ unit: 'binary', maxLength: 20 }),
    fc.constantFrom(
      '","i":99,"x":"',
      '\n{"i":0}\n',
      '\\',
      '"',
      '}\n{"checkpoint":1',
      'a\ud800',
      'a\ufffd',
      '__proto__',
      '\u2028',
      'c1-01',
      '-1',
      'c-1-2',
    ),
  );
  const number = fc.maxSafeInteger();
  const claims = fc.record({
    type: specialString,
    tx: specialString,
    why: specialString,
    msgId: number,
    clock: number,
    text: specialString,
    to: specialString,
  });
  await fc.assert(
    fc.property(fc.array(claims, { maxLength: 12 }), (allClaims) => {
      const events = allClaims.map(
        ({ text, ...rest }, n): EventLine => ({
          v: 'relay',
          k: 'send',
          node: 'n1',
          life: 1,
          seq: n + 1,
          ...rest,
          body: JSON.stringify({ [text]: text }),
        }),
      );
      const history = parseHistory(record(events), 'h');
      expect(history.length).toBe(allClaims.length);
      for (const [row, { type, tx, why, msgId, clock, text, to }] of allClaims.entries()) {
        expect(history.types[history.type[row]!]).toBe(type);
        expect(history.participants[history.to[row]!]).toBe(to);
        expect(history.txName(history.tx[row]!)).toBe(tx);
        expect(history.why(row)).toBe(why);
        expect([history.msgId[row], history.clock[row]]).toEqual([msgId + 0, clock + 0]);
        expect(history.body(row)).toEqual(JSON.parse(JSON.stringify({ [text]: text })));
      }
      for (const a of allClaims.keys()) {
        for (const b of allClaims.keys()) {
          expect(history.tx[a] === history.tx[b]).toBe(allClaims[a]!.tx === allClaims[b]!.tx);
        }
      }
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('reads a history truncated at any byte up to that point, and marks it as torn', () => {
  const bytes = record(sampleEvents(2));
  const whole = contents(parseHistory(bytes, 'h')) as { kind: number[] };
  const firstLine = bytes.indexOf(10) + 1;
  const ends = Array.from(bytes.keys()).filter((at) => bytes[at] === 10);
  for (let length = 0; length < bytes.length - 1; length++) {
    if (length < firstLine - 1) {
      expect(errorOf(() => parseHistory(bytes.subarray(0, length), 'h'))).toMatch(/^h:1: /);
      continue;
    }
    const history = parseHistory(bytes.subarray(0, length), 'h');
    expect(history.ending).toBe('torn');
    const lines = ends.filter((end) => end < length).length;
    expect([...history.kind]).toEqual(whole.kind.slice(0, Math.max(0, lines - 1)));
  }
});

test('keeps the complete lines after the last checkpoint of a truncated history', () => {
  const bytes = record(sampleEvents(300));
  const cut = bytes.subarray(0, bytes.length - 1000);
  const history = parseHistory(cut, 'h');
  expect([history.ending, history.length]).toEqual(['torn', cut.toString().split('\n').length - 4]);
  expect(history.length).toBeGreaterThan(2000);
});

test('detects any changed byte and reports the lines of its block', () => {
  const bytes = record(sampleEvents(1));
  const lines = bytes.toString().split('\n').length - 1;
  for (const flip of [1, 0x80]) {
    for (let at = 0; at < bytes.length; at++) {
      bytes[at]! ^= flip;
      const message = errorOf(() => parseHistory(bytes, 'h'));
      bytes[at]! ^= flip;
      // A changed byte can merge two lines or split one.
      const range = `(${lines}|${lines - 1}|${lines + 1})`;
      const expected = expect.stringMatching(new RegExp(`^h:1-${range}: lines 1 to \\1 are corrupt`));
      expect({ at, message }).toEqual({ at, message: expected });
    }
  }
});

test('reports only the block that contains the changed byte', () => {
  const bytes = record(sampleEvents(400));
  const text = bytes.toString();
  const second = text.indexOf('"i":1500,');
  bytes[second + 60]! ^= 1;
  const hint = 'they differ from what was recorded, so get an intact copy of the file';
  expect(errorOf(() => parseHistory(bytes, 'h'))).toBe(`h:1003-2003: lines 1003 to 2003 are corrupt; ${hint}`);
});

test('detects a missing, duplicated or reordered block', () => {
  const lines = record(sampleEvents(600))
    .toString()
    .split(/(?<=\n)/);
  const blocks = [lines.slice(0, 1002), lines.slice(1002, 2003), lines.slice(2003, 3004), lines.slice(3004)];
  const concatBlocks = (order: number[]) => Buffer.from(order.flatMap((n) => blocks[n]!).join(''));
  expect(parseHistory(concatBlocks([0, 1, 2, 3, 4].slice(0, 4)), 'h').ending).toBe('sealed');
  const message = (order: number[]) => errorOf(() => parseHistory(concatBlocks(order), 'h')).split(':')[1];
  expect([message([0, 2, 3]), message([0, 1, 1, 2, 3]), message([0, 2, 1, 3])]).toEqual([
    '1003-2003',
    '2004-3004',
    '1003-2003',
  ]);
});

test('tolerates byte order marks and Windows line endings, in memory and when streaming', () => {
  const bytes = record(sampleEvents(300));
  const text = bytes.toString();
  const expected = contents(parseHistory(bytes, 'h'));
  const forms = {
    windows: text.replaceAll('\n', '\r\n'),
    'byte order mark': `\ufeff${text}`,
    'both, and blank lines': `\ufeff${text}\n \t\n`.replaceAll('\n', '\r\n'),
    'no last newline': text.slice(0, -1),
    'no last newline on Windows': text.slice(0, -1).replaceAll('\n', '\r\n'),
  };
  for (const [form, saved] of Object.entries(forms)) {
    const path = join(folder, 'saved');
    writeFileSync(path, saved);
    expect({ form, read: contents(parseHistory(Buffer.from(saved), 'h')) }).toEqual({ form, read: expected });
    expect({ form, read: contents(readHistoryFile(path)) }).toEqual({ form, read: expected });
  }
});

test('accepts a byte order mark in a hand-written history', () => {
  const text = `\ufeff${JSON.stringify({ ...header, sealed: false })}\r\n\r\n`;
  expect(parseHistory(Buffer.from(text), 'h').length).toBe(0);
});

test('rejects data after the seal', () => {
  const bytes = Buffer.concat([record(sampleEvents(1)), Buffer.from('x')]);
  expect(errorOf(() => parseHistory(bytes, 'h'))).toBe(
    'h:10: unexpected data after the seal; the seal must be the last line of a history',
  );
});

const NOT_A_HISTORY =
  'h:1: not a Touchstone history; the first line must be a header that starts with {"touchstone":"history"';

test.each([
  ['', NOT_A_HISTORY],
  ['\0\0\0', NOT_A_HISTORY],
  ['scenario: x\n', NOT_A_HISTORY],
  ['{"a":1}\n', NOT_A_HISTORY],
  ['{"a":\n', 'h:1: invalid JSON: unexpected end of line; expected a JSON value'],
  [
    '{"touchstone":"history","format":3,"tool":"9.1"}\n',
    'h:1: the history has format 3 and was written by version 9.1; this version reads only formats 1 and 2, so use the version that wrote it',
  ],
  [
    '{"touchstone":"history","format":1}\n',
    "h:1: invalid header: it must have required property 'tool' (also missing: 'run', 'sealed', 'host', 'system', 'spec', 'config', 'accounts', 'nodes', 'clients', 'seed', 'checks', 'conditions', 'scenario', 'identities'); see specs/history.schema.json for the header format",
  ],
])('rejects the header %j', (text, message) => {
  expect(errorOf(() => parseHistory(Buffer.from(text), 'h'))).toBe(message);
  const path = join(folder, 'none');
  writeFileSync(path, text);
  expect(errorOf(() => readHistoryFile(path))).toBe(path + message.slice(1));
});

test('rejects a header with invalid values', () => {
  const read = (change: object) =>
    errorOf(() => parseHistory(Buffer.from(JSON.stringify({ ...header, ...change })), 'h'));
  const hint = 'see specs/history.schema.json for the header format';
  expect(read({ nodes: ['N1'] })).toBe(
    `h:1: invalid header: "nodes.0" must match pattern "^[a-z][a-z0-9-]{0,31}$"; ${hint}`,
  );
  expect(read({ accounts: { a: '1' } })).toBe(`h:1: invalid header: "accounts.a" must be number; ${hint}`);
  expect(read({ host: 'x' })).toBe(
    `h:1: invalid header: "host" must be equal to one of the allowed values: sim, nats, import; ${hint}`,
  );
  expect(read({ clients: ['n1'] })).toBe('h:1: the header lists n1 twice; node and client names must be unique');
  const nested = `{"touchstone":"history","x":${'['.repeat(100_000)}`;
  expect(errorOf(() => parseHistory(Buffer.from(nested), 'h'))).toBe(
    'h:1: JSON is nested too deeply; the limit is 128 levels',
  );
});

test('a __proto__ key in the header does not pollute prototypes', () => {
  const text = `{"__proto__":{"polluted":1},${JSON.stringify({ ...header, sealed: false }).slice(1)}`;
  const history = parseHistory(Buffer.from(text), 'h');
  expect(({} as { polluted?: number }).polluted).toBe(undefined);
  expect(history.length).toBe(0);
});

test('reads truncated gzip as a torn history and rejects corrupt gzip', () => {
  const compressed = gzipSync(record(sampleEvents(300)));
  expect(parseHistory(compressed.subarray(0, compressed.length >> 1), 'h').ending).toBe('torn');
  compressed[compressed.length >> 1]! ^= 255;
  expect(errorOf(() => parseHistory(compressed, 'h'))).toMatch(/^h(: the gzip data is corrupt|:\d+-\d+: lines)/);
});

test('rejects a missing file and a directory', () => {
  const hint = 'pass the history.jsonl of a run, or a hand-written history';
  expect(errorOf(() => readHistoryFile(join(folder, 'no')))).toBe(`${folder}/no: no such file; ${hint}`);
  expect(errorOf(() => readHistoryFile(folder))).toBe(`${folder}: this is a directory; ${hint}`);
});
