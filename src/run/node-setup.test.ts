import { simulateGossip } from '../../test/support/run/gossip.js';

test('prepares every incarnation before it gets any other message', () => {
  const received: string[] = [];
  const onMessage = (node: string, type: string) => node === 'n1' && received.push(type);
  simulateGossip({ onMessage }, 'faults: [{crash: n1, at: 1ms, for: 1ms}]');
  const starts = received.flatMap((type, i) => (type === 'start' ? [received.slice(i + 1, i + 3)] : []));
  expect(starts).toEqual([
    ['peers', expect.not.stringMatching('peers')],
    ['peers', expect.not.stringMatching('peers')],
  ]);
});

test.each([
  ['error', 'n1 replied to the setup request "peers" with error 10 (no)'],
  ['nothing', 'n1 did not reply to peers within 150 s. If it needs longer, raise limits.start'],
] as const)('ends the run if a node replies to a setup request with %s', (n1Setup, reason) => {
  expect(simulateGossip({ n1Setup }).broken).toBe(reason);
});
