import { type HandWritten, historyFrom, minimalHeader } from '../../src/history/files/from-lines.js';
import { createBroadcasts, stampedWith } from './clock-claims.js';

const send = (type: string, to = 'n2', node = 'n1'): HandWritten => ({ v: 'relay', k: 'send', node, to, type });
const event = (k: string): HandWritten => ({ v: 'node', k, node: 'n1' });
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
  const isStamped = stampedWith(historyFrom({ spec, nodes: NODES }, lines), 'clock', ['tick']);
  expect(lines.map((_, row) => isStamped(row))).toEqual([true, false, false, true, false, false, true]);
});

test.each<[string, second: HandWritten, clock: number, isMore: boolean]>([
  ['the same to somebody else', send('A', 'n3'), 5, true],
  ['with another clock', send('A', 'n3'), 6, false],
  ['of another type', send('B', 'n3'), 5, false],
  ['to the same node', send('A'), 5, false],
  ['of another node', send('A', 'n3', 'n4'), 5, false],
  ['an event', event('noted'), 5, false],
])('after a message with clock 5, %s: one broadcast or not', (_, second, clock, isMore) => {
  const follows = createBroadcasts(historyFrom({ nodes: NODES }, [send('A'), second]));
  expect([follows(0, 5), follows(1, clock)]).toEqual([false, isMore]);
});

test('a broadcast reaches each node once', () => {
  const lines = ['n2', 'n3', 'n4', 'n3'].map((to) => send('A', to));
  const follows = createBroadcasts(historyFrom({ nodes: NODES }, lines));
  expect(lines.map((_, row) => follows(row, 5))).toEqual([false, true, true, false]);
});
