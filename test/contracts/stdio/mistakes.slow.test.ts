import { testWithLanguages } from '../../support/examples/languages.js';
import {
  javascriptProgram,
  pythonProgram,
  STDIO_OPERATIONS,
  summarizeStdioRun,
  useStdioPrograms,
} from '../../support/examples/stdio-programs.js';

// A mistake in a stdio node must be reported with the node's name and the line or cause.

const { simulate, runInRealTime } = useStdioPrograms();
const testPython = testWithLanguages('python');

describe.each([
  ['in the simulator', simulate],
  ['in real time', runInRealTime],
])('%s', (_, run) => {
  const outcome = async (...args: Parameters<typeof simulate>) => summarizeStdioRun(await run(...args));

  testPython('a debug print is quoted, and later output is still read', async () => {
    const program = pythonProgram("print('starting up')\nwhile True: print(answer(input()))");
    const { violations, succeeded } = await outcome(program);
    expect(violations[0]).toMatch(
      /garbled: n\d wrote invalid output: the line `starting up` on stdout is not a JSON object. Write debug output to stderr/,
    );
    expect(succeeded).toBe(STDIO_OPERATIONS);
  });

  testPython('an exit is reported with the error and without a hint', async () => {
    const { broken } = await outcome(pythonProgram("input(); raise KeyError('tx')"));
    expect(broken).toMatch(/^n\d exited before replying to init \(.*KeyError: 'tx'[^)]*\)$/);
  });

  testPython('a NATS node on stdio gets a hint', async () => {
    expect((await outcome(pythonProgram("os.environ['TOUCHSTONE_IN']"))).broken).toMatch(/seems to use NATS/);
  });

  test('a stdio node on NATS gets a hint', async () => {
    const program = javascriptProgram("process.stdin.on('data', (line) => console.log(answer(line)));");
    const text = await outcome(program, { transport: 'nats' }).then(({ broken }) => broken, String);
    expect(text).toMatch(/pass --transport stdio/);
  });
});

describe('a node that does not reply to init', () => {
  for (const [name, source, explanation] of [
    ['does not flush', 'for line in sys.stdin: print(answer(line))', /wrote nothing to stdout.*flush=True/],
    ['never reads', 'time.sleep(1000)', /wrote nothing to stdout. It must read stdin/],
    ['omits the line feed', "while True: print(answer(input()), end='')", /wrote `{"src": "n\d".* without a line feed/],
    [
      'pretty-prints',
      'while True: print(json.dumps(json.loads(answer(input())), indent=2))',
      /`{` on stdout is only part/,
    ],
  ] as const)
    testPython(name, async () => expect(simulate(pythonProgram(source)).broken).toMatch(explanation));
});

testPython('a Python node that was started on NATS by mistake is refused with a hint', async () => {
  const program = pythonProgram('for line in sys.stdin: print(answer(line), flush=True)');
  expect(() => simulate(program, { transport: 'nats' })).toThrow(/pass --transport stdio/);
});

describe('a real process', () => {
  testPython('is killed if it closes stdout', async () => {
    const result = await runInRealTime(pythonProgram('os.close(1); time.sleep(60)'));
    expect(summarizeStdioRun(result).violations.join('\n')).toMatch(/n\d closed its stdout but kept running/);
  });

  testPython('aborts the run if it writes an endless line', async () => {
    const result = await runInRealTime(pythonProgram("while True: os.write(1, b'x' * 65536)"));
    expect([summarizeStdioRun(result).violations, result.broken]).toEqual([
      [],
      expect.stringContaining('without a line feed'),
    ]);
  });
});
