import { createViolationDetector } from './conflicts.js';

type Report = [kind: string, life: number, body: Record<string, unknown>];

const monotonic = (life: number, value: unknown, more = {}): Report => [
  'monotonic',
  life,
  { key: 'k', value, ...more },
];
const agree = (key: string, value: unknown): Report => ['agree', 1, { key, value }];

test.each<[string, Report[], boolean]>([
  ['two values of a key', [agree('a', 1), agree('a', 2)], true],
  ['the values of two keys', [agree('a', 1), agree('b', 2)], false],
  ['a value that a restart lowers', [monotonic(1, 2), monotonic(2, 1)], true],
  ['a volatile one', [monotonic(1, 2, { volatile: true }), monotonic(2, 1, { volatile: true })], false],
  ['values that cannot be compared', [monotonic(1, 2), monotonic(1, 'one')], false],
  ['a false assertion', [['assert', 1, { name: 'a', ok: false }]], true],
])('%s', (_, reports, isViolation) => {
  const violates = createViolationDetector();
  const results = reports.map(([kind, life, body], row) => violates(kind, { row, node: 'n1', life, body }));
  expect(results.includes(true)).toBe(isViolation);
});
