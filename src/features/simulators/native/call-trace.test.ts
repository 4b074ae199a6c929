import { addSecrets } from '../../../support/secrets/redact.js';
import { compareTraces } from './call-trace.js';

const traceOf = (...lines: string[]) => Buffer.from(lines.map((line) => `${line}\n`).join(''));

test('equal traces have no difference', () => {
  expect(compareTraces(traceOf('n1 read'), traceOf('n1 read'))).toBeUndefined();
});

test('a difference comes with the last lines of its machine', () => {
  const common = ['n1 a', 'n1 b', 'n1 c', 'n10 x', 'n1 d', 'n1 e', 'n2 y'];
  expect(compareTraces(traceOf(...common, 'n1 read = 1', 'n2 z'), traceOf(...common, 'n1 read = 12'))).toEqual({
    before: ['n1 b', 'n1 c', 'n1 d', 'n1 e'],
    first: 'n1 read = 1',
    second: 'n1 read = 12',
  });
});

test('one trace may end early', () => {
  expect(compareTraces(traceOf('n1 a'), traceOf('n1 a', 'n1 b'))).toEqual({ before: ['n1 a'], second: 'n1 b' });
  expect(compareTraces(traceOf('n1 a'), traceOf())).toEqual({ before: [], first: 'n1 a' });
});

test.each([
  ['AUTH s3cr3t-value..', 'AUTH ***..'],
  ['AUTH s3cr3t-va', 'AUTH ***'],
  ['AUTH s3cr3t', 'AUTH '],
  ['password=other', 'password=*****'],
])('the bytes "%s" are shown as "%s"', (bytes, shown) => {
  const lineOf = (text: string) => `n1 0.1 2 write = 40 "${text}" hash 0000abcd`;
  addSecrets([{ value: 's3cr3t-value' }]);
  expect(compareTraces(traceOf(lineOf(bytes), lineOf(bytes)), traceOf(lineOf(bytes)))).toEqual({
    before: [lineOf(shown)],
    first: lineOf(shown),
  });
});
