import { addSecrets, maskSecrets, resetSecrets } from '../../../src/support/secrets/redact.js';
import { haveSameException, nameCrash } from './crash-name.js';

const python = (source: string, exception: string) =>
  `code 1: Traceback (most recent call last):\n  File "/a/x.py", line 9, in <module>\n    main()\n  File "/a/x.py", line 3, in merge\n    ${source}\n${exception}`;

test.each([
  ['KeyError: * (in merge)', python('pages[key]', "KeyError: 'alice'")],
  ['assert size > 3 (in merge)', python('assert size > 3', 'AssertionError')],
  ['ValueError: lost * of * (in merge)', python('check()', 'ValueError: lost [1, 2] of n1')],
  [
    "TypeError: Cannot read properties of null (reading 'next') (in split)",
    "code 1: x\nTypeError: Cannot read properties of null (reading 'next')\n    at Object.split (file:///a/n.mjs:7:26)\n\nNode.js v24.1.0",
  ],
  [
    'panic: runtime error: index out of range * with length * (in apply)',
    'code 2: panic: runtime error: index out of range [5] with length 3\n\ngoroutine 7 [running]:\nmain.(*node).apply(0xc0, {0x1, 0x2})\n\t/a/main.go:12 +0x1d',
  ],
  [
    'java.lang.IllegalStateException: closed (in serve)',
    'code 1: Exception in thread "main" java.lang.IllegalStateException: closed\n\tat Node.serve(Node.java:8)',
  ],
  ['no entry * (in main.rs:4)', "code 101: thread 'main' panicked at src/main.rs:4:5:\nno entry 17"],
  ['assert(size > 3)', "SIGABRT: server: a.cpp:9: void split(int): Assertion `size > 3' failed."],
  [
    'what(): map::at',
    "code 134: terminate called after throwing an instance of 'std::out_of_range'\n  what():  map::at",
  ],
  ['* FATAL: log is corrupt', 'code 1: started\n2027-01-01 10:00:00 FATAL: log is corrupt'],
  ['no snapshot', 'code 1: {"level":"fatal","ts":1,"msg":"no snapshot"}'],
  [undefined, 'code 1: error: retrying\nconnected\nserving'],
  [undefined, 'SIGSEGV: error: retrying'],
  ['SIGSEGV (in split)', 'code 139: error: retrying\nKilled by SIGSEGV at a.c:9 in split'],
  ['SIGFPE (in split)', 'code 136: Killed by SIGFPE, probably in a call at split+0x1f'],
  [
    'what(): map::at (in split)',
    'code 134:   what():  map::at\nKilled by SIGABRT, probably in a call at a.cc:9 in split',
  ],
  [
    'no page * (KeyError) (in merge)',
    "code 1: /a/n.rb:3:in `block in merge': no page 7 (KeyError)\n\tfrom /a/n.rb:9:in `<main>'",
  ],
  [
    'java.lang.NullPointerException (in load)',
    'code 1: Exception in thread "main" java.lang.RuntimeException: failed\n\tat Node.serve(Node.java:8)\nCaused by: java.lang.NullPointerException\n\tat Node.load(Node.java:3)\n\t... 1 more',
  ],
  [undefined, 'code 0'],
])('names a crash %s', (name, why) => expect(nameCrash(why)).toBe(name));

test('an exception stays the same when its function is renamed', () => {
  expect(haveSameException('KeyError: * (in merge)', 'KeyError: * (in join)')).toBe(true);
  expect(haveSameException('KeyError: * (in merge)', 'IndexError: * (in merge)')).toBe(false);
  expect(haveSameException('assert(k < 0)', 'assert(kind < 0)')).toBe(true);
  expect(haveSameException('assert(k < 0)', 'assert(k != end)')).toBe(false);
});

test.each([
  ['correct horse battery9', 'refused SECRET'],
  ['correct horse battery', 'refused n1=SECRET'],
  ['correct horse battery', 'refused SECRET@db for now'],
  ['correct 7 horse battery', 'refused SECRET for now'],
  ['correct horse battery', `${'so '.repeat(11)}SECRET`],
])('a masked name has no word of the secret "%s" in "%s"', (value, message) => {
  addSecrets([{ value }]);
  const name = maskSecrets(nameCrash(`code 1: FATAL: ${message.replace('SECRET', value)}`)!);
  resetSecrets();
  expect(name).toContain('***');
  expect(name).not.toMatch(/correct|horse|battery/);
});
