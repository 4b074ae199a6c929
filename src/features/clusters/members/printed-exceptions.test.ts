import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { findPrintedException } from './printed-exceptions.js';

const python = (error: string) => `> Exception in thread Thread-3 (listen):
Traceback (most recent call last):
  File "/usr/lib/python3.11/threading.py", line 982, in run
    self._target(*self._args, **self._kwargs)
  File "/home/a/peer.py", line 54, in listen
Sending REQUEST to 2
    self.receive(line)
  File "/home/a/peer.py", line 83, in receive
    json.loads(line)
  File "/usr/lib/python3.11/json/decoder.py", line 355, in raw_decode
    raise JSONDecodeError("Expecting value", s, err.value) from None
${error}
`;

const JAVA = `Exception in thread "Thread-1" java.lang.NumberFormatException: For input string: "x"
\tat java.base/java.lang.Integer.parseInt(Integer.java:668)
\tat Peer.lambda$listen$0(Peer.java:41)
\tat java.base/java.lang.Thread.run(Thread.java:840)`;

const GO = `2024/01/01 00:00:00 http: panic serving 10.0.0.1:4000: assignment to entry in nil map
goroutine 7 [running]:
net/http.(*conn).serve.func1()
\t/usr/local/go/src/net/http/server.go:1898 +0xbe
panic({0x6392a0?, 0x6e4e10?})
\t/usr/local/go/src/runtime/panic.go:770 +0x132
main.handle({0x6e7a28, 0xc000122000})
\t/home/a/main.go:12 +0x2c`;

const NODE = `\x1b[31mTypeError: Cannot read properties of undefined (reading 'id')\x1b[0m
    at JSON.parse (<anonymous>)
    at Socket.<anonymous> (file:///home/a/peer.mjs:17:21)
    at Socket.emit (node:events:519:28)`;

test.each([
  [
    'Python',
    python('json.decoder.JSONDecodeError: Expecting value'),
    'peer.py:83 json.decoder.JSONDecodeError: Expecting value',
  ],
  ['Python on a terminal', python('AssertionError').replaceAll('\n', '\r\n'), 'peer.py:83 AssertionError'],
  ['Python in the simulator', python("KeyError: '2'").replace(/^/gm, '[t=0.561107] '), "peer.py:83 KeyError: '2'"],
  [
    'a bug after a lost connection',
    python('BrokenPipeError: [Errno 32]') + python('KeyError: 1'),
    'peer.py:83 KeyError: 1',
  ],
  ['only a lost connection', python('ConnectionResetError'), 'peer.py:83 ConnectionResetError'],
  ['Java', JAVA, 'Peer.java:41 java.lang.NumberFormatException: For input string: "x"'],
  ['Go', GO, 'main.go:12 panic serving 10.0.0.1:4000: assignment to entry in nil map'],
  ['Node.js', NODE, "peer.mjs:17 TypeError: Cannot read properties of undefined (reading 'id')"],
  [
    'Rust',
    "thread '<unnamed>' panicked at src/main.rs:4:37:\nindex out of bounds\nnote: run with",
    'main.rs:4 index out of bounds',
  ],
  ['older Rust', "thread 'main' panicked at 'no leader', src/raft.rs:9:5\nnote: run with", 'raft.rs:9 no leader'],
  [
    'errors without a trace',
    'Error: insufficient funds\npanic: not really\nTraceback (most recent call last):',
    undefined,
  ],
  ['an ordinary error before a trace', `Error: insufficient funds\n${NODE}`, expect.stringContaining('TypeError')],
])('finds the exception in the output of %s', (_, log, expected) => {
  const found = findPrintedException('n1', log);
  expect(found && `${found.location} ${found.message}`).toEqual(expected);
});

test('places an exception in the frame of the application that only its wrapper has', () => {
  const log = readFileSync(join(PACKAGE_ROOT, 'src/support/text/testdata/exception-chains/python-cause.txt'), 'utf8');
  expect(findPrintedException('n1', log)?.location).toBe('app.py:6');
});
