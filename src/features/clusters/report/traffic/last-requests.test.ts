import { type ServiceScript, sampleServiceRun } from '../../../../../test/support/report/sample-service.js';
import { formatStepText } from '../../../../report/explanation/step.js';
import { selectLastRequests } from './last-requests.js';

/** Sends a text on a route from one second to another, at an interval. */
type Loop = [
  from: number,
  to: number,
  interval: number,
  route: string,
  text: string,
  overrides?: Parameters<ServiceScript['send']>[3],
];

const HEARTBEAT: Loop = [0, 60, 1, 'worker cache', 'SET alive 1 => OK'];
const ACK: Loop = [1, 1, 1, 'worker broker', 'ACK JOBS #1'];
const PULL = [
  'worker broker',
  'PULL JOBS for all {"expires":20000000000}',
  { role: 'housekeeping', topic: '$JS.API.CONSUMER.MSG.NEXT.JOBS.all' },
] as const;

test.each<[string, Loop[], string[]]>([
  ['a live worker', [HEARTBEAT], []],
  ['a consumer that keeps pulling', [ACK, [2, 60, 20, ...PULL]], []],
  ['a consumer that stops pulling', [ACK, [2, 2, 20, ...PULL]], [expect.stringContaining('for the last 59 s')]],
  ['a slow poll', [[0, 50, 25, 'worker cache', 'LPOP jobs => nil']], []],
  ['a burst at the start', [HEARTBEAT, [1, 1.01, 0.002, 'worker cache', 'LLEN jobs => 0']], []],
  [
    'a server that greets in an unknown protocol',
    [
      [0, 0, 1, 'db n1', '104 bytes', { protocol: 'tcp', connection: 1 }],
      [1, 60, 1, 'n1 db', '9 bytes => 7 bytes', { protocol: 'tcp', connection: 1 }],
    ],
    [],
  ],
  ['a replica', [[0, 3, 1, 'n1 n2', 'POST /append => 200']], []],
  ['errors that end', [[0, 9, 1, 'worker cache', 'SET alive 1 => ERROR busy'], HEARTBEAT], []],
  [
    'a loop that stops beside one that goes on',
    [HEARTBEAT, [0, 10, 1, 'worker cache', 'LPOP jobs => nil']],
    ['LPOP jobs ⇒ nil [worker sends no such request for the last 50 s]'],
  ],
  [
    'a request that hangs',
    [HEARTBEAT, [30, 30, 1, 'worker cache 2', 'BLPOP jobs 0', { outcome: 'unanswered' }]],
    ['BLPOP jobs 0 [no reply; worker sends no such request for the last 30 s]'],
  ],
  [
    'an error that stays',
    [HEARTBEAT, [51, 60, 1, 'worker cache', 'LPOP jobs => ERROR read only']],
    ['LPOP jobs ⇒ ERROR read only [worker tries 10 times on one connection until 60000 ms, and never succeeds again]'],
  ],
  [
    'a worker that gives up on one of its servers',
    [
      HEARTBEAT,
      [1, 1, 1, 'db worker', 'FATAL shutting down', { role: undefined } as never],
      [2, 4, 1, 'worker db', 'connect => ERROR refused', { role: 'housekeeping' }],
      [0, 0, 1, 'worker db', 'LISTEN jobs => LISTEN'],
    ],
    [expect.stringMatching(/^connect .*worker tries 3 times.*never succeeds again/)],
  ],
  [
    'a worker that only pings',
    [
      [1, 1, 1, 'worker cache', 'LPOP jobs => 7'],
      [0, 60, 1, 'worker cache', 'PING => PONG', { role: 'housekeeping' }],
    ],
    ['LPOP jobs ⇒ 7 [then worker sends only handshakes and pings for the last 59 s]'],
  ],
])('the last requests of %s', (_, loops, expected) => {
  const { traffic } = sampleServiceRun('a job is not done', ({ send }) => {
    for (const [from, to, interval, ...exchange] of loops)
      for (let second = from; second <= to; second += interval) send(1000 * second, ...exchange);
  });
  expect(selectLastRequests(traffic.exchanges, 20e9, 60e9).map(formatStepText)).toEqual(expected);
});
