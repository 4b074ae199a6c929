import type { WireMessage } from '../../../history/traffic/conversation.js';
import type { MembersPlan } from '../../../runtime/members/api/members.js';
import { createStartWatch } from './start-watch.js';

/** Returns after how many seconds n1 counts as started, if it sends these requests, one each second. */
function measureStart(requests: string[], ports: string[] = []): number {
  const members = { ports, groups: { broker: { ports: ['client'], exports: {} } } };
  let seconds = 0;
  const watch = createStartWatch(
    { nodes: ['n1'], members } as unknown as MembersPlan,
    {
      listListening: () => ['broker1'],
      findNetworkUse: () => ({ hasConnected: requests.slice(0, seconds + 1).some(Boolean), hasUdpPort: false }),
    },
    () => seconds * 1e9,
    false,
  );
  for (; ; seconds++) {
    const request = requests[seconds];
    if (request) watch.observe({ from: 'n1', exchange: { protocol: 'nats', request } } as WireMessage);
    if (watch.haveAllStarted(seconds * 1e9, false)) return seconds;
  }
}

test.each([
  ['sleeps and subscribes', [...Array(12).fill(''), 'SUB jobs 1'], 13],
  ['pauses after its first requests', ['SUB _INBOX.a.* 1', '', '', '', 'PULL JOBS'], 5],
  ['polls', Array(60).fill('KV get job'), 3],
  ['connects and falls idle', ['CONNECT', 'KV get settings'], 6],
  ['never connects', [], 30],
])('waits for a worker that %s', (_, requests, seconds) => {
  expect(measureStart(requests)).toBe(seconds);
});

test('gives up on a port that is never opened', () => {
  expect(measureStart(['SUB jobs 1'], ['http'])).toBe(30);
});
