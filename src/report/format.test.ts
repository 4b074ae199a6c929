import { sampleHistory } from '../../test/support/report/sample-history.js';
import { joinWithAnd, truncateText } from '../support/text/format-text.js';
import { labelEvent } from './explanation/event-label.js';
import { formatCounter, formatElapsed, formatFields, formatTimestamp, splitIdentifier } from './format.js';

test('formats durations and timestamps', () => {
  expect(
    [0, 850, 12_345, 12_345_678, 999_900_000, 4_214_000_000, 59_000_000_000, 200_000_000_000].map(formatElapsed),
  ).toEqual(['0 ns', '850 ns', '12.3 µs', '12.3 ms', '1000 ms', '4.21 s', '59 s', '3 min 20 s']);
  expect(formatTimestamp(31_204_500)).toBe('31.204 ms');
});

test('splits identifiers and joins lists', () => {
  expect(['criticalSections', 'blocks-appended', 'ok'].map(splitIdentifier)).toEqual([
    'critical sections',
    'blocks appended',
    'ok',
  ]);
  expect([[], ['a'], ['a', 'b'], ['a', 'b', 'c']].map(joinWithAnd)).toEqual(['', 'a', 'a and b', 'a, b and c']);
});

test('formats coverage counters in the singular and plural', () => {
  expect([
    formatCounter(1, 'criticalSections'),
    formatCounter(1, 'replies'),
    formatCounter(1, 'applied'),
    formatCounter(1204, 'blocks'),
  ]).toEqual(['1 critical section', '1 reply', '1 applied', '1,204 blocks']);
});

test('truncates and escapes event data', () => {
  expect(formatFields({ to: 'n2', amount: 4, note: 'a b', list: [1, { x: null }] }, 80)).toBe(
    'to=n2 amount=4 note="a b" list=[1,{"x":null}]',
  );
  expect(formatFields({ x: 'y'.repeat(100) }, 10)).toBe(`x=${'y'.repeat(7)}…`);
  expect(formatFields({ '\u001b[2J': '\u202e' }, 80)).toBe('\\x1b[2J="\\u202e"');
  expect(formatFields({ hash: '86862e08c8b3cb43c433ed3f9d21d1c5' }, 80)).toBe('hash=86862e08…');
  expect(truncateText('abcdef', 6)).toBe('abcdef');
});

test('masks the secret fields of an event, but not a fencing token', () => {
  const fields = { token: 'a7f3', user: { password: 'pw' }, lock: { token: 1234567 } };
  const body = JSON.stringify({ do: 'order', ...fields });
  const history = sampleHistory([{ v: 'client', k: 'invoke', node: 'c1', life: 1, op: 1, body }]);
  expect(labelEvent(history, 0)).toBe('invokes order token ***, user {password:***}, lock {token:1234567}');
  expect(formatFields(fields, 80)).toBe('token="***" user={"password":"***"} lock={"token":1234567}');
});
