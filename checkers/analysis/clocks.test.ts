import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { createBroadcastTracker, createClockFilter } from './clocks.js';

const send = (type: string, to = 'n2', node = 'n1'): HandWrittenEvent => ({ v: 'relay', k: 'send', node, to, type });
const event = (k: string): HandWrittenEvent => ({ v: 'node', k, node: 'n1' });
const NODES = ['n1', 'n2', 'n3', 'n4'];

test('a clock is due where the schema names it, and with events that tick whatever their schema says', () => {
  const [clocked, bare] = [{ properties: { clock: {} } }, { properties: { other: {} } }];
  const message = (body: object) => ({ says: '', from: 'node', to: 'node', body }) as const;
  const spec = {
    ...minimalHeader().spec,
    messages: { CLOCKED: message(clocked), BARE: message(bare) },
    events: { clocked: { says: '', fields: clocked }, bare: { says: '', fields: bare } },
  };
  const lines = [
    ...['CLOCKED', 'BARE', 'STRANGE'].map((type) => send(type)),
    ...['clocked', 'bare', 'strange', 'tick'].map(event),
  ];
  const isStamped = createClockFilter(historyFromEvents({ spec, nodes: NODES }, lines), 'clock', ['tick']);
  expect(lines.map((_, row) => isStamped(row))).toEqual([true, false, false, true, false, false, true]);
});

test.each<[string, second: HandWrittenEvent, clock: number, isMore: boolean]>([
  ['the same to somebody else', send('A', 'n3'), 5, true],
  ['with another clock', send('A', 'n3'), 6, false],
  ['of another type', send('B', 'n3'), 5, false],
  ['to the same node', send('A'), 5, false],
  ['of another node', send('A', 'n3', 'n4'), 5, false],
  ['an event', event('noted'), 5, false],
])('after a message with clock 5, %s: one broadcast or not', (_, second, clock, isSameBroadcast) => {
  const continuesBroadcast = createBroadcastTracker(historyFromEvents({ nodes: NODES }, [send('A'), second]));
  expect([continuesBroadcast(0, 5), continuesBroadcast(1, clock)]).toEqual([false, isSameBroadcast]);
});

test('a broadcast reaches each node once', () => {
  const lines = ['n2', 'n3', 'n4', 'n3'].map((to) => send('A', to));
  const continuesBroadcast = createBroadcastTracker(historyFromEvents({ nodes: NODES }, lines));
  expect(lines.map((_, row) => continuesBroadcast(row, 5))).toEqual([false, true, true, false]);
});
