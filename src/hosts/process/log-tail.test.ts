import { nameCrash } from '../../../checkers/more/protocol/crash-name.js';
import { createLogWindow, LOG_WINDOW_BYTES, quoteLogTail } from './log-tail.js';

test.each([
  [
    'RangeError: too small (in split)',
    'RangeError: too small\n    at split (/a/n.mjs:9:2)\n',
    '    at next (/a/node_modules/b/c.js:1:2)\n',
    'RangeError: too small at n.mjs:9\n',
  ],
  [
    'KeyError: * (in merge)',
    'Traceback (most recent call last):\n',
    '  File "/a/x.py", line 9, in main\n    main()\n',
    '  File "/a/x.py", line 3, in merge\n    pages[key]\nKeyError: 7\n',
  ],
  [
    'fatal error: concurrent map writes',
    'fatal error: concurrent map writes\n',
    '\ngoroutine 7 [select]:\nmain.wait()\n\t/a/main.go:12 +0x1d\n',
    '',
  ],
  [
    'java.lang.IllegalStateException: closed (in serve)',
    'Exception in thread "main" java.lang.IllegalStateException: closed\n\tat Node.serve(Node.java:8)\n',
    '\tat Node.main(Node.java:2)\n',
    '',
  ],
])('the crash %s keeps its name with any number of frames', (name, start, frame, end) => {
  for (let frames = 1; frames < 200; frames++) {
    const tail = quoteLogTail(`${'serving\n'.repeat(300)}${start}${frame.repeat(frames)}${end}`);
    expect(nameCrash(`code 1: ${tail}`)).toBe(name);
    expect(tail.length).toBeLessThan(4096);
  }
});

test('leaves out a trace that the program has survived', () => {
  expect(quoteLogTail(`Error: retry\n    at send (/a/n.mjs:9:2)\n${'serving\n'.repeat(300)}`)).toMatch(
    /^\.{3}\nserving/,
  );
});

test('a window keeps the end of a stream in bounded memory', () => {
  const window = createLogWindow();
  const lines = Array.from({ length: 1000 }, (_, i) => `${i} `.repeat(300));
  for (const line of lines) window.append(Buffer.from(line));
  expect(window.text().endsWith(lines.join('').slice(-LOG_WINDOW_BYTES))).toBe(true);
  expect(window.text().length).toBeLessThanOrEqual(2 * LOG_WINDOW_BYTES);
});
