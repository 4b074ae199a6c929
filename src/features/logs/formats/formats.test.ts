import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { HistoryError } from '../../../history/io/errors.js';
import { minimalHeader } from '../../../history/io/hand-written.js';
import { detectLogFormat, LOG_FORMATS, readLog } from '../../../history/logs/read-log.js';
import { createLogSource } from '../../../history/logs/source.js';

const folder = mkdtempSync(join(tmpdir(), 'formats-'));
afterAll(() => rmSync(folder, { recursive: true }));

const OPERATION = { type: 'invoke', process: 0, f: 'txn', value: [['append', 1, 1]] };
const EDN = '{:type :invoke, :process 0, :f :txn, :value [[:append 1 1]]}';

test.each([
  ['touchstone', 'h.jsonl', '{"touchstone":"history","format":1}'],
  ['touchstone', 'empty.jsonl', ''],
  ['edn', 'h.txt', EDN],
  ['edn', 'h.txt', `\n[${EDN}]`],
  ['edn', 'h.txt', `[ #jepsen.history.Op${EDN}]`],
  ['edn', 'h.txt', `; a comment\n${EDN}`],
  ['edn', 'h.edn', '(1)'],
  ['json', 'h.edn', '{"type": "ok"}'],
  ['json', 'h.json', '{":f": ":txn", ":type": ":ok"}'],
  ['json', 'h.txt', JSON.stringify([OPERATION])],
  ['json', 'h.jsonl', JSON.stringify(OPERATION)],
  ['json', 'h.jsonl', JSON.stringify([OPERATION], null, 2)],
  ['plume', 'h.txt', 'r(1,2,3,4)'],
  ['plume', 'h.txt', '\nw(1,2,3,4)'],
  ['awdit', 'h.txt', '===\nw 1 2\n'],
  ['awdit', 'h.txt', 'r 1 2'],
  ['dbcop', 'h.txt', '[x:=1 y==2]\n---\n[y==?]'],
  ['dbcop', 'h.txt', '---\n\n // a comment\n[x==?]'],
  ['dbcop', 'h.json', '[[{"events":[],"committed":true}]]'],
  ['dbcop', 'h.json', '{"params":{"id":0},"info":"x","data":[]}'],
])('detects the format %s in %s: %s', (format, name, text) => {
  expect(detectLogFormat(createLogSource(Buffer.from(text), name))).toBe(format);
});

test.each(['hello', '{"a":1}', '[1,2]', '<xml/>'])('detects no format in %s', (text) => {
  expect(() => detectLogFormat(createLogSource(Buffer.from(text), 'h.txt'))).toThrow(
    `h.txt: cannot detect the log format; pass --format with one of: ${Object.keys(LOG_FORMATS).join(', ')}`,
  );
});

test('reads plain and gzipped files of every format', () => {
  const logs: Record<string, string> = {
    touchstone: `${JSON.stringify({ ...minimalHeader(), clients: ['c1'] })}\n{"v":"client","k":"invoke","node":"c1"}`,
    edn: EDN,
    text: '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1',
    json: JSON.stringify(OPERATION),
    plume: 'w(1,2,3,4)',
    awdit: 'w 1 2',
    dbcop: '[[{"events":[["w",1,2]],"committed":true}]]',
  };
  expect(Object.keys(logs)).toEqual(Object.keys(LOG_FORMATS));
  for (const [format, text] of Object.entries(logs)) {
    const plain = join(folder, format);
    const compressed = join(folder, `${format}.gz`);
    writeFileSync(plain, text);
    writeFileSync(compressed, gzipSync(text));
    const { length } = readLog(plain);
    expect(length).toBeGreaterThan(0);
    expect([readLog(compressed).length, readLog(plain, format).length, readLog(compressed, format).length]).toEqual(
      new Array(3).fill(length),
    );
  }
});

test('rejects a truncated gzip log, even if it ends between operations', () => {
  const [begin, whole] = [EDN, `${EDN}\n${EDN.replace(':ok', ':info')}`].map((text) => gzipSync(text, { level: 0 }));
  expect(createLogSource(begin!, 'h.edn.gz').size).toBe(EDN.length);
  // Truncate right after the first complete operation.
  const cut = whole!.subarray(0, whole!.indexOf(EDN) + EDN.length);
  expect(() => createLogSource(cut, 'h.edn.gz')).toThrow('h.edn.gz: the gzip data is truncated');
});

test('rejects a missing file, a directory, invalid UTF-8 and a NUL byte', () => {
  expect(() => readLog(join(folder, 'none.edn'))).toThrow('none.edn: no such file; pass');
  expect(() => readLog(folder)).toThrow('this is a directory');
  expect(() => createLogSource(Buffer.from([91, 10, 255, 10]), 'h.edn')).toThrow(
    'h.edn:2: the text is not valid UTF-8',
  );
  const zero = join(folder, 'zero.edn');
  writeFileSync(zero, '{:type :ok\n\0}');
  expect(() => readLog(zero)).toThrow('zero.edn:2:1: unexpected NUL byte; a log must be a text file');
});

test.each([
  ['empty.edn', '', 'empty.edn: the file is empty; a log must have at least one operation'],
  ['empty.json', '\ufeff \n', 'empty.json: the file is empty'],
  ['empty', '', 'empty: the file is empty'],
  ['h.edn.zst', [0x28, 0xb5, 0x2f, 0xfd, 0], 'h.edn.zst: the file is not text; decompress it'],
  ['test.jepsen', 'JEPSEN\0\0', "test.jepsen: the file is in Jepsen's binary format; use the history.edn"],
])('explains why %s is not a log', (name, bytes, message) => {
  const path = join(folder, name);
  writeFileSync(path, typeof bytes === 'string' ? bytes : Uint8Array.from(bytes));
  expect(() => readLog(path)).toThrow(message);
  if (typeof bytes !== 'string') expect(() => readLog(path, 'edn')).toThrow('the text is not valid UTF-8');
});

test('suggests the detected format if the requested one fails', () => {
  const log = join(folder, 'asked.log');
  const none = join(folder, 'none.log');
  writeFileSync(log, EDN);
  writeFileSync(none, 'hello');
  const hint = 'expected r(key,value,session,transaction) or w(...)';
  const problem = 'invalid operation: it does not start with r( or w(';
  expect(() => readLog(log, 'plume')).toThrow(
    new HistoryError(log, 1, problem, `${hint}; the file looks like --format edn`, 1),
  );
  expect(() => readLog(none, 'plume')).toThrow(new HistoryError(none, 1, problem, hint, 1));
});

test('ignores a byte order mark', () => {
  const file = join(folder, 'mark.txt');
  writeFileSync(file, `\ufeff${EDN}`);
  expect(readLog(file).length).toBe(1);
});

test.each([
  ['text', '0\t:invoke\t:write\t12\n0\t:ok\t:write\t12\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1'],
  ['awdit', 'w 7 12\n---\nr 7 1'],
])('rejects a final number that may be truncated in the %s format', (format, log) => {
  const read = (text: string) => LOG_FORMATS[format]!.read(createLogSource(Buffer.from(text), 'h.txt'), {});
  expect(() => read(log)).toThrow('the last line has no newline, so 1 may be a truncated number');
  expect(read(`${log}\n`).length).toBeGreaterThan(0);
  expect(read(`${log}2`).length).toBeGreaterThan(0);
});
