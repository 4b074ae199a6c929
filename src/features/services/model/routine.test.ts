import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { listBeforeRequests, omitRoutine } from './routine.js';

const send = (from: string, request: string, start: number, more: Partial<TrafficExchange> = {}): TrafficExchange => ({
  ...{ protocol: 'redis', connection: 1, from, to: 'redis1', start, request, message: request, outcome: 'ok' },
  ...more,
});
const ORDER = send(ADAPTER_NAME, 'POST /orders', 10, { protocol: 'http', to: 'n1', replied: 20 });

test("a worker's polls, waits and heartbeats are not the writes of a request", () => {
  const idle = [send('worker1', 'RPOP jobs', 1), send('worker1', 'SET beat', 2), send('n1', 'INCR hits', 3)];
  const caused = [
    ORDER,
    send('n1', 'INCR hits', 11),
    send('worker1', 'SET beat', 12),
    send('worker1', 'BRPOP mail 1', 21),
    send('worker1', 'RPOP jobs', 22),
    send('worker1', 'INCR points', 23),
    send('n1', 'INCR hits', 24),
  ];
  expect(omitRoutine(caused, idle).map(({ start }) => start)).toEqual([10, 11, 23]);
});

test('saving the stores is not the first request', () => {
  const start = [send(ADAPTER_NAME, 'EVAL', 1), send('worker1', 'SET beat', 2)];
  expect(listBeforeRequests([...start, ORDER, send('n1', 'INCR hits', 11)])).toEqual(start);
});
