import { createPacketExchanges } from '../../simulators/network/exchanges.js';
import { createEventTiming } from './event-timing.js';

const MS = 1e6;

/** Plays steps such as `10 sent`, and returns the earliest time of the last one, which must be an event. Times are in ms. */
function earliestAfter(script: string, isSimulated = true): number {
  let now = 0;
  const exchanges = createPacketExchanges(() => now);
  const timing = createEventTiming(() => now, isSimulated ? exchanges : undefined, { enter: 'enter', leave: 'leave' });
  let earliest = Number.NaN;
  for (const [ms, action, kind] of script.split(', ').map((one) => one.split(' '))) {
    now = Number(ms) * MS;
    if (action === 'sent' || action === 'received') exchanges[action]('n1');
    else if (action === 'stalls') timing.stalled('n1', 20 * MS);
    else if (action === 'poll') timing.beginPoll();
    else earliest = timing.earliestOf({ member: 'n1', life: 1, text: '', isPrinted: action === 'prints' }, kind!);
  }
  return earliest / MS;
}

test.each([
  ['an event in the file is exact', '10 sent, 20 stalls, 40 writes leave', 40],
  ['a line may follow two stalls', '100 stalls, 120 stalls, 140 prints other', 95],
  ['an old stall does not count', '100 stalls, 200 prints other', 195],
  [
    'a leave may follow two requests',
    '0 prints enter, 100 sent, 900 received, 901 sent, 950 received, 951 prints leave',
    100,
  ],
  ['a leave after a sleep is prompt', '0 prints enter, 10 sent, 12 received, 500 sent, 500 prints leave', 495],
  ['packets before the enter released nothing', '0 sent, 5 received, 6 prints enter, 20 received, 30 prints leave', 25],
])('%s', (_, script, expected) => expect(earliestAfter(script)).toBe(expected));

test('in real time, an event may be as old as the previous poll', () => {
  expect(earliestAfter('50 poll, 130 poll, 130 writes leave', false)).toBe(50);
});
