import { checkAssignmentOutput } from '../../../../../test/campaigns/outputs.js';

const INPUT = `1,"(5, 6, 4)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"
,PrintStatus(1),
,PrintView,
,PrintBalance(5),
`;

describe.each([
  [
    'two leaders of one ballot',
    'PrintView\n  ballot=(1, n1) leader=n1: no entries\n  ballot=(1, n1) leader=n2: no entries',
  ],
  ['a successful transfer that no node knows', 'PrintStatus(1)\nn1 : X, n2 : X, n3 : X'],
])('an output whose diagnostics show %s', (_, diagnostics) => {
  test.each([
    ['n1 : 6, n2 : 6, n3 : 6', 'pass'],
    ['n1 : 6, n2 : 2, n3 : 6', 'fail'],
    ['n1 : 10, n2 : 10, n3 : 10', 'fail'],
  ])('is decided by its balances %s', (balances, verdict) => {
    const output = `✓ 5→6: 4\n${diagnostics}\nPrintBalance(5)\n${balances}\n`;
    expect(checkAssignmentOutput('paxos-bank', INPUT, output).verdict).toBe(verdict);
  });
});
