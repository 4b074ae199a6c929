import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { HistoryError } from '../io/errors.js';
import { minimalHeader } from '../io/hand-written.js';
import { detectLogFormat, LOG_FORMATS, readLog } from './formats.js';
import { createLogSource } from './source.js';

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
])('%s shows in %s: %s', (format, name, text) => {
  expect(detectLogFormat(createLogSource(Buffer.from(text), name))).toBe(format);
});

test.each(['hello', '{"a":1}', '[1,2]', '<xml/>'])('%s shows nothing', (text) => {
  expect(() => detectLogFormat(createLogSource(Buffer.from(text), 'h.txt'))).toThrow(
    `h.txt: its beginning does not show what kind of log it is; say --format ${Object.keys(LOG_FORMATS).join(', ')}`,
  );
});

test('files of every format, packed or not', () => {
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
    const [plain, compressed] = [join(folder, format), join(folder, `${format}.gz`)];
    writeFileSync(plain, text);
    writeFileSync(compressed, gzipSync(text));
    const { length } = readLog(plain);
    expect(length).toBeGreaterThan(0);
    expect([readLog(compressed).length, readLog(plain, format).length, readLog(compressed, format).length]).toEqual(
      new Array(3).fill(length),
    );
  }
});

test('a packed log that was cut off is none, wherever the cut is', () => {
  const [begin, whole] = [EDN, `${EDN}\n${EDN.replace(':ok', ':info')}`].map((text) => gzipSync(text, { level: 0 }));
  expect(createLogSource(begin!, 'h.edn.gz').size).toBe(EDN.length);
  // The first operation is there as a whole.
  const cut = whole!.subarray(0, whole!.indexOf(EDN) + EDN.length);
  expect(() => createLogSource(cut, 'h.edn.gz')).toThrow('h.edn.gz: its gzip data stop short');
});

test('what is no text of a log', () => {
  expect(() => readLog(join(folder, 'none.edn'))).toThrow('none.edn: there is no such file; name');
  expect(() => readLog(folder)).toThrow('this is a folder');
  expect(() => createLogSource(Buffer.from([91, 10, 255, 10]), 'h.edn')).toThrow(
    'h.edn:2: this is neither UTF-8 nor UTF-16',
  );
  const zero = join(folder, 'zero.edn');
  writeFileSync(zero, '{:type :ok\n\0}');
  expect(() => readLog(zero)).toThrow('zero.edn:2:1: there is a byte 0; logs are text');
});

test.each([
  ['empty.edn', '', 'empty.edn: it is empty; a log has at least one operation'],
  ['empty.json', '\ufeff \n', 'empty.json: it is empty'],
  ['empty', '', 'empty: it is empty'],
  [
    'h.edn.zst',
    [0x28, 0xb5, 0x2f, 0xfd, 0],
    'h.edn.zst: this is packed by zstd; unpack it first; only gzip is unpacked here',
  ],
  ['test.jepsen', 'JEPSEN\0\0', "test.jepsen: this is Jepsen's own binary file; take the history.edn"],
])('%s is no log', (name, bytes, message) => {
  const path = join(folder, name);
  writeFileSync(path, typeof bytes === 'string' ? bytes : Uint8Array.from(bytes));
  expect(() => readLog(path)).toThrow(message);
  if (typeof bytes !== 'string') expect(() => readLog(path, 'edn')).toThrow(message);
});

test('another format than the one that was asked for', () => {
  const [log, none] = [join(folder, 'asked.log'), join(folder, 'none.log')];
  writeFileSync(log, EDN);
  writeFileSync(none, 'hello');
  const hint = 'expected r(key,value,session,transaction) or w(...)';
  const problem = 'this is no operation: it begins with neither r( nor w(';
  expect(() => readLog(log, 'plume')).toThrow(
    new HistoryError(log, 1, problem, `${hint}; its beginning looks like --format edn`, 1),
  );
  expect(() => readLog(none, 'plume')).toThrow(new HistoryError(none, 1, problem, hint, 1));
});

test('a byte order mark says nothing', () => {
  const file = join(folder, 'mark.txt');
  writeFileSync(file, `\ufeff${EDN}`);
  expect(readLog(file).length).toBe(1);
});

test.each([
  ['text', '0\t:invoke\t:write\t12\n0\t:ok\t:write\t12\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1'],
  ['awdit', 'w 7 12\n---\nr 7 1'],
])('a number that may have been cut off is no evidence: %s', (format, log) => {
  const read = (text: string) => LOG_FORMATS[format]!.read(createLogSource(Buffer.from(text), 'h.txt'), {});
  expect(() => read(log)).toThrow('the last line does not end, and 1 may be the beginning of a longer number');
  expect(read(`${log}\n`).length).toBeGreaterThan(0);
  expect(read(`${log}2`).length).toBeGreaterThan(0);
});
