import { summarizeExchange } from '../../../../test/support/decode-segments.js';
import { createScriptedNetwork } from '../../../../test/support/run/scripted-network.js';
import { parseTraffic, serializeTraffic } from '../traffic/traffic-file.js';
import { CAPTURE_LIMITS, type CaptureLimits, createTrafficCapture } from './traffic-capture.js';

function capture(play: (script: ReturnType<typeof createScriptedNetwork>) => void, limits?: Partial<CaptureLimits>) {
  const { tap, decode } = createTrafficCapture({ ...CAPTURE_LIMITS, ...limits });
  const script = createScriptedNetwork(tap);
  script.connect();
  play(script);
  return decode();
}

test('a reply that a fault loses is shown, and so is the next one before the server learns of the reset', () => {
  const { exchanges } = capture(({ network, write }) => {
    network.loseReplies('b', { spares: () => false, onLoss() {}, matches: 0 });
    write('a', 'INCR a\r\nINCR b\r\nINCR c\r\n');
    write('b', ':1\r\n');
    write('b', ':2\r\n');
  });
  expect(exchanges.map(summarizeExchange)).toEqual([
    'redis write reply-lost: INCR a => 1',
    'redis write reply-lost: INCR b => 2',
    'redis write unanswered: INCR c',
  ]);
});

test.each([
  ['reset', 'reply-lost'],
  ['fin', 'ok'],
] as const)('after a client has closed, and the connection ends with a %s, the outcome is %s', (kind, outcome) => {
  const { exchanges } = capture(({ write, end }) => {
    write('a', 'GET a\r\n');
    end('a', 'fin');
    write('b', '+1\r\n');
    end(kind === 'reset' ? 'a' : 'b', kind);
  });
  expect(exchanges).toMatchObject([{ outcome }]);
});

test('a partition stops a request, a datagram and a connection, and a refused connection is shown', () => {
  const { exchanges } = capture(({ network, write, connect, sendDatagram }) => {
    sendDatagram('one');
    connect(7001);
    connect();
    network.cut([['a', 'b']]);
    write('a', 'GET a\r\n');
    sendDatagram('other');
    connect();
  });
  expect(exchanges.map((one) => [summarizeExchange(one), one.arrival !== undefined])).toEqual([
    ['udp - sent: 3 bytes', true],
    ['tcp housekeeping error: connect to port 7001 => refused', true],
    ['redis read unanswered: GET a', false],
    ['udp - sent: 5 bytes', false],
    ['tcp housekeeping unanswered: connect to port 7000', false],
  ]);
});

describe('a long run', () => {
  const count = (limits?: Partial<CaptureLimits>) =>
    capture(({ write }) => {
      for (let i = 0; i < 100; i++) {
        write('a', 'INCR n\r\n');
        write('b', `:${i}\r\n`);
      }
    }, limits);

  test.each([{ exchanges: 10, storedBytes: 2000 }, { jsonBytes: 2000 }])('keeps its end within %j', (limits) => {
    const { exchanges, omitted } = count(limits);
    expect(exchanges.length).toBeLessThanOrEqual(10);
    expect(exchanges.at(-1)!.reply).toBe('99');
    expect(exchanges).toEqual(count().exchanges.slice(omitted));
  });

  test('loses only the damaged lines of its file', () => {
    const traffic = count();
    const text = serializeTraffic(traffic);
    const damaged = text.replace('"reply":"0"', '"reply":{}').replace('"reply":"1"', '"reply":"1').slice(0, -5);
    expect(parseTraffic(damaged)).toEqual({ exchanges: traffic.exchanges.slice(2, -1), omitted: 3 });
    for (const other of ['', 'null\n', '{"traffic":2}\n', text.slice(1)]) expect(parseTraffic(other)).toBeUndefined();
  });
});
