import {
  connectNats,
  encodeHeaders,
  headerText,
  isNoResponders,
  type NatsClient,
  type NatsMessage,
} from '../../../src/nats/client.js';
import { findNatsServer } from '../../../src/nats/find-server.js';
import {
  type ContractBroker,
  type ContractBrokerOptions,
  connectRawClient,
  startContractEmbedded,
  startContractServer,
} from '../../support/nats/brokers.js';
import {
  LONG_LINE_ERROR,
  NATS_PROTOCOL_CASES,
  QUIET_CONNECT,
  withoutSubjectHeader,
} from '../../support/nats/protocol-cases.js';

/**
 * The behavior that Touchstone requires of a NATS broker, tested against the embedded broker and a real nats-server.
 */

const BROKERS: [string, (options: ContractBrokerOptions) => Promise<ContractBroker>][] = [
  ['embedded', startContractEmbedded],
];
if (findNatsServer() !== undefined) BROKERS.push(['nats-server', startContractServer]);
else if (process.env.CI === 'true') {
  test('nats-server is installed', () => {
    throw new Error('nats-server was not found on PATH or in NATS_SERVER_BIN: CI must test both brokers');
  });
} else test.skip('nats-server was not found on PATH or in NATS_SERVER_BIN', () => {});

describe.each(BROKERS)('%s', (_, start) => {
  let broker: ContractBroker;
  const cleanups: (() => unknown)[] = [];

  async function openClient(credentials?: { user: string; password: string }): Promise<NatsClient> {
    const created = await connectNats(broker.url, credentials, 'contract');
    cleanups.push(created.close);
    return created;
  }
  function openRawClient() {
    const created = connectRawClient(broker.port);
    cleanups.push(created.close);
    return created;
  }
  async function startWithOptions(options: ContractBrokerOptions): Promise<void> {
    broker = await start(options);
    cleanups.push(broker.stop);
  }
  afterEach(async () => {
    for (const close of cleanups.splice(0).reverse()) await close();
  });

  describe('without users', () => {
    let shared: ContractBroker;
    beforeAll(async () => {
      shared = await start({ maxPayload: 1048576 });
    });
    afterAll(() => shared.stop());
    beforeEach(() => {
      broker = shared;
    });

    test.each(NATS_PROTOCOL_CASES)('handles %s', async (_name, sent, received) => {
      const socket = openRawClient();
      socket.send(Buffer.from(sent, 'latin1'));
      const closed = !received.endsWith('PONG\r\n');
      const response = await socket.received(closed ? undefined : 'PONG\r\n');
      expect({ ...response, text: withoutSubjectHeader(response.text) }).toEqual({ text: received, closed });
    });

    test('parses a PUB that arrives byte by byte', async () => {
      const socket = openRawClient();
      for (const letter of `${QUIET_CONNECT}SUB a 1\r\nPUB a 5\r\nhello\r\nPING\r\n`) {
        socket.send(letter);
        await new Promise((resolve) => setImmediate(resolve));
      }
      expect(await socket.received('PONG\r\n')).toEqual({ text: 'MSG a 1 5\r\nhello\r\nPONG\r\n', closed: false });
    });

    test('closes a connection that sends a 10 MB line, and keeps serving others', async () => {
      const socket = openRawClient();
      socket.send(`${QUIET_CONNECT}PUB ${'a'.repeat(10_000_000)} 2\r\nhi\r\n`);
      // The error message may be lost, because the broker closes the socket while unread bytes are still in flight.
      const { text, closed } = await socket.received();
      expect(['', LONG_LINE_ERROR]).toContain(text);
      expect(closed).toBe(true);
      const other = openRawClient();
      other.send(`${QUIET_CONNECT}PING\r\n`);
      expect(await other.received('PONG\r\n')).toEqual({ text: 'PONG\r\n', closed: false });
    });

    test('advertises its features in INFO', async () => {
      expect(await openRawClient().info()).toMatchObject({
        headers: true,
        max_payload: 1048576,
        proto: 1,
        go: expect.any(String),
        port: broker.port,
      });
    });

    test('strips headers for a client that does not support them', async () => {
      const socket = openRawClient();
      socket.send(`${QUIET_CONNECT}SUB a 1\r\nPING\r\n`);
      await socket.received('PONG\r\n');
      (await openClient()).publish('a', 'hi', encodeHeaders('\r\nTs-Seq: 1'));
      expect((await socket.received('hi\r\n')).text).toBe('PONG\r\nMSG a 1 2\r\nhi\r\n');
    });

    test('delivers a message once to each matching wildcard subscription', async () => {
      const publisher = await openClient();
      const subscriber = await openClient();
      const received: string[] = [];
      for (const pattern of ['a.b', 'a.*', '*.b', 'a.>', '>', 'a.b.*', 'a', 'x.>'])
        subscriber.subscribe(pattern, ({ subject }) => received.push(`${pattern} ${subject}`));
      await subscriber.flush();
      for (const subject of ['a.b', 'a.b.c', 'a']) publisher.publish(subject, '');
      await publisher.flush();
      await subscriber.flush();
      const expected = [
        'a.b a.b',
        'a.* a.b',
        '*.b a.b',
        'a.> a.b',
        '> a.b',
        'a.> a.b.c',
        '> a.b.c',
        'a.b.* a.b.c',
        'a a',
        '> a',
      ];
      expect(received.sort()).toEqual(expected.sort());
    });

    test('delivers to one member of each queue group and to every plain subscriber', async () => {
      const members = [openRawClient(), openRawClient(), openRawClient()];
      const queues = ['q', 'q', 'r'];
      for (const [i, member] of members.entries())
        member.send(`${QUIET_CONNECT}SUB ${i === 0 ? 'job.*' : 'job.>'} ${queues[i]} 1
PING
`);
      for (const member of members) await member.received('PONG\r\n');
      const publisher = await openClient();
      let outside = 0;
      publisher.subscribe('job.x', () => outside++);
      for (let i = 0; i < 200; i++) publisher.publish('job.x', 'm');
      await publisher.flush();
      const counts: number[] = [];
      for (const member of members) {
        member.send('PING\r\n');
        counts.push((await member.received('m\r\nPONG\r\n')).text.split('MSG job.x 1 1\r\nm\r\n').length - 1);
      }
      expect([counts[0]! + counts[1]!, counts[2], outside]).toEqual([200, 200, 200]);
      expect(Math.min(counts[0]!, counts[1]!)).toBeGreaterThan(0);
    });

    test('preserves headers and the reply subject', async () => {
      const nats = await openClient();
      const received: NatsMessage[] = [];
      nats.subscribe('a', (message) => received.push(message));
      nats.publish('a', 'hi', encodeHeaders('\r\nTs-Seq: 7\r\nTs-Seen: 3'), 'back');
      nats.publish('a', 'plain');
      await nats.flush();
      const read = (message: NatsMessage) => [Buffer.from(message.data).toString(), message.reply, headerText(message)];
      expect(received.map(read)).toEqual([
        ['hi', 'back', 'NATS/1.0\r\nTs-Seq: 7\r\nTs-Seen: 3\r\n\r\n'],
        ['plain', '', ''],
      ]);
    });

    test('sends "no responders" for a request without subscribers, before the next PONG', async () => {
      const nats = await openClient();
      const statuses: boolean[] = [];
      nats.subscribe('back', (message) => statuses.push(isNoResponders(message)));
      nats.publish('unsubscribed', 'hi', undefined, 'back');
      await nats.flush();
      expect(statuses).toEqual([true]);
    });

    test("preserves the order of each publisher's messages", async () => {
      const subscriber = await openClient();
      const received = new Map<string, number[]>([
        ['p0', []],
        ['p1', []],
        ['p2', []],
      ]);
      subscriber.subscribe('p.*', ({ data }) => {
        const [publisherId, number] = Buffer.from(data).toString().split(' ') as [string, string];
        received.get(publisherId)!.push(Number(number));
      });
      await subscriber.flush();
      const publishers = await Promise.all([openClient(), openClient(), openClient()]);
      for (let i = 0; i < 3000; i++) {
        for (const [publisherId, publisher] of publishers.entries())
          publisher.publish(`p.${i % 7}`, `p${publisherId} ${i}`);
        if (i % 100 === 0) await publishers[i % 3]!.flush();
      }
      for (const publisher of publishers) await publisher.flush();
      await subscriber.flush();
      const all = Array.from({ length: 3000 }, (_unused, i) => i);
      expect([...received.values()]).toEqual([all, all, all]);
    });

    test('delivers a 1 MiB message intact', async () => {
      const nats = await openClient();
      const sent = Buffer.alloc(1048576, 'touchstone');
      let got: Uint8Array = new Uint8Array(0);
      nats.subscribe('big', ({ data }) => {
        got = data;
      });
      nats.publish('big', sent);
      await nats.flush();
      expect(Buffer.compare(got, sent)).toBe(0);
    });
  });

  describe('with users', () => {
    const USERS = [
      { user: 'all', password: 'a-secret' },
      {
        user: 'some',
        password: 'b-secret',
        publish: { allow: ['out.some.*', 'ev.some'] },
        subscribe: { allow: ['in.some', 'news.>'], deny: ['news.secret'] },
      },
    ];
    const SOME = 'CONNECT {"verbose":false,"pedantic":false,"user":"some","pass":"b-secret"}\r\n';
    const ALL = 'CONNECT {"verbose":false,"pedantic":false,"user":"all","pass":"a-secret"}\r\n';
    const REFUSED = "-ERR 'Authorization Violation'\r\n";

    let shared: ContractBroker;
    beforeAll(async () => {
      shared = await start({ users: USERS });
    });
    afterAll(() => shared.stop());
    beforeEach(() => {
      broker = shared;
    });

    test.each([
      ['a command before CONNECT', 'PING\r\n', REFUSED],
      ['a CONNECT without a user', `${QUIET_CONNECT}PING\r\n`, REFUSED],
      ['a wrong password', 'CONNECT {"user":"all","pass":"b-secret"}\r\n', REFUSED],
      ['an unknown user', 'CONNECT {"user":"none","pass":""}\r\n', REFUSED],
      ['the right password', `${ALL}PING\r\n`, 'PONG\r\n'],
      [
        "a publication to another user's subject",
        `${SOME}PUB out.other.x 2\r\nhi\r\nPUB out.some.x 2\r\nhi\r\nPING\r\n`,
        `-ERR 'Permissions Violation for Publish to "out.other.x"'\r\nPONG\r\n`,
      ],
      [
        'an empty last token',
        `${SOME}PUB out.some. 0\r\n\r\nPING\r\n`,
        `-ERR 'Permissions Violation for Publish to "out.some."'\r\nPONG\r\n`,
      ],
      ['a wildcard in a publication as an ordinary token', `${SOME}PUB out.some.> 0\r\n\r\nPING\r\n`, 'PONG\r\n'],
      ...['_R_.x', '_GR_.x', '$JS.ACK.x'].map((reply) => [
        `the reserved reply subject ${reply}`,
        `${ALL}PUB a ${reply} 0\r\n\r\nPING\r\n`,
        `-ERR 'Permissions Violation for Publish with Reply of "${reply}"'\r\nPONG\r\n`,
      ]),
      [
        'the reserved queue group',
        `${ALL}SUB a _sys_ 1\r\nPING\r\n`,
        `-ERR 'Permissions Violation for Subscription to "a" using queue "_sys_"'\r\nPONG\r\n`,
      ],
      [
        "a subscription to another user's subjects",
        `${SOME}SUB in.other 1\r\nSUB in.* 2\r\nSUB > q 3\r\nSUB in.some 4\r\nPING\r\n`,
        `-ERR 'Permissions Violation for Subscription to "in.other"'\r\n` +
          `-ERR 'Permissions Violation for Subscription to "in.*"'\r\n` +
          `-ERR 'Permissions Violation for Subscription to ">" using queue "q"'\r\nPONG\r\n`,
      ],
    ])('handles %s', async (_name, sent, received) => {
      const socket = openRawClient();
      socket.send(sent);
      const closed = !received.endsWith('PONG\r\n');
      expect(await socket.received(closed ? undefined : 'PONG\r\n')).toEqual({ text: received, closed });
    });

    test('advertises in INFO that a login is required', async () => {
      expect(await openRawClient().info()).toMatchObject({ auth_required: true });
    });

    test('delivers permitted publications and drops the others', async () => {
      const all = await openClient(USERS[0]);
      const some = await openClient(USERS[1]);
      const received: string[] = [];
      const errors: string[] = [];
      some.onServerError((error) => errors.push(error));
      all.subscribe('>', ({ subject }) => received.push(subject));
      await all.flush();
      for (const subject of ['out.other.x', 'out.some.x', 'out.some', 'out.some.x.y', 'ev.some', 'in.some'])
        some.publish(subject, '');
      await some.flush();
      await all.flush();
      expect(received).toEqual(['out.some.x', 'ev.some']);
      const refused = ['out.other.x', 'out.some', 'out.some.x.y', 'in.some'];
      expect(errors).toEqual(refused.map((subject) => `publish to "${subject}" is not permitted`));
    });

    test('filters denied subjects out of a wildcard subscription', async () => {
      const all = await openClient(USERS[0]);
      const some = await openClient(USERS[1]);
      const received: string[] = [];
      some.subscribe('news.>', ({ subject }) => received.push(subject));
      await some.flush();
      for (const subject of ['news.a', 'news.secret', 'news.secret.b']) all.publish(subject, '');
      await all.flush();
      await some.flush();
      expect(received).toEqual(['news.a', 'news.secret.b']);
    });

    test('the client explains a rejected login', async () => {
      await expect(connectNats(broker.url, { user: 'all', password: 'x' }, 'contract')).rejects.toThrow(
        `cannot connect to the NATS broker at ${broker.url}: the server rejected the user name or password`,
      );
    });
  });

  test('disconnects a client that does not log in in time', async () => {
    await startWithOptions({ users: [{ user: 'u', password: 'p' }], authTimeout: 200 });
    expect(await openRawClient().received()).toEqual({ text: "-ERR 'Authentication Timeout'\r\n", closed: true });
  });

  test('disconnects a client that does not reply to pings', async () => {
    await startWithOptions({ pingInterval: 100, maxPingsOut: 1 });
    const socket = openRawClient();
    socket.send(QUIET_CONNECT);
    const { text, closed } = await socket.received();
    expect({ text: text.replace(/^(PING\r\n)+/, ''), closed }).toEqual({
      text: "-ERR 'Stale Connection'\r\n",
      closed: true,
    });
  });

  test('disconnects a slow consumer and still delivers everything to other subscribers', async () => {
    await startWithOptions({ maxPending: 4 * 1024 * 1024 });
    const slow = openRawClient();
    slow.send(`${QUIET_CONNECT}SUB flood 1\r\nPING\r\n`);
    await slow.received('PONG\r\n');
    slow.pause();
    const publisher = await openClient();
    const subscriber = await openClient();
    let received = 0;
    subscriber.subscribe('flood', () => received++);
    await subscriber.flush();
    const block = Buffer.alloc(512 * 1024, 'x');
    for (let i = 0; i < 64; i++) {
      publisher.publish('flood', block);
      await publisher.flush();
      await subscriber.flush();
    }
    await subscriber.flush();
    expect(received).toBe(64);
    slow.resume();
    const { text, closed } = await slow.received();
    expect(closed).toBe(true);
    expect(text.split('MSG flood').length - 1).toBeLessThan(64);
  });

  test('closes client connections immediately when it stops', async () => {
    await startWithOptions({});
    const nats = await openClient();
    const ended = new Promise<string>((resolve) => nats.onEnd(resolve));
    cleanups.pop();
    cleanups.pop();
    await broker.stop();
    expect(typeof (await ended)).toBe('string');
  });
});
