import { connectRawClient } from '../../../test/support/nats/brokers.js';
import { connectNats } from '../client.js';
import type { BrokerClientError } from '../client-error.js';
import type { EmbeddedBrokerOptions } from './options.js';
import { type EmbeddedBroker, startEmbeddedBroker } from './start.js';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of cleanups.splice(0).reverse()) await close();
});

async function start(options: Partial<EmbeddedBrokerOptions> = {}) {
  const broker = await startEmbeddedBroker(options);
  const errors: BrokerClientError[] = [];
  let wake = () => {};
  broker.onClientError((clientError) => {
    errors.push(clientError);
    wake();
  });
  cleanups.push(broker.stop);
  return {
    broker,
    /**
     * Stops the broker and returns all errors. A socket can overtake the worker's error messages, but its stop reply
     * cannot.
     */
    async errors() {
      await broker.stop();
      return errors;
    },
    async firstError() {
      while (errors.length === 0) {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
      return errors[0];
    },
  };
}

function openRawClient(broker: EmbeddedBroker) {
  const client = connectRawClient(broker.port);
  cleanups.push(client.close);
  return client;
}

const login = (user: string, password: string) =>
  `CONNECT ${JSON.stringify({ user, pass: password, verbose: false, pedantic: false })}\r\n`;

test('adds and removes users while it runs', async () => {
  const { broker, errors } = await start({ users: [{ user: 'a', password: '1' }] });
  const early = openRawClient(broker);
  early.send(`${login('b', '2')}PING\r\n`);
  expect(await early.received()).toEqual({ text: "-ERR 'Authorization Violation'\r\n", closed: true });
  await broker.addUser({ user: 'b', password: '2', publish: { allow: ['x'] } });
  const late = openRawClient(broker);
  late.send(`${login('b', '2')}PING\r\n`);
  expect(await late.received('PONG\r\n')).toEqual({ text: 'PONG\r\n', closed: false });
  await broker.removeUser('b');
  expect(await late.received()).toEqual({ text: "PONG\r\n-ERR 'Authorization Violation'\r\n", closed: true });
  expect(await errors()).toEqual([{ kind: 'login-refused', user: '', detail: 'a client failed to log in as "b"' }]);
});

test('disconnects all clients except those of one user', async () => {
  const users = ['keeps', 'loses'].map((user) => ({ user, password: '1' }));
  const { broker, errors } = await start({ users });
  const keeps = openRawClient(broker);
  const loses = openRawClient(broker);
  keeps.send(`${login('keeps', '1')}SUB a 1\r\nPING\r\n`);
  loses.send(`${login('loses', '1')}PING\r\n`);
  await keeps.received('PONG\r\n');
  await loses.received('PONG\r\n');
  await broker.disconnectAllExcept('keeps');
  expect(await loses.received()).toEqual({ text: 'PONG\r\n', closed: true });
  keeps.send('PUB a 1\r\nx\r\n');
  expect(await keeps.received('x\r\n')).toEqual({ text: 'PONG\r\nMSG a 1 1\r\nx\r\n', closed: false });
  expect(await errors()).toEqual([]);
});

test('accepts the right token and rejects a wrong one', async () => {
  const { broker } = await start({ token: 'open sesame' });
  const right = openRawClient(broker);
  right.send('CONNECT {"verbose":false,"auth_token":"open sesame"}\r\nPING\r\n');
  expect(await right.received('PONG\r\n')).toEqual({ text: 'PONG\r\n', closed: false });
  const wrong = openRawClient(broker);
  wrong.send('CONNECT {"verbose":false,"auth_token":"open barley"}\r\nPING\r\n');
  expect(await wrong.received()).toEqual({ text: "-ERR 'Authorization Violation'\r\n", closed: true });
});

test('reports a slow consumer with its user name', async () => {
  const { broker, firstError } = await start({ users: [{ user: 'slow', password: '1' }], maxPending: 100_000 });
  const slow = openRawClient(broker);
  slow.send(`${login('slow', '1')}SUB a 1\r\nPING\r\n`);
  await slow.received('PONG\r\n');
  slow.pause();
  const publisher = await connectNats(broker.url, { user: 'slow', password: '1' }, 'publisher');
  cleanups.push(publisher.close);
  const block = Buffer.alloc(90_000);
  for (let i = 0; i < 200; i++) {
    publisher.publish('a', block);
    await publisher.flush();
  }
  const seen = await firstError();
  expect({ ...seen, detail: seen!.detail.replace(/\d+/, 'N') }).toEqual({
    kind: 'slow-consumer',
    user: 'slow',
    detail: 'was disconnected as a slow consumer with N bytes queued',
  });
});

test('disconnects a client that keeps sending commands without reading the responses', async () => {
  const { broker, firstError } = await start({ users: [{ user: 'slow', password: '1' }], maxPending: 100_000 });
  const slow = openRawClient(broker);
  slow.send(`${login('slow', '1')}PING\r\n`);
  await slow.received('PONG\r\n');
  slow.pause();
  for (let i = 0; i < 32; i++) slow.send('PING\r\n'.repeat(100_000));
  expect(await firstError()).toMatchObject({ kind: 'slow-consumer', user: 'slow' });
});

test('limits the number of subscriptions per connection', async () => {
  const { broker, errors } = await start({ users: [{ user: 'a', password: '1' }], maxSubscriptions: 2 });
  const client = openRawClient(broker);
  client.send(`${login('a', '1')}SUB x 1\r\nSUB x 2\r\nSUB x 3\r\nSUB x 2\r\nPUB x 1\r\n.\r\nPING\r\n`);
  const refused = "-ERR 'maximum subscriptions exceeded'\r\n";
  const delivered = 'MSG x 1 1\r\n.\r\nMSG x 2 1\r\n.\r\n';
  expect(await client.received('PONG\r\n')).toEqual({ text: `${refused}${delivered}PONG\r\n`, closed: false });
  expect(await errors()).toEqual([
    { kind: 'subscribe-refused', user: 'a', subject: 'x', detail: 'exceeded the limit of 2 subscriptions' },
  ]);
});

test('pauses only the publisher that floods a backpressure user, and loses no messages', async () => {
  const users: EmbeddedBrokerOptions['users'] = [
    { user: 'reader', password: '1', backpressure: true },
    { user: 'flooder', password: '2' },
    { user: 'other', password: '3' },
  ];
  const { broker, errors } = await start({ users, maxPending: 1024 * 1024 });
  const reader = openRawClient(broker);
  reader.send(`${login('reader', '1')}SUB flood 1\r\nPING\r\n`);
  await reader.received('PONG\r\n');
  reader.pause();
  const flooder = await connectNats(broker.url, { user: 'flooder', password: '2' }, 'flooder');
  const other = await connectNats(broker.url, { user: 'other', password: '3' }, 'other');
  cleanups.push(flooder.close, other.close);
  const block = Buffer.alloc(1024 * 1024, '.');
  for (let i = 0; i < 64; i++) flooder.publish('flood', block);
  let flushed = false;
  const whole = flooder.flush().then(() => {
    flushed = true;
  });
  for (let i = 0; i < 20; i++) await other.flush();
  expect(flushed).toBe(false);
  reader.resume();
  await whole;
  reader.send('PING\r\n');
  const { text, closed } = await reader.received('.\r\nPONG\r\n');
  expect([text.split('MSG flood').length - 1, closed, await errors()]).toEqual([64, false, []]);
});

test('rejects if the port is in use', async () => {
  const { broker } = await start();
  await expect(startEmbeddedBroker({ port: broker.port })).rejects.toThrow(
    `the embedded broker cannot listen: listen EADDRINUSE: address already in use 127.0.0.1:${broker.port}`,
  );
});

test('can be stopped twice, and rejects requests afterwards', async () => {
  const { broker } = await start();
  await Promise.all([broker.stop(), broker.stop()]);
  await expect(broker.addUser({ user: 'a', password: '1' })).rejects.toThrow('the embedded broker stopped');
});
