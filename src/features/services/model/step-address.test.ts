import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { CausedExchange } from './caused-exchanges.js';
import { createRealTimeTrigger } from './step-address.js';
import { createRealTimeFaultEntry, type StepFault } from './step-faults.js';

let time = 0;
function send(from: string, connection: number, message: string, to = 'db1'): TrafficExchange {
  const transaction = message === 'EXEC' ? 'end' : undefined;
  return {
    protocol: 'redis',
    from,
    to,
    connection,
    message,
    request: message,
    transaction,
    start: ++time,
  } as TrafficExchange;
}

const idle = [send('worker1', 1, 'BLPOP jobs'), send('worker1', 2, 'EXEC')];
const exchanges = [
  send('worker1', 1, 'BLPOP jobs'),
  send(ADAPTER_NAME, 3, 'PAY', 'api1'),
  send('api1', 4, 'LPUSH jobs'),
  send('worker2', 5, 'INCR total'),
  send('worker1', 6, 'INCR total'),
  send('worker1', 2, 'EXEC'),
  send('worker1', 6, 'EXEC'),
];
const [wait, request, push, , increment, , commit] = exchanges.map((exchange) => ({
  exchange,
  time: exchange.start,
  wasWoken: false,
}));
const trafficOf = (all: TrafficExchange[]) => ({ exchanges: all, start: 0, end: time });
const createTrigger = (step: CausedExchange) =>
  createRealTimeTrigger(step, trafficOf(exchanges), trafficOf(idle), (member) => member.slice(0, -1));
const createFaultEntry = (step: CausedExchange, how: StepFault) =>
  createRealTimeFaultEntry({ ...step, toTrigger: () => createTrigger(step) }, how);
const SECOND_INCREMENT = { message: 'INCR total', from: 'worker', to: 'db', nth: 2 };

test('counts a request among those of its whole group', () => {
  expect(createTrigger(increment)).toEqual(SECOND_INCREMENT);
});

test('counts the end of a transaction from its own statement, and skips that of a poller', () => {
  expect(createTrigger(commit)).toMatchObject({ message: 'EXEC', nth: 1, following: SECOND_INCREMENT });
});

test('a blocking read follows the request that wakes it', () => {
  const woken = { ...wait, wasWoken: true, time: push.time + 0.5 };
  const waking = { message: 'LPUSH jobs', nth: 1 };
  expect(createFaultEntry(woken, { kind: 'crash', member: 'worker1', moment: 'reply' } as StepFault)).toMatchObject({
    when: { message: 'BLPOP jobs', replied: true, following: waking },
    crash: 'sender',
  });
  expect(createFaultEntry(woken, { kind: 'lose-reply', member: 'db1' } as StepFault)).toMatchObject({
    when: { message: 'BLPOP jobs', replied: true, following: waking },
    'lose-reply': 'receiver',
    to: 'sender',
    only: { message: 'BLPOP jobs' },
  });
});

test('names the adapter "clients"', () => {
  expect(createFaultEntry(request, { kind: 'lose-reply', member: 'api1' } as StepFault)).toMatchObject({
    when: { from: 'clients' },
    'lose-reply': 'receiver',
    to: 'clients',
  });
});
