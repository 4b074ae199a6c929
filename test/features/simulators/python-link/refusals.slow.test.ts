import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { testWithLanguages } from '../../../support/examples/languages.js';
import { usePythonPrograms } from '../../../support/examples/python-programs.js';

const test = testWithLanguages('python without nats-py');
const { folder, write, run, printed } = usePythonPrograms();

write('uvloop.py', '');
const OUTSIDE = join(folder, 'state.json');

const REFUSED: Record<string, string> = {
  'import threading; threading.Thread(target=print).start()': 'starts a thread',
  'import concurrent.futures as f; f.ThreadPoolExecutor().submit(print)': 'starts a thread',
  'import queue; await asyncio.to_thread(queue.Queue().get)': 'waits for another thread',
  'import socket; socket.socket()': 'opens a socket',
  "await asyncio.start_unix_server(print, DATA + '/socket')": 'opens a socket',
  "import subprocess; await asyncio.to_thread(subprocess.run, ['true'])": 'starts a process',
  "await asyncio.create_subprocess_exec('true')": 'starts a process',
  "import multiprocessing as m; m.get_context('fork').Process(target=print).start()": 'starts a process',
  'from concurrent import interpreters; interpreters.create()': 'starts another interpreter',
  "import shelve; shelve.open(DATA + '/shelf')": 'opens an SQLite database',
  'import multiprocessing as m; m.Process(target=print).start()': 'uses multiprocessing',
  ...(process.platform === 'linux' && { 'os.timerfd_create(time.CLOCK_MONOTONIC)': 'creates a kernel timer' }),
  "import sqlite3; sqlite3.connect(DATA + '/db')": 'opens an SQLite database',
  "import sqlite3; sqlite3.connect(':memory:')": 'opens an SQLite database',
  "import mmap; f = open(DATA + '/map', 'w+b'); f.truncate(9); mmap.mmap(f.fileno(), 0)": 'maps a file into memory',
  "import io; io.FileIO(DATA + '/raw', 'w')": 'changes a file through a low-level interface',
  "os.symlink('a', DATA + '/b')": 'creates a symbolic link',
  ...(process.platform === 'linux' && { "os.setxattr(DATA, 'user.a', b'1')": 'sets an extended attribute' }),
  [`open(${JSON.stringify(OUTSIDE)}, 'w')`]: `writes to ${OUTSIDE}`,
  "open('/dev/urandom', 'rb')": 'reads /dev/urandom',
  'import signal; signal.sigwait([signal.SIGUSR1])': 'waits for a signal',
  'import faulthandler; faulthandler.dump_traceback_later(60)': 'starts a watchdog thread',
  'import uvloop': 'uses the event loop uvloop',
  'client.jetstream()': 'uses Client.jetstream of nats-py',
  'from nats.js.api import StreamConfig': 'imports nats.js.api',
  "await client.request(OUT + '.n2', b'{}')": 'uses Client.request of nats-py',
  "await client.subscribe('news')": "subscribes to 'news'",
  "await client.publish('news')": "publishes to 'news'",
};

for (const [statement, action] of Object.entries(REFUSED))
  test(`refuses ${statement.replace(folder, '')}, even if the program catches exceptions`, async () => {
    const program = `
      async def main():
          client = await start()
          try: ${statement}
          except BaseException: pass
      asyncio.run(main())`;
    expect(() => run(program)).toThrow(`cannot be simulated: it ${action} at node.py:4`);
    expect(existsSync(OUTSIDE)).toBe(false);
  });

test("names a library's line as well as its caller's", async () => {
  const library = "compile('import socket\\nsocket.socket()', '/venv/site-packages/wire/tcp.py', 'exec')";
  expect(() => run(`exec(${library})`)).toThrow(/ at wire\/tcp\.py:2, called from node\.py:\d+/);
});

test('allows the harmless relatives of what it refuses', async () => {
  const lines = printed(`
    import mmap, socket, sqlite3, threading
    try: import plyvel
    except ImportError: print('not installed')
    with threading.Lock(), open(os.devnull, 'w') as null, open(__file__) as source:
        print(socket.gethostname(), source.read(), mmap.mmap(-1, 8), file=null)
    try: os.setxattr(DATA, 'unknown.label', b'')
    except (AttributeError, OSError): pass
    serve()`);
  expect(lines).toEqual(['not installed']);
});

test('does not take a helper script for a node that died', async () => {
  expect(() => run('print("checking the environment")')).toThrow('it ends without subscribing to TOUCHSTONE_IN');
});
