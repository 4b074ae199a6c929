import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { PYTHON, testWithLanguages } from '../../../support/examples/languages.js';
import { usePythonPrograms } from '../../../support/examples/python-programs.js';

const test = testWithLanguages('python without nats-py');
const { folder, write, run, printed, eventsOf } = usePythonPrograms();

describe('event loop', () => {
  test('runs timers with equal delays in the order in which they were set', async () => {
    const lines = printed(`
      async def main():
          loop, fired = asyncio.get_running_loop(), []
          timers = [loop.call_later(0.5, fired.append, n) for n in range(9)]
          timers[4].cancel()
          await asyncio.sleep(0.5)
          print(*fired)
      serve(main)`);
    expect(lines).toEqual(['0 1 2 3 5 6 7 8']);
  });

  test('supports timeouts, executors, polling and signal handlers', async () => {
    const lines = printed(`
      import signal, threading
      async def main():
          loop, begin = asyncio.get_running_loop(), time.monotonic()
          try:
              await asyncio.wait_for(asyncio.sleep(float('inf')), 0.25)
          except asyncio.TimeoutError:
              print('timed out after %.3f' % (loop.time() - begin))
          print(await asyncio.to_thread(pow, 2, 5), await asyncio.gather(loop.run_in_executor(None, int, 'x'), return_exceptions=True))
          while loop.time() < begin + 0.3:
              await asyncio.sleep(0)
          while time.monotonic() < begin + 0.35:
              pass
          print(threading.Event().wait(0.05), '%.2f' % (time.monotonic() - begin))
          loop.add_signal_handler(signal.SIGTERM, print, 'terminated')
          os.kill(os.getpid(), signal.SIGTERM)
      serve(main)`);
    expect(lines).toEqual([
      'timed out after 0.250',
      `32 [ValueError("invalid literal for int() with base 10: 'x'")]`,
      'False 0.40',
      'terminated',
    ]);
  });

  test('hashes tasks and futures by a counter, so that sets of them have a reproducible order', async () => {
    const lines = printed(`
      async def main():
          task, future = asyncio.create_task(asyncio.sleep(0)), asyncio.get_running_loop().create_future()
          print(hash(task) == hash(task) < 100, hash(future) == hash(future) < 100, hash(task) != hash(future))
          print(isinstance(task, asyncio.Task), isinstance(future, asyncio.Future))
      serve(main)`);
    expect(lines).toEqual(['True True True', 'True True']);
  });

  test('is virtual however it is created', async () => {
    const lines = printed(`
      for make in asyncio.new_event_loop, asyncio.SelectorEventLoop:
          loop = make()
          loop.run_until_complete(asyncio.sleep(0.5))
          loop.close()
      async def last():
          async with asyncio.timeout(1), asyncio.TaskGroup() as group:
              group.create_task(asyncio.sleep(0.5))
      asyncio.run(last())
      loop = asyncio.new_event_loop()
      asyncio.set_event_loop(loop)
      loop.create_task(start())
      asyncio.get_event_loop().call_soon(print, '%.1f' % elapsed())
      loop.run_forever()`);
    expect(lines).toEqual(['1.5']);
  });
});

describe('clocks and randomness', () => {
  test('shows virtual time on every clock, and stamps output with it', async () => {
    const { output } = run(`
      import datetime, logging, pickle
      from time import time as now
      class Timer: clock = time.perf_counter
      begin = Timer().clock() - elapsed()
      time.sleep(2.5001 - elapsed())
      moment = datetime.datetime.now(datetime.timezone.utc)
      assert type(moment) is datetime.datetime and pickle.loads(pickle.dumps(moment)) == moment
      print(moment.isoformat()[:21], datetime.date.today(), int(now()), '%.1f' % (Timer().clock() - begin), time.strftime('%X'))
      logging.basicConfig(format='%(asctime)s %(relativeCreated)d %(message)s', datefmt='%F %T')
      logging.warning('logged')
      serve()`);
    expect(output![0]!.text).toMatch(
      /^\[t=2\.500\d+\] 2024-01-01T00:00:02.5 2024-01-01 1704067202 2.5 00:00:02\n\[t=2\.500\d+\] 2024-01-01 00:00:02 2\d\d\d logged\n$/,
    );
  });

  test('derives every random value from the seed and the incarnation', async () => {
    const program = `
      import random, secrets, tempfile, uuid
      for value in (random.random(), random.Random().random(), random.SystemRandom().random(), os.urandom(8), os.getpid(),
                    secrets.token_hex(8), uuid.uuid4(), uuid.uuid1(), os.path.basename(tempfile.mkdtemp(dir=DATA))):
          print(value)
      serve()`;
    const faults = '[{at: 1s, for: 1ms, crash: n1}]';
    const first = printed(program, { faults });
    expect(new Set([...first, ...printed(program, { faults, seed: 2 })]).size).toBe(36);
    discardPooledProcesses();
    expect(printed(program, { faults })).toEqual(first);
  });
});

describe('Python 3.15', () => {
  test('derives the new kinds of UUID from the seed and the virtual clock', async () => {
    const program = `
        import uuid
        print(uuid.uuid7().time, uuid.uuid6(), uuid.uuid7(), uuid.uuid8(), sep='\\n')
        serve()`;
    const first = printed(program);
    expect(first[0]).toBe('1704067200000');
    expect(new Set([...first, ...printed(program, { seed: 2 })]).size).toBe(7);
    expect(printed(program)).toEqual(first);
  });

  for (const mode of ['normal', 'all'])
    test(`gives a lazy import the virtual functions, in the mode ${mode}`, async () => {
      const program = `
        lazy from time import gmtime
        lazy from io import open as open_file
        with open_file(__file__) as file: print(gmtime().tm_year, sys.get_lazy_imports())
        serve()`;
      const command = [PYTHON, '-X', `lazy_imports=${mode}`, join(folder, 'node.py')];
      expect(printed(program, { command })).toEqual([`2024 ${mode}`]);
    });
});

describe('the end of a program', () => {
  test("shows an exception with the user's frames only", async () => {
    const lines = printed(`
      try:
          os.rename(DATA + '/missing', DATA + '/state')
      except OSError as error:
          raise KeyError('state') from error`);
    expect(lines.filter((line) => line.startsWith('  File'))).toEqual([
      '  File "node.py", line 3, in <module>',
      '  File "node.py", line 5, in <module>',
    ]);
    expect(lines.at(-1)).toBe("KeyError: 'state' at node.py:5");
  });

  test('reports a syntax error', async () => {
    expect(printed('def broken(:').at(-1)).toMatch(/^SyntaxError: .*\(node\.py, line 2\)$/);
  });

  for (const [statement, code, lines] of [
    ['sys.exit(3)', 3, ['at exit', 'SystemExit: 3 at node.py:3']],
    ['os._exit(4)', 4, ['os._exit(4) at node.py:3']],
    ['os.kill(os.getpid(), 9)', 137, [expect.stringContaining('killed by signal 9')]],
  ] as const)
    test(`reports ${statement} as exit code ${code}`, async () => {
      const program = `import atexit; atexit.register(print, 'at exit')\n${statement}`;
      expect(printed(program)).toEqual(lines);
      expect(eventsOf(program)).toContain(`"why":"code ${code}: `);
    });

  test('shows the stack and the last output of a program that hangs', async () => {
    // The limit also applies to the steps before the hang, so it must leave room for a slow machine.
    process.env.TOUCHSTONE_STEP_LIMIT = '2';
    try {
      discardPooledProcesses();
      const { hung, broken } = run(`
        import threading
        def wait_forever(lock):
            print('waiting')
            lock.acquire(); lock.acquire()
        wait_forever(threading.Lock())`);
      expect(hung).toBe(true);
      expect(broken).toMatch(/waiting.*node\.py", line 6, in <module>.*node\.py", line 5, in wait_forever/s);
      expect(broken).not.toContain('touchstone_link');
    } finally {
      delete process.env.TOUCHSTONE_STEP_LIMIT;
      discardPooledProcesses();
    }
  });
});

describe('commands', () => {
  test("runs a package through a shell wrapper, after the user's own sitecustomize", async () => {
    write('site/sitecustomize.py', 'print("customized")');
    write('bank/names.py', 'NAME = "bank"');
    write(
      'bank/__main__.py',
      'import sys, kit\nfrom .names import NAME\nprint(NAME, __name__, sys.argv[1:])\nkit.serve()',
    );
    const script = 'cd "$1" && PYTHONPATH="$PYTHONPATH:site" "$2" -u -m bank -v x';
    expect(printed('', { command: ['sh', '-c', script, 'sh', folder, PYTHON] })).toEqual([
      'customized',
      "bank __main__ ['-v', 'x']",
    ]);
  });

  test("hides the link's folder from the program's imports", async () => {
    const [searchPath] = printed('print(__name__, os.path.basename(__file__), sys.path); serve()');
    expect(searchPath).toMatch(/^__main__ node\.py /);
    expect(searchPath).not.toContain(join(PACKAGE_ROOT, 'links'));
  });

  test('refuses a launcher that is written in Python', async () => {
    const command = [PYTHON, write('bin/poetry', 'print("never runs")'), 'run', 'python3', 'node.py'];
    expect(() => run('', { command })).toThrow('it is started through poetry');
  });
});
