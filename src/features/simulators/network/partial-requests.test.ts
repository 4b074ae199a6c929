/** `lose-request` on a simulated connection and through a proxy, which must pass on the same bytes. */

import { setUpConnected } from '../../../../test/support/run/two-machines.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { createEventQueue } from '../../../hosts/sim/event-queue.js';
import { filterProxiedConnection } from '../../clusters/real/proxied-connection.js';
import type { ReplyRule } from './reply-loss.js';
import type { WireListener } from './wire.js';

/** What the client writes, a pause in ms, or what the server writes. */
type Line = string | number | { reply: string };

function play(host: string, lines: Line[], choice: Partial<ReplyRule>) {
  const sent: TrafficExchange[] = [];
  const lost: (string | undefined)[] = [];
  const onLoss: ReplyRule['onLoss'] = ({ message }) => lost.push(message);
  const rule: ReplyRule = { isRequest: true, matches: 0, spares: () => false, onLoss, ...choice };
  const onMessage: WireListener = ({ exchange, isReply }, hasArrived) =>
    void (isReply || hasArrived || sent.push(exchange));
  const received = (host === 'proxy' ? playOnProxy : playInSimulator)([...lines, 1000], rule, onMessage);
  const missing = sent.filter(({ arrival }) => arrival === undefined).map(({ message }) => message);
  return { received: received.join(''), lost, missing };
}

function playInSimulator(lines: Line[], rule: ReplyRule, onMessage: WireListener): string[] {
  const { network, wait, write, take } = setUpConnected({ onMessage, mayLoseRequests: true });
  network.loseReplies('b', rule);
  for (const line of lines) {
    if (typeof line === 'string') write(line);
    if (typeof line === 'object') network.send('b', { kind: 'data', id: 1, bytes: Buffer.from(line.reply) });
    wait(typeof line === 'number' ? line / 1000 : 0.002);
  }
  return take('b');
}

function playOnProxy(lines: Line[], rule: ReplyRule, onMessage: WireListener): string[] {
  const { now, schedule, step } = createEventQueue();
  const machine = (name: string, rules: ReplyRule[]) => ({
    name,
    crashes: 0,
    replyRules: new Set(rules),
    listening: { tcp: { size: 1 } },
  });
  const received: string[] = [];
  const filter = filterProxiedConnection(
    {
      number: 1,
      client: machine('a', []),
      server: machine('b', [rule]),
      address: { host: '127.0.0.1', port: 1 },
      reset: () => received.push('reset'),
      onClosed() {},
    },
    { now, schedule, tap() {}, onMessage, mayLoseRequests: true },
  );
  for (const line of lines) {
    if (typeof line === 'string')
      filter.onData(true, Buffer.from(line), (bytes) => received.push(Buffer.from(bytes).toString()));
    if (typeof line === 'object') filter.onData(false, Buffer.from(line.reply), () => {});
    let isOver = false;
    schedule(now() + (typeof line === 'number' ? line : 2) * 1e6, () => (isOver = true));
    while (!isOver) step();
  }
  return received;
}

const STARTUP = '\0\0\0\x08\0\x03\0\0';
const sql = (type: string, body = '') => `${type}\0\0\0${String.fromCharCode(4 + body.length)}${body}`;
const prepare = (query: string) => sql('P', `\0${query}\0\0\0`) + sql('B', '\0'.repeat(8));
const EXECUTE = sql('E', '\0'.repeat(5));
const SYNC = sql('S');
const [BEGIN, COMMIT] = ['BEGIN', 'COMMIT'].map((query) => prepare(query) + EXECUTE);
const redis = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
const QUEUED = redis('MULTI') + redis('INCR', 'a');
const HEAD = 'POST /pay HTTP/1.1\r\nContent-Length: 2\r\n\r\n';
const publish = (subject: string) => `PUB ${subject} 0\r\n\r\n`;

describe.each(['simulator', 'proxy'])('through the %s', (host) => {
  test.each<[name: string, message: string, lines: Line[], arriving: string]>([
    ['an extended query in one write', 'COMMIT', [STARTUP, BEGIN + SYNC + COMMIT + SYNC], STARTUP + BEGIN + SYNC],
    ['an Execute before its Sync', 'COMMIT', [STARTUP, prepare('COMMIT'), EXECUTE, SYNC], STARTUP + prepare('COMMIT')],
    ['the second Execute of a batch', 'COMMIT', [STARTUP, BEGIN, COMMIT, SYNC], STARTUP + BEGIN],
    ['the EXEC of a pipeline', 'EXEC', [QUEUED + redis('EXEC')], QUEUED],
    ['headers before their body', 'POST /pay', [HEAD, 'o', 'k'], ''],
    ['a publication', 'b', ['CONNECT {}\r\n', publish('a') + publish('b')], `CONNECT {}\r\n${publish('a')}`],
  ])('no part of a lost request arrives: %s', (_, message, lines, arriving) => {
    expect(play(host, lines, { message })).toEqual({
      received: `${arriving}reset`,
      lost: [message],
      missing: [message],
    });
  });

  test('the rest of a pipeline is cut off, but does not count as lost', () => {
    const { received, lost } = play(host, [QUEUED + redis('EXEC')], {});
    expect([received, lost]).toEqual(['reset', ['MULTI']]);
  });

  test('without a message, a ping does not count, and no reply is lost', () => {
    const lines = [redis('PING'), { reply: '+PONG\r\n' }, redis('GET', 'a'), { reply: ':1\r\n' }, redis('GET', 'b')];
    expect(play(host, lines, { nth: 2 }).lost).toEqual(['GET b']);
  });

  test('a request that is not chosen arrives whole', () => {
    expect(play(host, [HEAD, 'o', 'k'], { after: 'refund' })).toEqual({ received: `${HEAD}ok`, lost: [], missing: [] });
  });

  test('a sender that waits for the server gets its start through, and keeps its request', () => {
    expect(play(host, [HEAD, 60], {}).received).toBe(HEAD);
    expect(play(host, [HEAD, 60, 'o', 'k'], {})).toEqual({ received: `${HEAD}ok`, lost: [], missing: [] });
  });
});
