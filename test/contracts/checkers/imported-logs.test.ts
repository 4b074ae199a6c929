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
