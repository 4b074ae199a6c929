import type { TrafficExchange } from '../../../history/exchange.js';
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

test("a periodic job is not caused although its IDs are new, but a request's late job is", () => {
  const runJob = (ms: number, id: string, found: string): TrafficExchange[] =>
    [
      ['LPUSH jobs', '1'],
      ['RPOP jobs', `{"id":"${id}"}`],
      ['SELECT orders', found],
    ].map(([request, reply], i) => ({ ...poll(ms + i, reply), request, message: request }));
  const traceOf = (exchanges: TrafficExchange[]) => ({ exchanges, start: 0, end: 20e9 });
  const idle = traceOf([...runJob(5000, 'a7f', '0 rows'), ...runJob(10_000, '3bc', '0 rows')]);
  const late = runJob(3000, 'e1e', '1 row');
  const caused = findCausedExchanges(traceOf([...runJob(700, 'dd4', '0 rows'), ...late]), idle, String);
  expect(caused.map(({ exchange }) => exchange)).toEqual(late);
});
