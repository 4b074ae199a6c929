import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { testWithLanguages } from '../../../support/examples/languages.js';
import { printedLines } from '../../../support/examples/node-programs.js';
import {
  javascriptProgram,
  pythonProgram,
  STDIO_OPERATIONS,
  STDIO_TESTDATA,
  summarizeStdioRun,
  useStdioPrograms,
} from '../../../support/examples/stdio-programs.js';

const { folder, simulate, runInRealTime } = useStdioPrograms();
const PASSED = { violations: [], succeeded: STDIO_OPERATIONS, broken: undefined };
const testPython = testWithLanguages('python without nats-py');

/** Sorted by language, because the process of a style in Python is passed on. */
const STYLES = readdirSync(join(STDIO_TESTDATA, 'styles')).sort((a, b) => extname(a).localeCompare(extname(b)));
const REAL_TIME_STYLES = ['dev-stdout.py', 'dev-stdin.mjs', 'stale-lock-file.py', 'lease-by-file-time.mjs'];

/**
 * Each file in testdata/styles is a correct node, which asserts what it expects of its platform. It must pass in the simulator,
 * unless a comment `Refused: TEXT` gives the words with which the simulator refuses it. A run in real time executes no link, so it
 * tests mostly the node itself, and only `REAL_TIME_STYLES` get one.
 */
describe('a correct node', () => {
  const read = { client: 'c1', at: 'n1', do: { balance: {} } };
  // On a busy machine, a fixed wait may end while the node is still down.
  const restarted = { until: { message: 'init_ok', from: 'n1' } };
  const restart = [{ fault: { crash: 'n1' }, as: 'down' }, { heal: 'down' }, restarted, { wait: '50ms' }];
  const steps = [read, ...restart, read, read];
  const scenario = { workload: undefined, steps, limits: { quiet: '10ms' } };
  const passed = { ...PASSED, succeeded: 3 };

  for (const name of STYLES) {
    const file = join(STDIO_TESTDATA, 'styles', name);
    const refusal = /^(?:#|\/\/) Refused: (.*)/m.exec(readFileSync(file, 'utf8'))?.[1];
    const testStyle = name.endsWith('.py') ? testPython : testWithLanguages('javascript');

    if (REAL_TIME_STYLES.includes(name))
      testStyle(`${name} in real time`, async () => {
        expect(summarizeStdioRun(await runInRealTime({ file }, { scenario, count: 1 }))).toEqual(passed);
      });

    testStyle(`${name} in the simulator`, async () => {
      const sharesProcess = name.endsWith('.py') && refusal === undefined;
      // Python's link reads the file again for each incarnation, so one pooled process serves all styles.
      const program = { file: sharesProcess ? join(folder, 'style.py') : file };
      if (sharesProcess) copyFileSync(file, program.file);
      const run = () => summarizeStdioRun(simulate(program, { scenario, count: 1 }));
      try {
        // The second run reuses the processes of the first.
        if (refusal === undefined) expect([run(), run()]).toEqual([passed, passed]);
        else expect(run).toThrow(refusal);
      } finally {
        if (!sharesProcess) discardPooledProcesses();
      }
    });
  }
});

describe('Python', () => {
  testPython('needs no flush with -u', async () => {
    const program = pythonProgram('for line in sys.stdin: print(answer(line))');
    expect(summarizeStdioRun(simulate(program, { flags: ['-u'] }))).toEqual(PASSED);
  });

  testPython('an endless loop that prints is quoted, and breaks the protocol as in real time', async () => {
    const program = pythonProgram(`
      print(answer(input()), flush=True)
      input()
      while True: print('waiting for the lock', flush=True)`);
    expect(summarizeStdioRun(simulate(program))).toMatchObject({
      violations: expect.arrayContaining([expect.stringMatching(/garbled: .*waiting for the lock/)]),
      broken: expect.stringMatching(/endless loop.*Its last output:\swaiting for the lock$/),
    });
  });

  testPython('select times out in virtual time, and stderr is the log', async () => {
    const program = pythonProgram(`
      print(answer(input()), flush=True)
      start = time.monotonic()
      print(select.select([0], [], [], 60), round(time.monotonic() - start), file=sys.stderr)
      for line in sys.stdin: print(answer(line), flush=True)`);
    const result = simulate(program, { scenario: { workload: undefined, steps: [{ wait: '100s' }] } });
    expect(printedLines(result)).toEqual(['([], [], []) 60', '([], [], []) 60']);
  });

  testPython('an exception ends the node although a job is reading', async () => {
    const program = pythonProgram(`
      async def main():
          print(answer(input()), flush=True)
          asyncio.get_running_loop().run_in_executor(None, sys.stdin.readline)
          await asyncio.sleep(0.01)
          raise KeyError('tx')
      asyncio.run(main())`);
    const result = simulate(program, { scenario: { workload: undefined, steps: [{ wait: '1s' }] } });
    expect(summarizeStdioRun(result).violations[0]).toMatch(/died: n\d .*KeyError: 'tx'/);
  });

  for (const [source, message] of [
    [
      'import threading; threading.Thread(target=input).start()',
      /starts a thread at node.py:2; .* use asyncio.*\n.*omit --sim/,
    ],
    ['sys.stdin.read()', /waits for the end of stdin at node.py:2; .* line by line/],
    ['select.select([5], [], [], 1)', /waits for a file descriptor/],
    [
      'async def main(): input(); await asyncio.gather(asyncio.to_thread(input), asyncio.to_thread(input))\nasyncio.run(main())',
      /two executor jobs/,
    ],
  ] as const)
    testPython(`refuses ${source}`, async () => expect(() => simulate(pythonProgram(source))).toThrow(message));
});

describe('Node.js', () => {
  test('exits when it stops reading', () => {
    const program = javascriptProgram(
      "process.stdin.once('data', (line) => { console.log(answer(line)); process.stdin.pause(); });",
    );
    expect(summarizeStdioRun(simulate(program)).violations[0]).toMatch(/died: n\d .*code 0/);
  });

  test('refuses to read stdin to its end', () => {
    expect(() => simulate(javascriptProgram('fs.readFileSync(0)'))).toThrow(/waits for the end of stdin/);
  });
});

test.each([
  ['fails at the end of its input', 'read -r line || { echo "fatal: no init message" >&2; exit 255; }'],
  ['ends at the end of its input', 'while read -r line; do :; done'],
])('a program without a link that %s is refused for its language', (_, script) => {
  const nodes = { count: 1, run: { command: ['sh', '-c', script], transport: 'stdio' } };
  const run = () => simulate(javascriptProgram(''), { scenario: { nodes } });
  expect(run).toThrow(/^.*cannot be simulated: it has no link .* Only Python and Node.js/);
  expect(run).toThrow(/in real time: omit --sim\.$/);
});
