import { type MemberReport, memberHistoryOf } from '../../../../test/support/checkers/member-histories.js';
import { runChecker } from '../../../verdict/run-checker.js';
import { lamportClock } from '../checker.js';

const NODES = ['n1', 'n2', 'n3'];

/** Three members exchange messages within 50 ms. A receipt shows the clock before the message, and n1 has ticks that it does not print. */
function checkClocks(merge: (own: number, received: number) => number): string {
  const clocks = [0, 0, 0];
  const reports: MemberReport[] = [];
  for (let round = 0; round < 12; round++) {
    clocks[0] += 3;
    const sent = NODES.map((_, from) => ({ from, to: (from + 1 + (round % 2)) % 3, clock: ++clocks[from] }));
    for (const { from, to, clock } of sent)
      reports.push([100 + 4 * round, NODES[from], 'send', { to: NODES[to], type: 'ping', clock }, 5]);
    for (const { from, to, clock } of sent) {
      reports.push([102 + 4 * round, NODES[to], 'recv', { from: NODES[from], type: 'ping', clock: clocks[to] }, 5]);
      clocks[to] = merge(clocks[to], clock);
    }
  }
  const { verdict, why } = runChecker(lamportClock, memberHistoryOf(reports, {}, { nodes: NODES, host: 'sim' }));
  return `${verdict} ${why ?? ''}`.trim();
}

test("one member's unprinted ticks do not excuse the plain counters of the others", () => {
  expect(checkClocks((own, received) => Math.max(own, received) + 1)).toBe('pass');
  expect(checkClocks((own) => own + 1)).toMatch(/^unknown no clock is seen to jump/);
});
