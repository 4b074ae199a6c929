import { setUpConnected } from '../../../../test/support/run/two-machines.js';
import type { LostReply } from '../../../history/lost-replies.js';
import { combineDecisions, type MessageOutcome } from '../../../run/relay/message-outcome.js';
import type { FaultDecision } from '../../../system/faults/fault.js';
import { HTTP2_PREFACE } from '../../clusters/traffic/protocols.js';
import type { ReplyRule } from './reply-loss.js';
import type { NetworkTap } from './tap.js';

describe('lost replies', () => {
  /** Plays lines such as `a:request` and `b:reply`, and returns what the other machine has received from `member`. */
  function converse(lines: string[], rule: Partial<ReplyRule> = {}, member: 'a' | 'b' = 'b', tap?: NetworkTap) {
    const { network, wait, take } = setUpConnected({ tap });
    const losses: LostReply[] = [];
    network.loseReplies(member, { spares: () => false, onLoss: (loss) => losses.push(loss), matches: 0, ...rule });
    for (const line of lines) {
      const [machine, id] = line[0] === 'a' ? ['a', 2] : ['b', 1];
      if (line.length === 1) network.send(machine, { kind: 'fin', id });
      else network.send(machine, { kind: 'data', id, bytes: Buffer.from(line.slice(2), 'latin1') });
      wait(0.002);
    }
    return { losses, received: take(member === 'a' ? 'b' : 'a'), own: take(member, 0) };
  }
  const THREE = ['a:1', 'b:one', 'a:2', 'b:two', 'a:3', 'b:three'];
  const frame = (type: number) => `\0\0\x06${String.fromCharCode(type)}\0\0\0\0\0abcdef`;
  const record = (type: number, size: number) => String.fromCharCode(type, 3, 3, 0, size) + '\x01'.repeat(size);
  type Case = [name: string, lines: string[], rule: Partial<ReplyRule>, received: string[]];

  test.each<Case>([
    ['the rest of a reply and its fin are lost too', ['a:1', 'b:head', 'b:body', 'b'], {}, ['reset']],
    ['a greeting is no reply', ['b:hello', 'b:again'], {}, ['hello', 'again']],
    ['a reply in parts counts once', ['a:1', 'b:o', 'b:ne', 'a:2', 'b:two'], { nth: 2 }, ['o', 'ne', 'reset']],
    ['nth chooses one', THREE, { nth: 3 }, ['one', 'two', 'reset']],
    ['a text may span arrivals', ['a:x', 'b:one', 'a:COM', 'a:MIT', 'b:two'], { after: 'COMMIT' }, ['one', 'reset']],
    ['other requesters are left alone', THREE, { peers: ['c'] }, ['one', 'two', 'three']],
    ['a probe is spared', THREE, { spares: () => true }, ['one', 'two', 'three']],
    [
      '100 Continue is not the reply',
      ['a:POST /', 'b:HTTP/1.1 100 Continue', 'a:body', 'b:200'],
      { after: 'POST' },
      ['HTTP/1.1 100 Continue', 'reset'],
    ],
    [
      'a PostgreSQL login completes',
      ['a:\0\0\0\x08\x04\xd2\x16\x2f', 'b:N', 'a:p', 'b:R\0\0\0\x08\0\0\0\0', 'a:Q', 'b:C'],
      {},
      ['N', 'R\0\0\0\x08\0\0\0\0', 'reset'],
    ],
    ['a reply that only resembles HTTP/2 is lost', ['a:add', `b:${frame(8)}`], {}, ['reset']],
    [
      'control frames of HTTP/2 are no reply, but a write that only begins with one is',
      [`b:${frame(4)}`, `a:${HTTP2_PREFACE}${frame(1)}`, `b:${frame(8)}`, `b:${frame(6)}${frame(1)}`],
      {},
      [frame(4), frame(8), 'reset'],
    ],
    [
      'control frames of HTTP/2 are no request',
      [
        `a:${HTTP2_PREFACE}${frame(1)}`,
        `b:${frame(1)}`,
        `a:${frame(6).slice(0, 2)}`,
        `a:${frame(6).slice(2)}`,
        `b:${frame(0)}`,
      ],
      { nth: 2 },
      [frame(1), frame(0)],
    ],
    ...Object.entries({
      'TLS 1.2': [`a:${record(22, 37)}${record(20, 1)}${record(22, 40)}`, `b:${record(20, 1)}${record(22, 40)}`],
      'TLS 1.3 without tickets': [`a:${record(23, 53)}`],
      'TLS 1.3 with a client certificate': [
        `a:${record(23, 200)}${record(23, 96)}${record(23, 69)}`,
        `b:${record(23, 9)}`,
      ],
      'TLS 1.3 with a second hello': [
        `a:${record(20, 1)}${record(22, 200)}`,
        `b:${record(22, 9)}`,
        `a:${record(23, 53)}`,
        `b:${record(23, 9)}`,
      ],
      'TLS 1.3 with padding': [`a:${record(23, 128)}`, `b:${record(23, 9)}`],
    }).map(([name, rest]): Case => {
      const handshake = [`a:${record(22, 200)}`, `b:${record(22, 9)}`, ...rest];
      const kept = handshake.flatMap((line) => (line[0] === 'b' ? line.slice(2) : []));
      return [
        `only the reply is lost on ${name}`,
        [...handshake, `a:${record(23, 30)}`, `b:${record(23, 30)}`],
        {},
        [...kept, 'reset'],
      ];
    }),
    [
      'a NATS login completes',
      ['b:INFO {}', 'a:CONNECT {}', 'b:PONG', 'a:PUB', 'b:MSG'],
      {},
      ['INFO {}', 'PONG', 'reset'],
    ],
  ])('%s', (_, lines, rule, expected) => {
    expect(converse(lines, rule).received).toEqual(expected);
  });

  test('the member gets pipelined requests before its reset, and the tap sees the reply leave but not arrive', () => {
    const seen: string[] = [];
    const tap: NetworkTap = ({ from, content, hasArrived }) =>
      void (from === 'b' && seen.push(`${content.kind} ${hasArrived ? 'arrives' : 'leaves'}`));
    const { own, losses } = converse(['a:POST 1', 'a:POST 2', 'b:one', 'b:two'], {}, 'b', tap);
    expect(own).toEqual(['POST 1', 'POST 2', 'reset']);
    expect(losses).toEqual([{ member: 'b', to: 'a', since: expect.any(Number), verb: 'POST' }]);
    expect(seen.slice(2)).toEqual(['data leaves', 'reset leaves', 'reset arrives', 'data leaves']);
  });

  test('a worker loses its acknowledgement on the connection that it has opened', () => {
    const { received, losses } = converse(['a:SUB', 'b:MSG', 'a:ack'], {}, 'a');
    expect([received, losses[0]?.isOutgoing]).toEqual([['SUB', 'reset'], true]);
  });
});

describe('decoded messages', () => {
  const PUBLISH = ['a', 'b', 'c'].map((subject) => `PUB ${subject} 0\r\n\r\n`);
  const sql = (type: string, body = '') => `${type}\0\0\0${String.fromCharCode(4 + body.length)}${body}`;
  const execute = (query: string) => sql('P', `\0${query}\0\0\0`) + sql('B', '\0'.repeat(8)) + sql('E', '\0'.repeat(5));

  /** Returns what b receives after the greeting if a fault hits the message of a. */
  function disturb(message: string, fault: 'crash' | FaultDecision, greeting: string, writes: string[]) {
    const { network, write, take } = setUpConnected({
      onMessage({ exchange }, hasArrived): MessageOutcome | undefined {
        if (hasArrived || exchange.message !== message) return undefined;
        return fault === 'crash' ? void network.detach('a', false) : combineDecisions([{ why: 'test', ...fault }]);
      },
    });
    write(greeting);
    take('b');
    writes.forEach(write);
    return [take('b', 0.5), take('b', 1)];
  }

  test.each([
    ['b', 'CONNECT {}\r\n', [PUBLISH.join('')], PUBLISH[2]!],
    ['PUT /b', 'GET / HTTP/1.1\r\n\r\n', ['PUT /b HTTP/1.1\r\nContent-Length: 1\r\n\r\n', 'x', 'GET'], 'GET'],
    ['COMMIT', '\0\0\0\x08\0\x03\0\0', [execute('COMMIT'), sql('S') + execute('BEGIN')], execute('BEGIN')],
  ])('a crash at %s sends all of that request, and nothing after it', (message, greeting, writes, rest) => {
    expect(disturb(message, 'crash', greeting, writes)).toEqual([[writes.join('').slice(0, -rest.length), 'fin'], []]);
  });

  test.each([
    [{ drop: true }, [[PUBLISH[0], 'reset'], []]],
    [{ delay: 1e9 }, [[], [PUBLISH.join('')]]],
  ])('%j applies to a message within a write', (fault, expected) => {
    expect(disturb('b', fault, 'CONNECT {}\r\n', [PUBLISH.join('')])).toEqual(expected);
  });
});
