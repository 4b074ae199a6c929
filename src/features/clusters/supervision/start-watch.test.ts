import type { WireMessage } from '../../simulators/network/wire.js';
import type { MembersPlan } from '../adapter/api/members.js';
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

describe('before a state is saved', () => {
  /** Returns after how many ms n1 counts as started, if it sends these commands to Redis at these times. */
  function measureWithTrials(commands: Record<number, string>, isListening = false): number {
    const members = { ports: isListening ? ['http'] : [], groups: { redis: { ports: ['client'], exports: {} } } };
    let ms = 0;
    const host = {
      listListening: () => ['redis1', ...(isListening ? ['n1'] : [])],
      findNetworkUse: () => ({ hasConnected: true, hasUdpPort: false }),
    };
    const watch = createStartWatch(
      { nodes: ['n1'], members } as unknown as MembersPlan,
      host,
      () => ms * 1e6,
      false,
      true,
    );
    for (; ; ms += 100) {
      const request = commands[ms];
      const exchange = {
        protocol: 'redis',
        request,
        label: request,
        role: request?.startsWith('S') ? 'write' : 'read',
      };
      if (request) watch.observe({ from: 'n1', exchange } as WireMessage);
      if (watch.haveAllStarted(ms * 1e6, false)) return ms;
    }
  }

  test.each([
    ['waits for its peers first', { 0: 'BRPOP peers 1', 1400: 'BRPOP jobs 1', 2400: 'BRPOP jobs 1' }, 2400],
    ['gets an early answer from a peer', { 0: 'BRPOP peers 1', 100: 'BRPOP peers 1', 1400: 'BRPOP jobs 0' }, 1600],
    ['subscribes during such a wait', { 0: 'PSUBSCRIBE control', 100: 'BRPOP peers 1', 1200: 'SADD queues a' }, 1400],
    ['waits for jobs at once', { 0: 'BRPOP jobs 5' }, 200],
  ])('waits for a worker that %s', (_, commands, ms) => {
    expect(measureWithTrials(commands)).toBe(ms);
  });

  test('waits for a server only while it makes new kinds of write', () => {
    expect(measureWithTrials({ 0: 'SET a', 100: 'SET b', 200: 'SET b' }, true)).toBe(300);
    expect(measureWithTrials({ 0: 'GET a' }, true)).toBe(0);
  });
});

test('gives up on a port that is never opened', () => {
  expect(measureStart(['SUB jobs 1'], ['http'])).toBe(30);
});
