import type { Verdict } from './verdict.js';
import { rulesInReportOrder } from './violation-order.js';

test('lists likely root causes first and timeouts last', () => {
  const found = ['progress/silent', 'recency/latest', 'consensus/promise', 'protocol/reply', 'durability/unsafe'];
  const checks = found.map((name) => {
    const [checker, rule] = name.split('/');
    return { checker, violations: [{ rule, events: [] }] } as unknown as Verdict;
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
    return { checker, violations: [{ rule, events: [] }] } as unknown as Verdict;
  });
  expect(rulesInReportOrder(checks)).toEqual([0, 3, 1, 2, 4].map((index) => found[index]));
});

test.each([
  ['malformed', true],
  ['misprint', false],
])('lists an overdraft before protocol/%s that cannot have caused it', (rule, isConsequence) => {
  const checks = [
    { checker: 'protocol', violations: [{ rule, isConsequence, events: [] }] },
    { checker: 'money-conservation', violations: [{ rule: 'overdraft', events: [] }] },
  ] as unknown as Verdict[];
  expect(rulesInReportOrder(checks)).toEqual(['money-conservation/overdraft', `protocol/${rule}`]);
});

test.each([
  [
    [3, 40],
    ['mutual-exclusion/overlap', 'money-conservation/balance'],
  ],
  [
    [3, 90],
    ['money-conservation/balance', 'mutual-exclusion/overlap'],
  ],
  [[], ['money-conservation/balance', 'mutual-exclusion/overlap']],
])('leads with the violation that happened first (events %j)', (events, expected) => {
  const checks = [
    { checker: 'money-conservation', violations: [{ rule: 'balance', events: [1, 90] }] },
    { checker: 'mutual-exclusion', violations: [{ rule: 'overlap', events }] },
    { checker: 'progress', violations: [{ rule: 'unanswered', events: [2] }] },
  ] as unknown as Verdict[];
  expect(rulesInReportOrder(checks)).toEqual([...expected, 'progress/unanswered']);
});

test.each([
  ['mutual-exclusion', [50, 90], 'mutual-exclusion'],
  ['money-conservation', [50, 90], 'read-your-writes'],
  ['money-conservation', [30, 90], 'money-conservation'],
])('a stale read at event 40, beside %s at %j, lets %s lead', (checker, events, expected) => {
  const checks = [
    { checker, violations: [{ rule: 'rule', events }] },
    { checker: 'read-your-writes', violations: [{ rule: 'rule', events: [3, 40] }] },
  ] as unknown as Verdict[];
  expect(rulesInReportOrder(checks)[0]).toBe(`${expected}/rule`);
});

test.each(['read-your-writes', 'monotonic-reads'])(
  'a wrong total leads %s, whenever and wherever that is listed',
  (checker) => {
    for (const events of [
      [3, 40],
      [60, 70],
      [95, 99],
    ]) {
      const checks = [
        { checker, violations: [{ rule: 'rule', events }] },
        { checker: 'money-conservation', violations: [{ rule: 'read-total', events: [50, 90] }] },
      ] as unknown as Verdict[];
      for (const listed of [checks, checks.toReversed()])
        expect(rulesInReportOrder(listed)[0]).toBe('money-conservation/read-total');
    }
  },
);
