import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { findCausedExchanges } from './caused-exchanges.js';

function poll(ms: number, reply?: string): TrafficExchange {
  const request = 'UPDATE outbox';
  const start = ms * 1e6;
  const sent = {
    protocol: 'postgresql',
    connection: 1,
    from: 'n1',
    to: 'db1',
    request,
    message: request,
    start,
    arrival: start,
    role: 'write',
  } as const;
  return reply === undefined
    ? { ...sent, outcome: 'unanswered' }
    : { ...sent, outcome: 'ok', reply, replied: start, end: start };
}

test('in real time, a poll is caused if it finds work, but not if it is early or cut off', () => {
  const traceOf = (exchanges: TrafficExchange[]) => ({ exchanges, start: 0, end: 1e9, isRealTime: true });
  const idle = traceOf([300, 600, 900].map((ms) => poll(ms, 'UPDATE 0')));
  const polls = [poll(20, 'UPDATE 0'), poll(70, 'UPDATE 0'), poll(400, 'UPDATE 1'), poll(999)];
  expect(findCausedExchanges(traceOf(polls), idle, String).map(({ exchange }) => exchange)).toEqual([polls[2]]);
});
