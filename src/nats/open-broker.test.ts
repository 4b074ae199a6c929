import { connect } from 'node:net';
import type { Broker } from './broker.js';
import { parseIncarnationUser } from './broker.js';
import { connectNats } from './client.js';
import type { BrokerClientError } from './client-error.js';
import { findNatsServer } from './find-server.js';
import { openBroker, parseBrokerChoice } from './open-broker.js';
import { eventSubject, inSubject, outSubject } from './subjects.js';

const KINDS = (findNatsServer() === undefined ? ['embedded'] : ['embedded', 'server']) as ('embedded' | 'server')[];
const PLAN = { run: 'r1', nodes: ['n1', 'n2'] };

/** Returns the URLs of brokers that have been started and stopped again, so that connections to them are refused. */
async function stoppedBrokerUrls(count: number): Promise<string[]> {
  const brokers = await Promise.all(Array.from({ length: count }, () => openBroker('embedded', PLAN)));
  await Promise.all(brokers.map((broker) => broker.stop()));
  return brokers.map(({ url }) => url);
}

describe.each(KINDS)('%s', (kind) => {
  let broker: Broker;
  const errors: BrokerClientError[] = [];
  let wake = () => {};
  beforeAll(async () => {
    broker = await openBroker(kind, PLAN);
    broker.onClientError((clientError) => {
      errors.push(clientError);
      wake();
    });
  });
  afterAll(() => broker.stop());
  beforeEach(() => {
    errors.length = 0;
  });

  async function waitUntil(condition: () => boolean): Promise<void> {
    while (!condition()) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  }

  test('enforces identities and has a URL without credentials', () => {
    expect({ kind: broker.kind, identities: broker.identities }).toEqual({ kind, identities: 'enforced' });
    expect(broker.url).toMatch(/^nats:\/\/127\.0\.0\.1:\d+$/);
  });

  test('lets an incarnation use its own subjects and reports its attempts to use others', async () => {
    const harness = await connectNats(broker.url, broker.harness, 'harness');
    const incarnation = await connectNats(broker.url, await broker.credentialsFor('n1', 1), 'n1');
    const received: string[] = [];
    harness.subscribe('>', ({ subject }) => received.push(subject));
    incarnation.subscribe(inSubject('r1', 'n1', 1), ({ subject }) => received.push(`own ${subject}`));
    incarnation.subscribe(inSubject('r1', 'n2', 1), ({ subject }) => received.push(`spy ${subject}`));
    await incarnation.flush();
    await harness.flush();
    const own = [`${outSubject('r1', 'n1', 1)}.n2`, eventSubject('r1', 'n1', 1)];
    const others = [`${outSubject('r1', 'n2', 1)}.n1`, `${outSubject('r1', 'n1', 2)}.n2`, eventSubject('r2', 'n1', 1)];
    for (const subject of [...own, ...others]) incarnation.publish(subject, '{}');
    await incarnation.flush();
    harness.publish(inSubject('r1', 'n1', 1), '{}');
    harness.publish(inSubject('r1', 'n2', 1), '{}');
    await harness.flush();
    await incarnation.flush();
    const inboxes = [inSubject('r1', 'n1', 1), inSubject('r1', 'n2', 1)];
    expect(received.sort()).toEqual([...own, ...inboxes, `own ${inboxes[0]}`].sort());
    await waitUntil(() => errors.length === 4);
    const refused = (word: string, subject: string) => `${word} to "${subject}"`;
    expect(errors.map(({ kind: what, user, detail }) => [what, user, detail]).sort()).toEqual(
      [
        ...others.map((subject) => ['publish-refused', 'n1.1', refused('tried to publish', subject)]),
        ['subscribe-refused', 'n1.1', refused('tried to subscribe', inboxes[1]!)],
      ].sort(),
    );
    await incarnation.close();
    await harness.close();
  });

  test('gives each incarnation its own stable credentials', async () => {
    const first = await broker.credentialsFor('n1', 1);
    const again = await broker.credentialsFor('n1', 1);
    const second = await broker.credentialsFor('n1', 2);
    expect(again).toEqual(first);
    expect([first!.user, second!.user].map(parseIncarnationUser)).toEqual([
      { node: 'n1', life: 1 },
      { node: 'n1', life: 2 },
    ]);
    expect(second!.password).not.toBe(first!.password);
  });

  test.each([
    ['a payload over 8 MiB', 'PUB ts.r1.ev.n2.1 8388609\r\n', 'oversize'],
    ['an unknown command', 'HELLO\r\n', 'protocol-error'],
  ])('reports %s with the user name of its sender', async (_, bytes, what) => {
    const { user, password } = (await broker.credentialsFor('n2', 1))!;
    const socket = connect(Number(new URL(broker.url).port), '127.0.0.1');
    socket.on('error', () => {});
    socket.write(`CONNECT ${JSON.stringify({ user, pass: password, verbose: false })}\r\n${bytes}`);
    await waitUntil(() => errors.length === 1);
    expect(errors.map((clientError) => [clientError.kind, clientError.user])).toEqual([[what, 'n2.1']]);
    socket.destroy();
  });
});

test('parses --nats, and gives the expected format for an invalid value', () => {
  expect(parseBrokerChoice('embedded')).toBe('embedded');
  expect(parseBrokerChoice('server')).toBe('server');
  const servers = ['nats://example.org:4222'];
  expect(parseBrokerChoice('nats://example.org:4222')).toEqual({ servers, credentials: undefined });
  expect(parseBrokerChoice('nats://me:50%off@example.org:4222')).toEqual({
    servers,
    credentials: { user: 'me', password: '50%off' },
  });
  expect(parseBrokerChoice('tls://s3%23cret@a:1, b:2')).toEqual({
    servers: ['tls://a:1', 'tls://b:2'],
    credentials: { user: 's3#cret' },
  });
  const expected = 'expected "embedded", "server" or a URL such as nats://127.0.0.1:4222';
  for (const text of ['', 'embeded', 'localhost:4222', 'http://localhost', 'nats://'])
    expect(() => parseBrokerChoice(text)).toThrow(`invalid broker: ${expected}`);
});

test('an existing broker has a URL without credentials, and shares them among all nodes', async () => {
  const server = await openBroker('embedded', PLAN);
  const { user, password } = server.harness!;
  const broker = await openBroker(parseBrokerChoice(server.url.replace('//', `//${user}:${password}@`)), PLAN);
  const me = { user, password };
  const { kind, url, identities, harness } = broker;
  expect({ kind, url, identities, harness }).toEqual({
    kind: 'url',
    url: server.url,
    identities: 'trusted',
    harness: me,
  });
  expect(await broker.credentialsFor('n1', 1)).toEqual(me);
  await server.stop();
});

test('names the URL when the connection is refused', async () => {
  const [url] = await stoppedBrokerUrls(1);
  await expect(connectNats(url!, undefined, 'x')).rejects.toThrow(
    `cannot connect to the NATS broker at ${url}: connection refused; is the server running?`,
  );
});

test('uses the first reachable server in a list, and names all of them if none is reachable', async () => {
  const broker = await openBroker('embedded', PLAN);
  const [first, second] = (await stoppedBrokerUrls(2)).map((url) => new URL(url).host);
  const { user, password } = broker.harness!;
  const login = `${user}:${password}`;
  const listed = broker.url.replace('//', `//${login}@`).replace('nats://', `nats://${login}@${first},nats://`);
  expect(await openBroker(parseBrokerChoice(listed), PLAN)).toMatchObject({ url: broker.url });
  await broker.stop();
  await expect(openBroker(parseBrokerChoice(`nats://${first},${second}`), PLAN)).rejects.toThrow(
    new RegExp(`${first}: connection refused.*${second}: connection refused`),
  );
});

test('tls:// refuses a server without TLS instead of sending it the password', async () => {
  const broker = await openBroker('embedded', PLAN);
  const address = broker.url.replace('nats:', 'tls:');
  await expect(connectNats(address, broker.harness, 'x')).rejects.toThrow(
    'the server does not support TLS, which tls:// requires',
  );
  await broker.stop();
});

test('explains an invalid NATS_SERVER_BIN', async () => {
  const before = process.env.NATS_SERVER_BIN;
  process.env.NATS_SERVER_BIN = '/no/such/nats-server';
  try {
    await expect(openBroker('server', PLAN)).rejects.toThrow(
      'NATS_SERVER_BIN is set to "/no/such/nats-server", which is not an executable file',
    );
  } finally {
    if (before === undefined) delete process.env.NATS_SERVER_BIN;
    else process.env.NATS_SERVER_BIN = before;
  }
});
