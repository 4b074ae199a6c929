import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { createBroadcastTracker, createClockFilter } from './clocks.js';

const send = (type: string, to = 'n2', node = 'n1'): HandWrittenEvent => ({ v: 'relay', k: 'send', node, to, type });
const event = (k: string): HandWrittenEvent => ({ v: 'node', k, node: 'n1' });
const NODES = ['n1', 'n2', 'n3', 'n4'];

test('expects a clock where the schema has the field, and on tick events regardless of their schema', () => {
  const clocked = { properties: { clock: {} } };
  const bare = { properties: { other: {} } };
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

test.each<[string, second: HandWrittenEvent, clock: number, isSameBroadcast: boolean]>([
  ['the same message to another node continues the broadcast', send('A', 'n3'), 5, true],
  ['a message with another clock does not', send('A', 'n3'), 6, false],
  ['a message of another type does not', send('B', 'n3'), 5, false],
  ['a message to the same node does not', send('A'), 5, false],
  ['a message from another node does not', send('A', 'n3', 'n4'), 5, false],
  ['a local event does not', event('noted'), 5, false],
])('continuing a broadcast with clock 5: %s', (_, second, clock, isSameBroadcast) => {
  const continuesBroadcast = createBroadcastTracker(historyFromEvents({ nodes: NODES }, [send('A'), second]));
  expect([continuesBroadcast(0, 5), continuesBroadcast(1, clock)]).toEqual([false, isSameBroadcast]);
});

test('a second message to the same node starts a new broadcast', () => {
  const lines = ['n2', 'n3', 'n4', 'n3'].map((to) => send('A', to));
  const continuesBroadcast = createBroadcastTracker(historyFromEvents({ nodes: NODES }, lines));
  expect(lines.map((_, row) => continuesBroadcast(row, 5))).toEqual([false, true, true, false]);
});
