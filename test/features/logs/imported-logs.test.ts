import { check, type Operation } from '../../../src/api/exports.js';

const line = (process: number, type: string, f: string, value: unknown) => ({ process, type, f, value }) as Operation;
const call = (process: number, f: string, value: unknown) => [
  line(process, 'invoke', f, f === 'read' || f === 'dequeue' ? null : value),
  line(process, 'ok', f, value),
];
const txn = (process: number, ...ops: unknown[]) => call(process, 'txn', ops);

const STRICT = { level: 'strict-serializable' } as const;

function explain(log: Operation[], options: { level?: 'strict-serializable' } = {}): string {
  const [{ summary, steps }] = check(log, options).checks.find(({ verdict }) => verdict === 'fail')!.violations;
  return [summary, ...steps.map(({ why }) => why)].join('\n');
}

test('a read of a set lists the acknowledged elements that it lacks', () => {
  const adds = [1, 2, 3].flatMap((element) => call(0, 'add', element));
  expect(explain([...adds, ...call(1, 'read', [2])], STRICT)).toContain("p1's read lacks elements 1, 3. The add of");
});

test('an earlier read of a lost element is a step', () => {
  const text = explain(
    [...call(0, 'add', 1), ...call(1, 'read', [1]), ...call(0, 'add', 2), ...call(2, 'read', [2])],
    STRICT,
  );
  expect(text).toContain('An earlier read returned 1.');
  expect(text).toContain('p1 reads a set that contains 1');
});

test.each([
  [10, '1, 2, 3, 4, 5, 6, 7, 8, 9, 10.'],
  [12, '1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 2 more.'],
])('a read that lacks %d elements lists at most ten', (count, list) => {
  const adds = Array.from({ length: count }, (_, i) => call(0, 'add', i + 1));
  expect(explain([...adds.flat(), ...call(1, 'read', [])], STRICT)).toContain(`p1's read lacks elements ${list}`);
});

test('a later read of a lost element is named, and a pending or failed add is not missing', () => {
  const others = [line(2, 'invoke', 'add', 2), line(3, 'invoke', 'add', 3), line(3, 'fail', 'add', 3)];
  const log = [...call(0, 'add', 1), ...others, ...call(1, 'read', []), line(2, 'ok', 'add', 2)];
  const summary = "p1's read lacks element 1. The add of 1 was acknowledged before that read began.";
  expect(explain(log, STRICT)).toContain(`${summary} No read returned 1.`);
  expect(explain([...log, ...call(4, 'read', [1, 2])], STRICT)).toContain(`${summary} Another read returned 1.`);
});

test('a cycle in the log of a set speaks of adds and elements', () => {
  const log = [line(0, 'invoke', 'add', 1), ...call(1, 'read', [1]), ...call(2, 'read', []), line(0, 'ok', 'add', 1)];
  expect(explain(log, STRICT).split('\n')).toEqual([
    "p2's read (operation 1) missed element 1, missing the write of p0's add of 1. p1's read (operation 1) had observed that transaction's write of element 1 before the read began.",
    "p1's read (operation 1) must precede p2's read (operation 1): the first completes before the second begins",
    "p2's read (operation 1) must precede p0's add of 1: the first misses element 1 before the second adds element 1",
    "p0's add of 1 must precede p1's read (operation 1): the first adds element 1, and the second sees element 1",
  ]);
});

test('a long list is cut around the element of an aborted transaction', () => {
  const elements = [1, 2, 3, 4, 5, 6, 7, 8];
  const appends = elements.flatMap((element) => [
    line(0, 'invoke', 'txn', [['append', 0, element]]),
    line(0, element === 3 ? 'fail' : 'ok', 'txn', [['append', 0, element]]),
  ]);
  const text = explain([...appends, ...txn(1, ['r', 0, elements])]);
  expect(text).toContain('appends 3 to key 0, and aborts');
  expect(text).toContain('reads key 0 as [..., 2, 3, 4, 5, ...]');
});

test('a wrong total names the concurrent transfer, but only if a later read is right', () => {
  const transfer = { from: 0, to: 1, amount: 4 };
  const logEndingWith = (balances: object) => [
    ...call(0, 'read', { 0: 10, 1: 10 }),
    line(1, 'invoke', 'transfer', transfer),
    ...call(0, 'read', { 0: 6, 1: 10 }),
    line(1, 'ok', 'transfer', transfer),
    ...call(0, 'read', balances),
  ];
  expect(explain(logEndingWith({ 0: 6, 1: 14 }))).toContain('only the debit of a concurrent transfer of 4');
  expect(explain(logEndingWith({ 0: 6, 1: 10 }))).not.toContain('Likely cause');
});

test('advice on checking less of a bank is a warning, not part of the summary', () => {
  const read = call(0, 'read', { 0: 1, 1: 0 });
  const { checks } = check([...read, ...call(1, 'transfer', { from: 0, to: 1, amount: 1 }), ...read]);
  const { violations, coverage } = checks.find(({ checker }) => checker === 'linearizability')!;
  expect(violations[0].summary).not.toContain('--');
  expect(coverage.warnings.join()).toMatch(/--checker money-conservation.*--negative-balances/);
});
