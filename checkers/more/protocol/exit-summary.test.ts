import { describeExitCause } from './exit-summary.js';

const NODE_FRAME = '\n    at emitErrorNT (node:internal/streams/destroy:169:8)';
const JAVA_FRAME = '\n\tat shop.ErrorHandler.run(ErrorHandler.java:8)';
const TRACEBACK = 'Traceback (most recent call last):\n  File "errors.py", line 3, in get\n    raise error\n';
const GO_FRAME = '\nmain.(*shop).onError(0xc0)\n\t/a/errors.go:12 +0x1d';

test.each([
  [
    'Error: read ECONNRESET',
    `Error: read ECONNRESET${NODE_FRAME}\nEmitted 'error' event on Client instance at:${NODE_FRAME}`,
  ],
  [
    'error: no such table',
    `Error: old\n  throw e;\n  ^\n\nerror: no such table${NODE_FRAME} {\n  severity: 'ERROR'\n}\n\nNode.js v20.1.0`,
  ],
  ['AssertionError: not equal: 1 !== 2', `AssertionError: not equal:\n\n1 !== 2\n${NODE_FRAME}`],
  ['Error: x', `Error: x${NODE_FRAME}\nnpm error code 1`],
  ['Error: x at a.js:4', `Error: x${NODE_FRAME}\nError: x at a.js:4`],
  ['shop.DoesNotExist: no order', `${TRACEBACK}KeyError: 1\n\n${TRACEBACK}shop.DoesNotExist: no order`],
  ['java.io.IOException: closed', `Exception in thread "main" java.io.IOException: closed${JAVA_FRAME}`],
  [
    'java.io.EOFException',
    `shop.StoreException: failed${JAVA_FRAME}\nCaused by: java.io.EOFException${JAVA_FRAME}\n\t... 1 more`,
  ],
  ['panic: closed', `started\npanic: closed\n\ngoroutine 1 [running]:${GO_FRAME}`],
  ['FATAL no database', `started\nFATAL no database${GO_FRAME}`],
  ['FATAL no disk', `started\nError: handled${NODE_FRAME}\nFATAL no disk`],
])('describes a crash as %s', (message, output) => {
  expect(describeExitCause(`code 1: ${output}`)).toBe(`code 1: ${message}`);
});
