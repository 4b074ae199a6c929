import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { createFindings } from '../../base/findings.js';
import { messageContractOf } from '../../evidence/events/message-contract.js';
import { findBodyProblem } from './body-schema.js';
import { summarizeExit, truncateNodeText } from './exit-summary.js';

function problemOf(body: object, schema: object): string | undefined {
  const history = historyFromEvents({}, [{ v: 'node', k: 'noted', node: 'n1', body: JSON.stringify(body) }]);
  return findBodyProblem(createFindings(history), 0, 'noted', schema);
}

const { events, messages } = messageContractOf(minimalHeader().spec);

test.each([
  ['recv', 'delivery', 1],
  ['synced', 'sync', 1],
  ['timer', 'timer', 1],
])('requires the common event "%s" to have an integer "%s" of at least %i', (kind, field, min) => {
  const problems = [{ [field]: min }, { [field]: min - 1 }, {}].map((body) => problemOf(body, events.get(kind)!));
  expect(problems).toEqual([
    undefined,
    `${field} must be >= ${min}`,
    `the body must have required property '${field}'`,
  ]);
});

test('allows a negative time in a "now" event, because a clock may be set back', () => {
  const problems = [{ ns: -1 }, {}].map((body) => problemOf(body, events.get('now')!));
  expect(problems).toEqual([undefined, "the body must have required property 'ns'"]);
});

test('requires an error message to have an integer code', () => {
  const problems = [{ code: 11 }, { code: '11' }, { code: 11, text: 5 }, {}].map((body) =>
    problemOf(body, messages.get('error')!.body),
  );
  expect(problems).toEqual([
    undefined,
    'code must be integer',
    'text must be string',
    "the body must have required property 'code'",
  ]);
});

test.each([{ additionalProperties: false }, { propertyNames: { enum: ['n'] } }, { maxProperties: 1 }])(
  'does not apply a schema with %j to the envelope fields',
  (closing) => {
    const schema = { type: 'object', properties: { n: {} }, ...closing };
    const body = { type: 'x', kind: 'x', msg_id: 1, in_reply_to: 1, n: 1 };
    expect([problemOf(body, schema), problemOf({ ...body, more: 1 }, schema)]).toEqual([undefined, expect.any(String)]);
  },
);

test.each<[object, string, string]>([
  [{ required: ['n'] }, '{"m":1}', "the body must have required property 'n'"],
  [{ required: ['n'] }, '', "the body must have required property 'n'"],
  [{ properties: { n: { minimum: 1 } } }, '{"n":1,"n":0}', 'n must be >= 1'],
  [{ properties: { n: { multipleOf: 1, maximum: 1 } } }, '{"n":2}', 'n must be <= 1'],
  [{ additionalProperties: false, properties: { n: {} } }, '{"m":1}', 'the body must NOT have additional properties'],
  [{}, '{"n":[0.5]}', 'the number at n.0 is not an integer below 2^53'],
])('with the schema %j, still rejects %s after many valid bodies', (schema, wrong, problem) => {
  const bodies = [...Array.from({ length: 1000 }, () => '{"n":1,"kind":"noted"}'), wrong];
  const lines = bodies.map((body) => ({ v: 'node' as const, k: 'noted', node: 'n1', ...(body !== '' && { body }) }));
  const findings = createFindings(historyFromEvents({}, lines));
  const problems = bodies.map((_, row) => findBodyProblem(findings, row, 'noted', schema));
  expect([problems.findIndex((one) => one !== undefined), problems.at(-1)]).toEqual([1000, problem]);
});

test('rejects an unsafe integer at any depth', () => {
  expect(problemOf({ a: null, b: [{ c: 2 ** 53 - 1 }, { c: 2 ** 53 }] }, {})).toBe(
    'the number at b.1.c is not an integer below 2^53',
  );
});

test('summarizes an exit without repeating its exception', () => {
  expect(summarizeExit('code 1: Error: x\n    at f (./a.js:4:1)\nError: x at a.js:4')).toBe(
    'code 1: Error: x at a.js:4',
  );
});

test('summarizes the exit of a Go or Rust program by its panic', () => {
  expect(summarizeExit('code 2: started\npanic: boom\n\nlog.Panicf()\n\tlog.go:3')).toBe('code 2: panic: boom');
  expect(summarizeExit("code 101: thread 'main' panicked at a.rs:5:9:\nboom\n  at panicking.rs:1:5")).toBe(
    'code 101: panicked at a.rs:5:9: boom',
  );
});

test('summarizes an exit by its last error line, or else its last line, truncated to 200 characters', () => {
  expect(['code 1', 'code 1\none\ntwo\n', 'code 1\nError: one\n  Fatal: two\nthree'].map(summarizeExit)).toEqual([
    'code 1',
    'code 1 ... two',
    'code 1 ... Fatal: two',
  ]);
  expect([200, 201].map((length) => truncateNodeText('x'.repeat(length)))).toEqual([
    'x'.repeat(200),
    `${'x'.repeat(197)}...`,
  ]);
});
