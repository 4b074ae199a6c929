import type { MessageOutcome } from '../../../run/relay/message-outcome.js';
import type { ReplyRule } from '../../simulators/network/reply-loss.js';
import type { WireListener } from '../../simulators/network/wire.js';
import { filterProxiedConnection } from './proxied-connection.js';

const incr = (key: string) => `*2\r\n$4\r\nINCR\r\n$1\r\n${key}\r\n`;

function connect(onSend: (text: string, release: () => void) => Partial<MessageOutcome> | undefined) {
  const [client, server] = ['n1', 'cache1'].map((name) => ({
    name,
    crashes: 0,
    replyRules: new Set<ReplyRule>(),
    listening: { tcp: { size: 1 } },
  }));
  const passed: string[] = [];
  const onMessage: WireListener = ({ exchange, isReply }, hasArrived, release) =>
    hasArrived ? undefined : (onSend(isReply ? 'reply' : exchange.request, release!) as MessageOutcome);
  const filter = filterProxiedConnection(
    {
      number: 1,
      client,
      server,
      address: { host: '127.0.0.1', port: 1 },
      reset: () => passed.push('reset'),
      onClosed() {},
    },
    { now: () => 0, schedule: () => ({ cancel() {} }), tap() {}, onMessage },
  );
  const send = (isClient: boolean, text: string) =>
    filter.onData(
      isClient,
      Buffer.from(text),
      (bytes) => bytes.length > 0 && passed.push(Buffer.from(bytes).toString()),
    );
  return { client, server, passed, send, filter };
}

test('a crash lets its request through, but nothing after it, and ends the connection in order', () => {
  const { client, passed, send, filter } = connect((text): undefined => void (text === 'INCR b' && client.crashes++));
  send(true, incr('a') + incr('b') + incr('c'));
  send(true, incr('d'));
  send(false, ':1\r\n');
  expect([passed, filter.onEnd(true, 'reset')]).toEqual([[incr('a') + incr('b')], 'fin']);
});

test('a server that crashes at its reply sends all of it, and gets no more requests', () => {
  const { server, passed, send } = connect((text): undefined => void (text === 'reply' && server.crashes++));
  const parts = ['GET /a HTTP/1.1\r\nHost: a\r\n\r\n', 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n', 'ok'];
  for (const [i, part] of parts.entries()) send(i === 0, part);
  send(true, parts[0]);
  expect([passed, server.crashes]).toEqual([parts, 1]);
});

test('a held request goes on when it is released', () => {
  const releases: (() => void)[] = [];
  const { passed, send } = connect((_text, release) => {
    releases.push(release);
    return { held: 'hold' };
  });
  send(true, incr('a'));
  expect(passed).toEqual([]);
  releases[0]();
  expect(passed).toEqual([incr('a')]);
});

test('a lost reply is replaced by a reset', () => {
  const { server, passed, send } = connect(() => undefined);
  server.replyRules.add({ message: 'INCR b', matches: 0, spares: () => false, onLoss() {} });
  for (const key of ['a', 'b']) {
    send(true, incr(key));
    send(false, ':1\r\n');
  }
  expect(passed).toEqual([incr('a'), ':1\r\n', incr('b'), 'reset']);
});

test('a reply can trigger its own loss, as that of a blocking read must', () => {
  const rule = { message: 'INCR a', matches: 0, spares: () => false, onLoss() {} };
  const { server, passed, send } = connect((text): undefined => void (text === 'reply' && server.replyRules.add(rule)));
  send(true, incr('a'));
  send(false, ':1\r\n');
  expect(passed).toEqual([incr('a'), 'reset']);
});
