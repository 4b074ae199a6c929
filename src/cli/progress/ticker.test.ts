import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledEntry } from '../../support/package-root.js';
import { type CliConsole, createProgressLine, showActivity } from '../console.js';
import { runCommandLine } from '../program.js';
import { createBoardMemory, ERASE_LINE, openProgressBoard, type ProgressBoard } from './board.js';
import { createProgressSchedule } from './schedule.js';
import { createProgressTicker } from './ticker.js';

/** Returns a console whose clock and ticker's thread advance only in `wait`. */
function fakeConsole(columns?: number, env = {}) {
  const written: string[] = [];
  const write = (text: string): void => void written.push(text);
  const takeText = createProgressSchedule();
  let board: ProgressBoard | undefined;
  let now = 0;
  const ticker = createProgressTicker(
    write,
    (memory) => (board = openProgressBoard(memory)),
    () => now,
  );
  const err = (text: string) => ticker.aroundOutput(() => write(text));
  const console: CliConsole = {
    out: err,
    err,
    columns: () => columns,
    env,
    interruptible: () => Promise.reject(),
    program: [],
    ticker,
  };
  function wait(seconds: number): void {
    for (const end = now + 1000 * seconds; now < end;) {
      now += 500;
      board?.update((state) => written.push(...[takeText(state, now)].filter(Boolean)));
    }
  }
  return { console, ticker, written, wait };
}

const PILOT = { label: 'pilot runs', text: 'run 1' };

test.each<Parameters<typeof fakeConsole>>([[undefined], [80, { TERM: 'dumb' }]])(
  'a log gets a line every ten seconds at first, and a new phase sooner (%#)',
  (...args) => {
    const { console, written, wait } = fakeConsole(...args);
    const end = showActivity(console, PILOT);
    wait(33);
    end();
    createProgressLine(console).show('shrinking', '9 operations');
    wait(4);
    expect(written).toEqual([
      ...[4, 13, 22, 31].map((seconds) => `pilot runs: run 1 (${seconds} s)\n`),
      'shrinking: 9 operations (3 s)\n',
    ]);
  },
);

test('the first line of every silence comes within five seconds', () => {
  const { console, written, wait } = fakeConsole();
  showActivity(console, PILOT);
  wait(60);
  console.out('result\n');
  wait(5);
  expect(written.slice(-2)).toEqual(['result\n', 'pilot runs: run 1 (64 s)\n']);
});

test('a long wait gets a line a minute', () => {
  const { console, written, wait } = fakeConsole();
  showActivity(console, PILOT);
  wait(210);
  expect(written).toEqual([4, 13, 22, 31, 40, 81, 141, 201].map((seconds) => `pilot runs: run 1 (${seconds} s)\n`));
});

test('a series of short phases is not silent, unless it prints results', () => {
  for (const [result, lines] of [
    ['', ['b: working\n']],
    ['pass\n', ['pass\n', 'pass\n']],
  ] as const) {
    const { console, written, wait } = fakeConsole();
    for (const label of ['a', 'b']) {
      const end = showActivity(console, { label, text: 'working' });
      wait(3.5);
      end();
      if (result !== '') console.out(result);
    }
    expect(written).toEqual(lines);
  }
});

test.each([
  ['check', 'missing.jsonl'],
  ['show', 'missing.jsonl'],
  ['list', 'faults'],
])('%s shows progress in a pipe, although it blocks at once and reports none itself', async (...args) => {
  const { console, written, wait } = fakeConsole();
  const block = () => wait(6);
  await runCommandLine(args, { ...console, out: block, err: block });
  expect(written[0]).toBe(`${args[0]}: working (4 s)\n`);
  written.length = 0;
  wait(60);
  expect(written).toEqual([]);
});

test('a short command prints nothing', () => {
  const { console, ticker, written, wait } = fakeConsole();
  createProgressLine(console).show('contention', '3 operations');
  ticker.setNotice('found\n');
  wait(4);
  ticker.setNotice(undefined);
  expect(written).toEqual([]);
});

test('a notice is printed once: when the command has taken a while, or on request', () => {
  const { ticker, written, wait } = fakeConsole();
  ticker.setNotice('interrupted\n');
  ticker.flushNotice();
  ticker.setNotice('early\n');
  wait(20);
  ticker.setNotice('late\n');
  expect(written).toEqual(['interrupted\n', 'early\n', 'late\n']);
});

test('on a terminal, a line that stands still is redrawn, and erased before other output', () => {
  const { console, written, wait } = fakeConsole(80);
  const end = showActivity(console, PILOT);
  wait(2);
  console.out('result\n');
  wait(1);
  end();
  expect(written.join('').split(ERASE_LINE)).toEqual([
    ...['', 'pilot runs: run 1', 'pilot runs: run 1 (2 s)'],
    ...['result\n', 'pilot runs: run 1 (3 s)', ''],
  ]);
});

test('a line ends with the detail of this process, or else of the worker that has had one longest', () => {
  const { console, ticker, written, wait } = fakeConsole();
  const slow = {};
  const fast = {};
  showActivity(console, PILOT);
  ticker.setDetail('seed 1 at 2 s', slow);
  ticker.setDetail('seed 2 at 1 s', fast);
  wait(4);
  ticker.setDetail('seed 1 at 3 s', slow);
  wait(9);
  ticker.setDetail('seed 9 at 0 s');
  wait(1);
  ticker.setDetail(undefined);
  ticker.setDetail(undefined, slow);
  wait(18);
  expect(written.map((line) => line.replace('pilot runs: run 1; ', ''))).toEqual([
    'seed 1 at 3 s\n',
    'seed 9 at 0 s\n',
    'seed 2 at 1 s (22 s)\n',
    'seed 2 at 1 s (31 s)\n',
  ]);
});

test('a narrow terminal keeps room for the detail', () => {
  const { console, ticker, written } = fakeConsole(40);
  ticker.setDetail('seed 1 at 2 s');
  createProgressLine(console).show('search', 'a text that is much too long for one row');
  expect(written).toEqual([expect.stringMatching(/Ksearch: a text .{1,9}; seed 1 at 2 s$/)]);
});

test('the longest texts fit into the shared memory', () => {
  const { ticker, console, written } = fakeConsole();
  const text = '\u0001'.repeat(100_000);
  ticker.setStatus({}, { label: text, formatLine: () => text, isTerminal: false });
  ticker.setNotice(text);
  console.err('done');
  expect(written).toEqual(['done']);
});

test('the thread prints while the main thread is blocked', async () => {
  const status = { label: 'pilot runs', line: 'pilot runs: run 1', shownAt: 0, isTerminal: false };
  const memory = createBoardMemory({ startedAt: 0, printedAt: -Number.MAX_SAFE_INTEGER, isDrawn: false, status });
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-ticker-'));
  const script = join(folder, 'blocked.mjs');
  writeFileSync(join(folder, 'memory'), new Uint8Array(memory));
  writeFileSync(
    script,
    `import { readFileSync } from 'node:fs';
    import { Worker } from 'node:worker_threads';
    const workerData = new SharedArrayBuffer(${memory.byteLength});
    readFileSync('memory').copy(Buffer.from(workerData));
    new Worker(new URL('${pathToFileURL(compiledEntry('src/cli/progress/ticker-worker.ts'))}'), { workerData });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`,
  );
  const child = spawn(process.execPath, [script], { cwd: folder });
  try {
    expect(String(await once(child.stderr, 'data'))).toMatch(/^pilot runs: run 1 \(\d+ s\)\n$/);
  } finally {
    child.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  }
});
