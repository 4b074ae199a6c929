import { createTraceFormatter } from './trace.js';

const send = { v: 'relay', k: 'send', node: 'n1', life: 1, seq: 1, to: 'n2' } as const;

test("a node's text is escaped, whether or not it is JSON", () => {
  const format = createTraceFormatter([]);
  const body = Buffer.from(JSON.stringify({ note: '\x1b[2J', clock: 3 }));
  expect(format({ ...send, type: 'A\x07', body }, 1e6, 'on')).toBe(
    '     1.000 ms  n1  → n2  A\\x07 clock=3 note="\\u001b[2J"',
  );
  expect(format({ v: 'node', k: 'note', node: 'n1', body: '\x1b[2J' }, 0, 'on')).toMatch(/note \\x1b\[2J$/);
});

test('the delivery of a heartbeat is omitted even if tracing began after it was sent', () => {
  const format = createTraceFormatter(['HEARTBEAT']);
  const drop = { v: 'relay', k: 'drop', node: 'n2', from: 'n1', fromLife: 1, fromSeq: 1 } as const;
  expect(format({ ...send, type: 'HEARTBEAT' }, 0, 'off')).toBeUndefined();
  expect(format(drop, 0, 'on')).toBeUndefined();
  expect(format(drop, 0, 'all')).toMatch(/n2 {2}← n1 {2}HEARTBEAT {2}LOST$/);
});
