import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseBrokerAddress } from '../../nats/address.js';
import type { Broker } from '../../nats/broker.js';
import { startEmbeddedBroker } from '../../nats/embedded-broker/start.js';
import { findNatsServer } from '../../nats/find-server.js';
import { type BrokerChoice, openBroker } from '../../nats/open-broker.js';
import { decodeEvent, decodeMessage } from '../../node-api/envelope.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { ExitStatus } from '../host.js';
import { createNatsHost, type NatsHost } from './nats-host.js';
import type { NodeCommand } from './node-command.js';

const ECHO: NodeCommand = {
  command: [process.execPath, join(PACKAGE_ROOT, 'src/hosts/process/testdata/echo-node.mjs')],
};

type HostEvent =
  | { started: string }
  | { said: string; to: string; body: Record<string, unknown>; seq?: number; seen?: number }
  | { reported: string; event: Record<string, unknown>; seq?: number; seen?: number }
  | { exited: string; status: ExitStatus }
  | { misbehaved: string; what: string }
  | { broken: string };

/** A host with one node n1 and everything it was told, in order. */
async function startHost(run: NodeCommand, choice: BrokerChoice = 'embedded') {
  const out = mkdtempSync(join(tmpdir(), 'touchstone-host-'));
  const broker: Broker = await openBroker(choice, { run: 'r1', nodes: ['n1'] });
  const news: HostEvent[] = [];
  let wake = () => {};
  const add = (event: HostEvent) => {
    news.push(event);
    wake();
  };
  const host: NatsHost = await createNatsHost(
    { broker, run: 'r1', system: 'mutex-ledger', nodes: [{ id: 'n1', run }], out },
    {
      started: (node, incarnation) => add({ started: `${node}.${incarnation}` }),
      published: (node, incarnation, to, payload, claims) =>
        add({ said: `${node}.${incarnation}`, to, body: decodeMessage(payload).body, ...claims }),
      reported: (node, incarnation, payload, claims) =>
        add({ reported: `${node}.${incarnation}`, event: decodeEvent(payload), ...claims }),
      exited: (node, incarnation, status) => add({ exited: `${node}.${incarnation}`, status }),
      misbehaved: (node, incarnation, what) => add({ misbehaved: `${node}.${incarnation}`, what }),
      broken: (problem) => add({ broken: problem }),
    },
  );
  let deliveries = 0;
  const fixture = {
    host,
    news,
    out,
    broker,
    send(type: string, fields: Record<string, unknown> = {}, incarnation = 1) {
      const body = { type, msg_id: ++deliveries, ...fields };
      host.deliver('n1', incarnation, deliveries, Buffer.from(JSON.stringify({ src: 'harness', dest: 'n1', body })));
    },
    /** Waits until the news are such. */
    async until(condition: () => boolean) {
      while (!condition()) {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    },
    async close() {
      await host.close();
      await broker.stop();
      rmSync(out, { recursive: true, force: true });
    },
  };
  open.push(fixture);
  return fixture;
}

const exitOf = (news: HostEvent[]) => news.find((event) => 'exited' in event) as { exited: string; status: ExitStatus };
const isMessage = (type: string) => (event: HostEvent) => 'said' in event && event.body.type === type;

/** A dead process that nobody has waited for yet does not count. */
function isAlive(pid: number): boolean {
  const state = spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout.trim();
  return state !== '' && !state.startsWith('Z');
}

const open: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const fixture of open.splice(0).reverse()) await fixture.close();
});

/** Every kind of broker that can be had here; the broker contract insists on a nats-server in CI. */
const KINDS = findNatsServer() === undefined ? ['embedded', 'url'] : ['embedded', 'server', 'url'];

/** A URL is that of a broker that somebody else has started. */
async function choiceOf(kind: string): Promise<BrokerChoice> {
  if (kind !== 'url') return kind as 'embedded' | 'server';
  const broker = await startEmbeddedBroker({ users: [{ user: 'me', password: 'it is me' }] });
  open.push({ close: broker.stop });
  return parseBrokerAddress(broker.url.replace('//', '//me:it%20is%20me@'));
}

test.each(KINDS)(
  'over %s: a node is started, spoken to before it listens, and stopped; its claims are read',
  async (kind) => {
    const fixture = await startHost(ECHO, await choiceOf(kind));
    fixture.host.start('n1', 1);
    expect(fixture.news).toEqual([]);
    await fixture.until(() => fixture.news.length === 1);
    fixture.send('init');
    fixture.send('init');
    fixture.send('echo', { word: 'hello' });
    await fixture.until(() => fixture.news.some(isMessage('echo_ok')));
    fixture.host.end('n1', 1, 'stop');
    await fixture.until(() => exitOf(fixture.news) !== undefined);
    expect(fixture.news).toEqual([
      { started: 'n1.1' },
      { said: 'n1.1', to: 'harness', body: { type: 'init_ok', in_reply_to: 1 }, seq: 1, seen: 1 },
      { said: 'n1.1', to: 'harness', body: { type: 'init_ok', in_reply_to: 2 }, seq: 2, seen: 2 },
      { reported: 'n1.1', event: { kind: 'echoed', delivery: 3 }, seq: 3, seen: 3 },
      {
        said: 'n1.1',
        to: 'harness',
        body: { type: 'echo_ok', msg_id: 3, word: 'hello', in_reply_to: 3, delivery: 3 },
        seq: 4,
        seen: 3,
      },
      { exited: 'n1.1', status: { code: null, signal: 'SIGTERM', planned: true } },
    ]);
  },
);

test.each(KINDS)(
  'over %s: everything a life published before its end is handed over before its end is told',
  async (kind) => {
    const fixture = await startHost(ECHO, await choiceOf(kind));
    fixture.host.start('n1', 1);
    fixture.send('init');
    fixture.send('burst', { count: 5000, andExit: true });
    await fixture.until(() => exitOf(fixture.news) !== undefined);
    const said = fixture.news.filter(isMessage('burst_ok')) as unknown as { body: { i: number } }[];
    expect(said.map((event) => event.body.i)).toEqual(Array.from({ length: 5000 }, (_, i) => i + 1));
    expect(fixture.news[fixture.news.length - 1]).toEqual({
      exited: 'n1.1',
      status: { code: 7, signal: null, planned: false },
    });
  },
);

test('a killed life is followed by a new one with its own name and numbers', async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('init');
  await fixture.until(() => fixture.news.some(isMessage('init_ok')));
  fixture.host.end('n1', 1, 'kill');
  await fixture.until(() => exitOf(fixture.news) !== undefined);
  expect(exitOf(fixture.news)).toEqual({ exited: 'n1.1', status: { code: null, signal: 'SIGKILL', planned: true } });
  fixture.host.start('n1', 2);
  fixture.send('init', {}, 2);
  await fixture.until(() => fixture.news.filter(isMessage('init_ok')).length === 2);
  expect(fixture.news[fixture.news.length - 1]).toEqual({
    said: 'n1.2',
    to: 'harness',
    body: { type: 'init_ok', in_reply_to: 2 },
    seq: 1,
    seen: 2,
  });
});

test('who does not stop when asked is killed after two seconds', async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('deaf');
  await fixture.until(() => fixture.news.some(isMessage('deaf_ok')));
  fixture.host.end('n1', 1, 'stop');
  await fixture.until(() => exitOf(fixture.news) !== undefined);
  expect(exitOf(fixture.news).status).toEqual({ code: null, signal: 'SIGKILL', planned: true });
});

test('what it writes is kept up to a limit, and its last words are told', async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('say', { bytes: 20_000_000 });
  await fixture.until(() => fixture.news.some(isMessage('say_ok')));
  fixture.host.end('n1', 1, 'kill');
  await fixture.until(() => exitOf(fixture.news) !== undefined);
  expect(exitOf(fixture.news).status.stderrTail).toBe('these are my last words');
  expect(readFileSync(join(fixture.out, 'n1.1.err.log'), 'utf8')).toBe('these are my last words\n');
  const { size } = statSync(join(fixture.out, 'n1.1.out.log'));
  expect(size).toBeLessThan(4 * 1024 * 1024 + 100);
});

test('a subject that is not its own is refused and reported; headers that are no numbers are NaN', async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('forge', { subject: 'ts.r1.out.n2.1.harness' });
  fixture.send('bad-headers');
  await fixture.until(() => fixture.news.some((event) => 'misbehaved' in event));
  await fixture.until(() => fixture.news.some((event) => 'said' in event));
  expect(fixture.news.filter((event) => 'misbehaved' in event)).toEqual([
    { misbehaved: 'n1.1', what: 'tried to publish to "ts.r1.out.n2.1.harness"' },
  ]);
  expect(fixture.news.filter((event) => 'said' in event)).toEqual([
    { said: 'n1.1', to: 'harness', body: undefined, seq: Number.NaN, seen: Number.NaN },
  ]);
});

test('a program that is not there ends its life with a sentence', async () => {
  const fixture = await startHost({ command: ['/no/such/program'] });
  fixture.host.start('n1', 1);
  await fixture.until(() => exitOf(fixture.news) !== undefined);
  expect(exitOf(fixture.news).status).toEqual({
    code: null,
    signal: null,
    planned: false,
    unborn: true,
    stderrTail: 'cannot run "/no/such/program": no such program',
  });
});

test('closing leaves no process behind, not even one that a wrapper started', async () => {
  const fixture = await startHost({ command: ['/bin/sh', '-c', 'sleep 600 & echo $$ $! >&2; wait; true'] });
  fixture.host.start('n1', 1);
  const log = join(fixture.out, 'n1.1.err.log');
  await fixture.until(() => fixture.news.length === 1);
  let pids: number[] = [];
  while (pids.length < 2) {
    await new Promise((resolve) => setTimeout(resolve, 10));
    pids = readFileSync(log, 'utf8').trim().split(/\s+/).filter(Boolean).map(Number);
  }
  expect(pids.map(isAlive)).toEqual([true, true]);
  await fixture.close();
  // They would sleep for longer than a test may take.
  while (pids.some(isAlive)) await new Promise((resolve) => setTimeout(resolve, 10));
});

test('a reference node runs in our own child entry', async () => {
  const config = { balances: { n1: 10 }, holdMs: 0, hashProfile: 'netstring', decimals: 0 };
  const fixture = await startHost({ reference: true });
  fixture.host.start('n1', 1);
  fixture.send('init', { node_id: 'n1', node_ids: ['n1'], config, seed: 1 });
  await fixture.until(() => fixture.news.some(isMessage('init_ok')));
  expect(fixture.news).toEqual([
    { started: 'n1.1' },
    { said: 'n1.1', to: 'harness', body: { type: 'init_ok', msg_id: 1, in_reply_to: 1 }, seq: 1, seen: 1 },
  ]);
});

test('a node whose connection is cut has ended this life; the next one finds the broker as it was', async () => {
  const config = { balances: { n1: 10 }, holdMs: 0, hashProfile: 'netstring', decimals: 0 };
  const init = { node_id: 'n1', node_ids: ['n1'], config, seed: 1 };
  const fixture = await startHost({ reference: true });
  fixture.host.start('n1', 1);
  fixture.send('init', init);
  await fixture.until(() => fixture.news.some(isMessage('init_ok')));
  fixture.host.disconnectAll!();
  await fixture.until(() => exitOf(fixture.news) !== undefined);
  expect(exitOf(fixture.news).status).toEqual({
    code: 1,
    signal: null,
    planned: false,
    stderrTail: 'n1 lost its broker: the connection was closed',
  });
  fixture.host.start('n1', 2);
  fixture.send('init', init, 2);
  await fixture.until(() => fixture.news.filter(isMessage('init_ok')).length === 2);
  expect(fixture.news.some((event) => 'broken' in event)).toBe(false);
});

test('a broker that refuses the harness is named', async () => {
  const strict = await startEmbeddedBroker({
    users: [{ user: 'me', password: '1', publish: {}, subscribe: { allow: ['mine.>'] } }],
  });
  open.push({ close: strict.stop });
  const fixture = await startHost(ECHO, parseBrokerAddress(strict.url.replace('//', '//me:1@')));
  await fixture.until(() => fixture.news.length === 1);
  const [first] = fixture.news as { broken: string }[];
  expect(first).toEqual({
    broken: `the NATS broker at ${strict.url} refuses the harness: subscription to "_INBOX.ts-r1.*" is not permitted`,
  });
});

test('a broker that takes too little is named', async () => {
  const small = await startEmbeddedBroker({ maxPayload: 1000 });
  open.push({ close: small.stop });
  const fixture = await startHost(ECHO, parseBrokerAddress(small.url));
  fixture.host.start('n1', 1);
  fixture.send('init');
  await fixture.until(() => fixture.news.some(isMessage('init_ok')));
  fixture.host.deliver('n1', 1, 2, Buffer.alloc(1000, ' '));
  // It waits while the host has yet to hear that the first delivery was taken; the answer to that may be here before.
  await fixture.until(() => fixture.news.some((event) => 'broken' in event));
  expect(fixture.news[fixture.news.length - 1]).toEqual({
    broken:
      'n1, life 1: the broker did not take a message of 1000 bytes (it takes 1000 bytes with headers): MAX_PAYLOAD_EXCEEDED',
  });
});

test('a broker that goes away is told once, and the ends of its nodes after it', async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('init');
  await fixture.until(() => fixture.news.some(isMessage('init_ok')));
  await fixture.broker.stop();
  await fixture.until(() => fixture.news.some((event) => 'broken' in event));
  fixture.host.end('n1', 1, 'kill');
  await fixture.until(() => exitOf(fixture.news) !== undefined);
  // The node may have noticed, and gone by itself.
  expect(fixture.news.filter((event) => !('said' in event))).toEqual([
    { started: 'n1.1' },
    { broken: `the connection to the NATS broker at ${fixture.broker.url} ended: the connection was closed` },
    { exited: 'n1.1', status: expect.anything() },
  ]);
});
