import type { TrafficExchange } from '../../../../history/exchange.js';
import { createLiveDecoders } from '../../capture/live-decoding.js';
import { createSettling } from './settling.js';
import { createWorkTracker } from './work-tracker.js';

/** A member's connection to a server, with a patience of 20 s. Times are in seconds. */
function connect() {
  let time = 0;
  const now = () => time;
  const timers: { due: number; action(): void }[] = [];
  const after = (delay: number, action: () => void) => void timers.push({ due: time + delay, action });
  const tracker = createWorkTracker(now);
  const settling = createSettling(tracker, { now, after, isRestarting: () => false, quiet: 0.2e9, patience: 20e9 });
  const [client, server] = createLiveDecoders(1, 'n1', 'server1', { now }).map(
    (decoder) =>
      (text: string, arrives = true) => {
        for (const { message } of decoder.write(Buffer.from(text))) tracker.observe(message, false);
        for (const message of arrives ? decoder.arrive(text.length) : []) tracker.observe(message, true);
      },
  );
  tracker.begin();
  return {
    ...{ client, server, tracker, settling },
    at: (seconds: number, action: () => void) => after(seconds * 1e9, action),
    /** Returns the length of the wait, and what it left. */
    settle(wait = settling.wait) {
      let isOver = false;
      settling.begin();
      wait(() => (isOver = true));
      while (!isOver) {
        const { due, action } = timers.sort((a, b) => a.due - b.due).shift()!;
        time = due;
        action();
      }
      const left = settling.findUnfinished();
      return [
        Math.floor(time / 1e9),
        left ? (left.isPremature ? `due at ${left.due! / 1e9}` : 'unfinished') : 'settled',
      ];
    },
  };
}

function consume(config: object = {}) {
  const wire = connect();
  const publish = (subject: string, text: string, arrives = true) =>
    wire.client(`PUB ${subject} ${text.length}\r\n${text}\r\n`, arrives);
  function call(subject: string, reply: object): void {
    publish(`${subject} _INBOX.1`, '');
    wire.server(`MSG _INBOX.1 1 ${JSON.stringify(reply).length}\r\n${JSON.stringify(reply)}\r\n`);
  }
  const ackSubject = (sequence: number, count: number) => `$JS.ACK.S.c.${count}.${sequence}.1.1.0`;
  wire.server('INFO {}\r\n');
  call('$JS.API.STREAM.CREATE.S', { config: { subjects: ['jobs.*'] } });
  const defaults = { durable_name: 'c', ack_policy: 'explicit', ack_wait: 60e9, max_deliver: -1 };
  call('$JS.API.CONSUMER.INFO.S.c', { stream_name: 'S', name: 'c', config: { ...defaults, ...config } });
  publish('$JS.API.CONSUMER.MSG.NEXT.S.c _INBOX.2', '1');
  return {
    ...{ ...wire, call, publish },
    deliver: (sequence = 1, count = 1) => wire.server(`MSG jobs.a 2 ${ackSubject(sequence, count)} 0\r\n\r\n`),
    ack: (text = '', sequence = 1, count = 1, arrives = true) => publish(ackSubject(sequence, count), text, arrives),
  };
}

describe('JetStream', () => {
  test.each<[object, string | undefined, number, string]>([
    [{}, '+ACK', 0, 'settled'],
    [{}, '+TERM', 0, 'settled'],
    [{}, undefined, 22, 'due at 60'],
    [{}, '+WPI', 22, 'due at 60'],
    [{}, '-NAK', 20, 'unfinished'],
    [{}, '-NAK {"delay":90000000000}', 22, 'due at 90'],
    [{}, '-NAK 1h1m0s', 22, 'due at 3660'],
    [{ ack_wait: 1e9 }, undefined, 21, 'unfinished'],
    [{ ack_policy: 'none' }, undefined, 0, 'settled'],
    [{ backoff: [1e9, 40e9, 80e9] }, undefined, 22, 'due at 40'],
    [{ backoff: [1e9, 40e9] }, '-NAK 5s', 22, 'due at 44'],
    [{ max_deliver: 2, ack_wait: 3e9 }, undefined, 3, 'settled'],
    [{ max_deliver: 2 }, '-NAK 1m', 0, 'settled'],
  ])('a second delivery with %j and the answer %s', (config, answer, ...expected) => {
    const { deliver, ack, settle } = consume(config);
    deliver(1, 2);
    if (answer !== undefined) ack(answer, 1, 2);
    expect(settle()).toEqual(expected);
  });

  test.each([
    ['all', true, 'settled'],
    ['all', false, 'due at 60'],
    ['explicit', true, 'due at 60'],
  ])('the acknowledgement of a later message under the policy %s (arrives: %s)', (ack_policy, arrives, expected) => {
    const { deliver, ack, settle } = consume({ ack_policy });
    for (const sequence of [1, 2]) deliver(sequence);
    ack('', 2, 1, arrives);
    expect(settle()[1]).toBe(expected);
  });

  test.each([
    ['jobs.a', true, 7],
    ['jobs.a', false, 7],
    ['jobs.b', true, 0],
  ])('waits for a stored message that passes the filter (%s, confirmed: %s)', (subject, isConfirmed, seconds) => {
    const { call, publish, at, deliver, settle } = consume({ filter_subject: 'jobs.a', ack_policy: 'none' });
    if (isConfirmed) call(subject, { stream: 'S', seq: 1 });
    else publish(subject, '');
    at(7, deliver);
    expect(settle()).toEqual([seconds, 'settled']);
  });

  test('a message that keeps failing is no excuse', () => {
    const { at, deliver, settle } = consume({ ack_wait: 5e9 });
    deliver();
    for (let i = 1; i < 9; i++) at(5 * i, () => deliver(1, i + 1));
    expect(settle()).toEqual([22, 'unfinished']);
  });

  test('after a wait between requests, repeated work counts as caused again', () => {
    const { at, deliver, ack, settle, settling, tracker } = consume();
    deliver();
    at(7, ack);
    for (let i = 2; i < 7; i++) {
      at(i, () => deliver(i));
      at(i + 0.5, () => ack('', i));
    }
    expect(settle(settling.waitBetweenRequests)).toEqual([7, 'settled']);
    deliver(7);
    expect(tracker.list()).toMatchObject([{ attempts: 0 }]);
    expect(settle()).toEqual([29, expect.stringMatching(/^due at 67/)]);
  });

  test('an ephemeral consumer ends with its reader', () => {
    const { deliver, tracker, settle } = consume({ durable_name: undefined });
    deliver();
    tracker.close(1);
    expect(settle()).toEqual([5, 'settled']);
  });

  test.each([
    [1.5, 4],
    [100, 22],
  ])('ticks that each take %d s do not keep the system from settling', (duration, seconds) => {
    const { at, deliver, ack, settle } = consume();
    deliver();
    for (let i = 0; i < 50; i++) {
      at(i + 1, () => deliver(i + 2));
      at(i + duration, () => ack('', i + 1));
    }
    expect(settle()).toEqual([seconds, 'settled']);
  });
});

test.each([
  ['XACK jobs g 1-0', 0, 'settled'],
  ['EVALSHA abc 1 jobs 1-0', 0, 'settled'],
  ['XACK jobs other 1-0', 20, 'unfinished'],
  ['XAUTOCLAIM jobs g w 60000 0', 22, 'due at 60'],
])('an entry of a Redis stream, followed by %s', (command, ...expected) => {
  const { client, server, settle } = connect();
  const read = 'XREADGROUP GROUP g w BLOCK 0 STREAMS jobs >\r\n';
  client(`${read}${command}\r\n${read}`);
  server('*1\r\n*2\r\n$4\r\njobs\r\n*1\r\n*2\r\n$3\r\n1-0\r\n*0\r\n*0\r\n');
  expect(settle()).toEqual(expected);
});

test.each([
  ['POST', 9],
  ['GET', 5],
])('waits for the reply to a %s', (method, seconds) => {
  const { client, server, at, settle } = connect();
  client(`${method} /pay HTTP/1.1\r\n\r\n`);
  at(9, () => server('HTTP/1.1 204 No Content\r\n\r\n'));
  expect(settle()).toEqual([seconds, 'settled']);
});

test.each<[Partial<TrafficExchange>[], number, string]>([
  [[{ role: 'read' }], 5, 'settled'],
  [[{ role: 'write' }], 20, 'unfinished'],
  [[{ role: 'write' }, { transaction: 'end' }], 0, 'settled'],
])('a transaction with %j', (statements, ...expected) => {
  const { tracker, settle } = connect();
  const ends = { from: 'n1', to: 'db1', connection: 1 };
  for (const fields of [{ transaction: 'begin' }, ...statements]) {
    const exchange = { ...ends, start: 0, label: 'SQL', role: 'transaction', ...fields } as TrafficExchange;
    tracker.observe({ ...ends, exchange, offset: 0, isReply: false }, false);
  }
  expect(settle()).toEqual(expected);
});
