import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { sampleHistory } from '../../../test/support/report/sample-history.js';
import { createOutputFile } from '../../hosts/process/output-file.js';
import { createStampedLog } from '../../hosts/sim/stamped-log.js';
import { placeLogs } from '../../report/html/place-logs.js';
import { addSecretVariables } from '../../support/secrets/redact.js';
import { readNodeLogs } from './node-logs.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'touchstone-logs-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
  delete process.env.LOG_TEST_TOKEN;
});

const history = sampleHistory();
const rowsOfN1 = [...history.process.keys()].filter(
  (row) => history.processes[history.process[row]!]?.participant === 'n1',
);
const [first, second] = rowsOfN1 as [number, number];

function place(host: 'sim' | 'nats', focusRow = 0) {
  const logs = readNodeLogs(join(folder, 'history.jsonl'), { ...history, header: { ...history.header, host } });
  return placeLogs(history, logs, focusRow);
}

test("a process's lines get the times at which they were complete, and its log stays as printed", () => {
  let now = history.time[first]!;
  const stream = new PassThrough();
  const file = createOutputFile(join(folder, 'n1.1.err.log'), () => now);
  file.capture(stream);
  stream.emit('data', Buffer.from('one\ntw'));
  now = history.time[second]! + 1;
  stream.emit('data', Buffer.from('o\nunfinished'));
  file.close();
  expect(readFileSync(join(folder, 'n1.1.err.log'), 'utf8')).toBe('one\ntwo\nunfinished');
  expect(place('nats')[0]!.lines).toEqual([
    { text: 'one', time: history.time[first], at: first },
    { text: 'two', time: now, at: second },
    { text: 'unfinished' },
  ]);
});

test('a long simulated log is cut to the lines around the violation', () => {
  const log = createStampedLog();
  log.append('early\n'.repeat(5000), history.time[first]);
  log.append('late\n'.repeat(5000), history.time[second]);
  writeFileSync(join(folder, 'n1.1.log'), log.text());
  const { lines, firstLine, lineCount } = place('sim', first)[0]!;
  expect([firstLine, lines.length, lineCount]).toEqual([4001, 2000, 10_000]);
  expect(lines.slice(999, 1001)).toMatchObject([
    { text: 'early', at: first },
    { text: 'late', at: second },
  ]);
});

test('masks secrets, drops colors, escapes control characters and cuts long lines', () => {
  addSecretVariables({ LOG_TEST_TOKEN: 'inherited-value' });
  const lines = ['got inherited-value', 'db://me:pw@db', '\x1b[31mred\x1b[0m \x1b[2J', 'x'.repeat(1e5)];
  writeFileSync(join(folder, 'n1.1.err.log'), lines.join('\n'));
  writeFileSync(join(folder, 'n1.1.err.times'), 'not times');
  expect(place('nats')[0]!.lines).toEqual(
    ['got ***', 'db://***@db', 'red \\x1b[2J', `${'x'.repeat(399)}…`].map((text) => ({ text })),
  );
});

test('ignores a link in place of a log', () => {
  writeFileSync(join(folder, 'private.txt'), 'private');
  symlinkSync(join(folder, 'private.txt'), join(folder, 'n1.1.err.log'));
  expect(place('nats')).toEqual([]);
});
