import { testWithLanguages } from '../../support/examples/languages.js';
import { printedLines } from '../../support/examples/node-programs.js';
import {
  javascriptProgram,
  pythonProgram,
  STDIO_OPERATIONS,
  summarizeStdioRun,
  useStdioPrograms,
} from '../../support/examples/stdio-programs.js';

// The usual ways to read stdin and write stdout must work unchanged in the simulator.

const { simulate, runInRealTime } = useStdioPrograms();
const PASSED = { violations: [], succeeded: STDIO_OPERATIONS, broken: undefined };
const testPython = testWithLanguages('python without nats-py');

const PYTHON_STYLES = {
  'for line in sys.stdin': 'for line in sys.stdin: print(answer(line), flush=True)',
  'input(), which flushes': 'while True: print(answer(input()))',
  'binary streams': `
    for line in sys.stdin.buffer:
        sys.stdout.buffer.write(answer(line).encode() + b'\\n')
        sys.stdout.buffer.flush()`,
  'open(0) and time.sleep': `
    for line in open(0):
        time.sleep(0.002)
        sys.stdout.write(answer(line) + '\\n')
        sys.stdout.flush()`,
  'os.read without blocking': `
    os.set_blocking(0, False)
    data = b''
    while True:
        try: data += os.read(0, 50)
        except BlockingIOError: time.sleep(0.001)
        *lines, data = data.split(b'\\n')
        for line in lines: os.write(1, answer(line).encode() + b'\\n')`,
  ...Object.fromEntries(
    Object.entries({
      select: 'wait = lambda: select.select([sys.stdin], [], [], 0.01)[0]',
      poll: 'poller = select.poll(); poller.register(0, select.POLLIN); wait = lambda: poller.poll(10)',
      selectors:
        's = selectors.DefaultSelector(); s.register(sys.stdin, selectors.EVENT_READ); wait = lambda: s.select(0.01)',
    }).map(([name, setup]) => [
      name,
      `
      ${setup}
      data = b''
      while True:
          if wait(): data += os.read(0, 65536)
          *lines, data = data.split(b'\\n')
          for line in lines: print(answer(line), flush=True)`,
    ]),
  ),
  'asyncio pipes': `
    async def main():
        loop, reader = asyncio.get_running_loop(), asyncio.StreamReader()
        await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
        transport, protocol = await loop.connect_write_pipe(asyncio.streams.FlowControlMixin, sys.stdout)
        writer = asyncio.StreamWriter(transport, protocol, reader, loop)
        async for line in reader:
            writer.write(answer(line).encode() + b'\\n')
            await writer.drain()
    asyncio.run(main())`,
  add_reader: `
    loop = asyncio.new_event_loop()
    loop.add_reader(0, lambda: [print(answer(line), flush=True) for line in os.read(0, 65536).splitlines()])
    loop.run_forever()`,
  ...Object.fromEntries(
    ['loop.run_in_executor(None, sys.stdin.readline)', 'asyncio.to_thread(input)'].map((read) => [
      read,
      // The reply needs a timer and another job, which must both run while the next read waits.
      `
      async def handle(line):
          await asyncio.sleep(0.001)
          print(await asyncio.to_thread(answer, line), flush=True)
      async def main():
          loop, tasks = asyncio.get_running_loop(), []
          while line := await ${read}: tasks.append(asyncio.create_task(handle(line)))
      asyncio.run(main())`,
    ]),
  ),
  'one job that reads all lines': `
    async def main():
        loop = asyncio.get_running_loop()
        def read():
            for line in sys.stdin: loop.call_soon_threadsafe(lambda line: print(answer(line), flush=True), line)
        await asyncio.to_thread(read)
    asyncio.run(main())`,
};

const SPLIT_LINES = `let rest = '';
  function onData(chunk) {
    const lines = (rest + chunk).split('\\n');
    rest = lines.pop();
    for (const line of lines) write(answer(line) + '\\n');
  }`;

const JAVASCRIPT_STYLES = {
  readline:
    "readline.createInterface({ input: process.stdin, output: process.stdout }).on('line', (line) => console.log(answer(line)));",
  'for await over readline, with a timer': `for await (const line of readline.createInterface({ input: process.stdin })) {
    await new Promise((resolve) => setTimeout(resolve, 2));
    console.log(answer(line));
  }`,
  "on('data')": `${SPLIT_LINES} const write = (text) => process.stdout.write(text);
    process.stdin.setEncoding('utf8').on('data', onData);`,
  'for await over stdin': `${SPLIT_LINES} const write = (text) => process.stdout.write(text);
    for await (const chunk of process.stdin) onData(chunk);`,
  'readSync and writeSync': `${SPLIT_LINES} const write = (text) => fs.writeSync(1, text);
    const buffer = Buffer.alloc(50);
    for (let count; (count = fs.readSync(0, buffer)) > 0; ) onData(buffer.subarray(0, count));`,
  'file streams': `${SPLIT_LINES} const out = fs.createWriteStream('', { fd: 1 }); const write = (text) => out.write(text);
    fs.createReadStream('', { fd: 0 }).on('data', onData);`,
};

/** Set TOUCHSTONE_TEST_REAL_TIME to confirm that these programs are also correct as real processes. */
const run = process.env.TOUCHSTONE_TEST_REAL_TIME ? runInRealTime : simulate;

describe('Python', () => {
  for (const [name, source] of Object.entries(PYTHON_STYLES))
    testPython(name, async () => expect(summarizeStdioRun(await run(pythonProgram(source)))).toEqual(PASSED));

  testPython('needs no flush with -u', async () => {
    const program = pythonProgram('for line in sys.stdin: print(answer(line))');
    expect(summarizeStdioRun(simulate(program, { flags: ['-u'] }))).toEqual(PASSED);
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
      /starts a thread at node.py:9; .* use asyncio.*\n.*omit --sim/,
    ],
    ['sys.stdin.read()', /waits for the end of stdin at node.py:9; .* line by line/],
    ['select.select([5], [], [], 1)', /waits for a file descriptor/],
    [
      'async def main(): input(); await asyncio.gather(asyncio.to_thread(input), asyncio.to_thread(input))\nasyncio.run(main())',
      /two executor jobs/,
    ],
  ] as const)
    testPython(`refuses ${source}`, async () => expect(() => simulate(pythonProgram(source))).toThrow(message));
});

describe('Node.js', () => {
  test.each(Object.entries(JAVASCRIPT_STYLES))('%s', async (_, source) => {
    expect(summarizeStdioRun(await run(javascriptProgram(source)))).toEqual(PASSED);
  });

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
