import type { Verdict } from './verdict.js';
import { rulesInReportOrder } from './violation-order.js';

test('lists likely root causes first and timeouts last', () => {
  const found = ['progress/silent', 'recency/latest', 'consensus/promise', 'protocol/reply', 'durability/unsafe'];
  const checks = found.map((name) => {
    const [checker, rule] = name.split('/');
    return { checker, violations: [{ rule }] } as unknown as Verdict;
  });
  expect(rulesInReportOrder(checks)).toEqual([4, 3, 2, 1, 0].map((index) => found[index]));
});

test('lists a faulty migration before its consequences, and after a faulty log', () => {
  const found = [
    'consensus/agreement',
    'atomic-commit/phases',
    'lock-safety/left',
    'resharding/atomic',
    'resharding/left',
  ];
  const checks = found.map((name) => {
    const [checker, rule] = name.split('/');
    return { checker, violations: [{ rule }] } as unknown as Verdict;
  });
  expect(rulesInReportOrder(checks)).toEqual([0, 3, 1, 2, 4].map((index) => found[index]));
});

test.each([
  ['malformed', true],
  ['misprint', false],
])('lists an overdraft before protocol/%s that cannot have caused it', (rule, isConsequence) => {
  const checks = [
    { checker: 'protocol', violations: [{ rule, isConsequence }] },
    { checker: 'money-conservation', violations: [{ rule: 'overdraft' }] },
  ] as unknown as Verdict[];
  expect(rulesInReportOrder(checks)).toEqual(['money-conservation/overdraft', `protocol/${rule}`]);
});
