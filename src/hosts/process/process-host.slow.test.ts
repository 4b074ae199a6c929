import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseBrokerAddress } from '../../nats/address.js';
import type { Broker } from '../../nats/broker.js';
import { startEmbeddedBroker } from '../../nats/embedded-broker/start.js';
import { findNatsServer } from '../../nats/find-server.js';
import { type BrokerChoice, openBroker } from '../../nats/open-broker.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { ExitStatus } from '../host.js';
import { decodeEvent, decodeMessage } from '../node-api/envelope.js';
import type { NodeCommand } from './node-command.js';
import { createProcessHost, type ProcessHost } from './process-host.js';

const ECHO: NodeCommand = {
  command: [process.execPath, join(PACKAGE_ROOT, 'src/hosts/process/testdata/echo-node.mjs')],
};

type HostEvent =
  | { started: string }
  | { published: string; to: string; body: Record<string, unknown>; seq?: number; seen?: number }
  | { reported: string; event: Record<string, unknown>; seq?: number; seen?: number }
  | { exited: string; status: ExitStatus }
  | { misbehaved: string; what: string }
  | { broken: string };

/** Starts a host for a single node n1, and collects the listener's notifications in order. */
async function startHost(run: NodeCommand, choice: BrokerChoice = 'embedded') {
  const out = mkdtempSync(join(tmpdir(), 'touchstone-host-'));
  const broker: Broker = await openBroker(choice, { run: 'r1', nodes: ['n1'] });
  const events: HostEvent[] = [];
  let wake = () => {};
  const add = (event: HostEvent) => {
    events.push(event);
    wake();
  };
  const host: ProcessHost = await createProcessHost(
    { broker, run: 'r1', system: 'mutex-ledger', nodes: [{ id: 'n1', run }], out },
    {
      started: (node, incarnation) => add({ started: `${node}.${incarnation}` }),
      published: (node, incarnation, to, payload, claims) =>
        add({ published: `${node}.${incarnation}`, to, body: decodeMessage(payload).body, ...claims }),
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
    events,
    out,
    broker,
    send(type: string, fields: Record<string, unknown> = {}, incarnation = 1) {
      const body = { type, msg_id: ++deliveries, ...fields };
      host.deliver('n1', incarnation, deliveries, Buffer.from(JSON.stringify({ src: 'harness', dest: 'n1', body })));
    },
    /** Waits until the condition holds, rechecking it after each notification. */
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

const exitOf = (events: HostEvent[]) =>
  events.find((event) => 'exited' in event) as { exited: string; status: ExitStatus };
const isMessage = (type: string) => (event: HostEvent) => 'published' in event && event.body.type === type;

/** Zombie processes count as dead. */
function isAlive(pid: number): boolean {
  const state = spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout.trim();
  return state !== '' && !state.startsWith('Z');
}

const open: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const fixture of open.splice(0).reverse()) await fixture.close();
});

/** The brokers available on this machine. In CI, the broker contract tests ensure that nats-server is installed. */
const KINDS = findNatsServer() === undefined ? ['embedded', 'url'] : ['embedded', 'server', 'url'];

/** For `url`, starts a separate broker that stands in for one that the user runs. */
async function choiceOf(kind: string): Promise<BrokerChoice> {
  if (kind !== 'url') return kind as 'embedded' | 'server';
  const broker = await startEmbeddedBroker({ users: [{ user: 'me', password: 'pw 7 of me' }] });
  open.push({ close: broker.stop });
  return parseBrokerAddress(broker.url.replace('//', '//me:pw%207%20of%20me@'));
}

test.each(KINDS)(
  '%s broker: starts a node, queues deliveries until it subscribes, parses its headers, and stops it',
  async (kind) => {
    const fixture = await startHost(ECHO, await choiceOf(kind));
    fixture.host.start('n1', 1);
    expect(fixture.events).toEqual([]);
    await fixture.until(() => fixture.events.length === 1);
    fixture.send('init');
    fixture.send('init');
    fixture.send('echo', { word: 'hello' });
    await fixture.until(() => fixture.events.some(isMessage('echo_ok')));
    fixture.host.end('n1', 1, 'stop');
    await fixture.until(() => exitOf(fixture.events) !== undefined);
    expect(fixture.events).toEqual([
      { started: 'n1.1' },
      { published: 'n1.1', to: 'harness', body: { type: 'init_ok', in_reply_to: 1 }, seq: 1, seen: 1 },
      { published: 'n1.1', to: 'harness', body: { type: 'init_ok', in_reply_to: 2 }, seq: 2, seen: 2 },
      { reported: 'n1.1', event: { kind: 'echoed', delivery: 3 }, seq: 3, seen: 3 },
      {
        published: 'n1.1',
        to: 'harness',
        body: { type: 'echo_ok', msg_id: 3, word: 'hello', in_reply_to: 3, delivery: 3 },
        seq: 4,
        seen: 3,
      },
      { exited: 'n1.1', status: { code: null, signal: 'SIGTERM', planned: true } },
    ]);
  },
);

test.each(KINDS)("%s broker: reports a node's exit only after everything that it published", async (kind) => {
  const fixture = await startHost(ECHO, await choiceOf(kind));
  fixture.host.start('n1', 1);
  fixture.send('init');
  fixture.send('burst', { count: 5000, andExit: true });
  await fixture.until(() => exitOf(fixture.events) !== undefined);
  const published = fixture.events.filter(isMessage('burst_ok')) as unknown as { body: { i: number } }[];
  expect(published.map((event) => event.body.i)).toEqual(Array.from({ length: 5000 }, (_, i) => i + 1));
  expect(fixture.events[fixture.events.length - 1]).toEqual({
    exited: 'n1.1',
    status: { code: 7, signal: null, planned: false },
  });
});

test('restarts a killed node as a new incarnation with its own sequence numbers', async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('init');
  await fixture.until(() => fixture.events.some(isMessage('init_ok')));
  fixture.host.end('n1', 1, 'kill');
  await fixture.until(() => exitOf(fixture.events) !== undefined);
  expect(exitOf(fixture.events)).toEqual({ exited: 'n1.1', status: { code: null, signal: 'SIGKILL', planned: true } });
  fixture.host.start('n1', 2);
  fixture.send('init', {}, 2);
  await fixture.until(() => fixture.events.filter(isMessage('init_ok')).length === 2);
  expect(fixture.events[fixture.events.length - 1]).toEqual({
    published: 'n1.2',
    to: 'harness',
    body: { type: 'init_ok', in_reply_to: 2 },
    seq: 1,
    seen: 2,
  });
});

test('kills a node that ignores SIGTERM after two seconds', async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('ignore-sigterm');
  await fixture.until(() => fixture.events.some(isMessage('ignore-sigterm_ok')));
  fixture.host.end('n1', 1, 'stop');
  await fixture.until(() => exitOf(fixture.events) !== undefined);
  expect(exitOf(fixture.events).status).toEqual({ code: null, signal: 'SIGKILL', planned: true });
});

test("truncates a node's log at the limit, and reports the tail of its stderr", async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('print', { bytes: 20_000_000 });
  await fixture.until(() => fixture.events.some(isMessage('print_ok')));
  fixture.host.end('n1', 1, 'kill');
  await fixture.until(() => exitOf(fixture.events) !== undefined);
  expect(exitOf(fixture.events).status.stderrTail).toBe('the last line on stderr');
  expect(readFileSync(join(fixture.out, 'n1.1.err.log'), 'utf8')).toBe('the last line on stderr\n');
  expect(readFileSync(join(fixture.out, 'n1.1.err.times'), 'utf8')).toMatch(/^1 \d+\n$/);
  const { size } = statSync(join(fixture.out, 'n1.1.out.log'));
  expect(size).toBeLessThan(4 * 1024 * 1024 + 100);
});

test("reports a publication on another node's subject, and parses invalid headers as NaN", async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('forge', { subject: 'ts.r1.out.n2.1.harness' });
  fixture.send('bad-headers');
  await fixture.until(() => fixture.events.some((event) => 'misbehaved' in event));
  await fixture.until(() => fixture.events.some((event) => 'published' in event));
  expect(fixture.events.filter((event) => 'misbehaved' in event)).toEqual([
    { misbehaved: 'n1.1', what: 'tried to publish to "ts.r1.out.n2.1.harness"' },
  ]);
  expect(fixture.events.filter((event) => 'published' in event)).toEqual([
    { published: 'n1.1', to: 'harness', body: undefined, seq: Number.NaN, seen: Number.NaN },
  ]);
});

test('reports a missing program as an exit with an explanation', async () => {
  const fixture = await startHost({ command: ['/no/such/program'] });
  fixture.host.start('n1', 1);
  await fixture.until(() => exitOf(fixture.events) !== undefined);
  expect(exitOf(fixture.events).status).toEqual({
    code: null,
    signal: null,
    planned: false,
    neverStarted: true,
    stderrTail: 'cannot run "/no/such/program": no such program',
  });
});

test("kills all processes on close, including a wrapper's children", async () => {
  const fixture = await startHost({ command: ['/bin/sh', '-c', 'sleep 600 & echo $$ $! >&2; wait; true'] });
  fixture.host.start('n1', 1);
  const log = join(fixture.out, 'n1.1.err.log');
  await fixture.until(() => fixture.events.length === 1);
  let pids: number[] = [];
  while (pids.length < 2) {
    await new Promise((resolve) => setTimeout(resolve, 10));
    pids = readFileSync(log, 'utf8').trim().split(/\s+/).filter(Boolean).map(Number);
  }
  expect(pids.map(isAlive)).toEqual([true, true]);
  await fixture.close();
  // If the processes survive, they outlast the test's timeout.
  while (pids.some(isAlive)) await new Promise((resolve) => setTimeout(resolve, 10));
});

test('runs a reference node through child.ts', async () => {
  const config = { balances: { n1: 10 }, holdMs: 0, hashProfile: 'netstring', decimals: 0 };
  const fixture = await startHost({ reference: true });
  fixture.host.start('n1', 1);
  fixture.send('init', { node_id: 'n1', node_ids: ['n1'], config, seed: 1 });
  await fixture.until(() => fixture.events.some(isMessage('init_ok')));
  expect(fixture.events).toEqual([
    { started: 'n1.1' },
    { published: 'n1.1', to: 'harness', body: { type: 'init_ok', msg_id: 1, in_reply_to: 1 }, seq: 1, seen: 1 },
  ]);
});

test('a node exits when it is disconnected, and its next incarnation can connect', async () => {
  const config = { balances: { n1: 10 }, holdMs: 0, hashProfile: 'netstring', decimals: 0 };
  const init = { node_id: 'n1', node_ids: ['n1'], config, seed: 1 };
  const fixture = await startHost({ reference: true });
  fixture.host.start('n1', 1);
  fixture.send('init', init);
  await fixture.until(() => fixture.events.some(isMessage('init_ok')));
  fixture.host.disconnectAll!();
  await fixture.until(() => exitOf(fixture.events) !== undefined);
  expect(exitOf(fixture.events).status).toEqual({
    code: 1,
    signal: null,
    planned: false,
    stderrTail: 'n1 lost its connection to the broker: the connection was closed',
  });
  fixture.host.start('n1', 2);
  fixture.send('init', init, 2);
  await fixture.until(() => fixture.events.filter(isMessage('init_ok')).length === 2);
  expect(fixture.events.some((event) => 'broken' in event)).toBe(false);
});

test("reports a broker that denies the harness's subscription", async () => {
  const strict = await startEmbeddedBroker({
    users: [{ user: 'me', password: '1', publish: {}, subscribe: { allow: ['mine.>'] } }],
  });
  open.push({ close: strict.stop });
  const fixture = await startHost(ECHO, parseBrokerAddress(strict.url.replace('//', '//me:1@')));
  await fixture.until(() => fixture.events.length === 1);
  const [first] = fixture.events as { broken: string }[];
  expect(first).toEqual({
    broken: `the NATS broker at ${strict.url} rejected a request from the harness: subscription to "_INBOX.ts-r1.*" is not permitted`,
  });
});

test('reports a broker whose payload limit is too low', async () => {
  const small = await startEmbeddedBroker({ maxPayload: 1000 });
  open.push({ close: small.stop });
  const fixture = await startHost(ECHO, parseBrokerAddress(small.url));
  fixture.host.start('n1', 1);
  fixture.send('init');
  await fixture.until(() => fixture.events.some(isMessage('init_ok')));
  fixture.host.deliver('n1', 1, 2, Buffer.alloc(1000, ' '));
  // init_ok can arrive before the host learns that init was received, so this delivery may be queued at first.
  await fixture.until(() => fixture.events.some((event) => 'broken' in event));
  expect(fixture.events[fixture.events.length - 1]).toEqual({
    broken:
      'n1, incarnation 1: the broker rejected a message of 1000 bytes (its limit is 1000 bytes, including headers): MAX_PAYLOAD_EXCEEDED',
  });
});

test("reports a lost broker once, and then the nodes' exits", async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('init');
  await fixture.until(() => fixture.events.some(isMessage('init_ok')));
  await fixture.broker.stop();
  await fixture.until(() => fixture.events.some((event) => 'broken' in event));
  fixture.host.end('n1', 1, 'kill');
  await fixture.until(() => exitOf(fixture.events) !== undefined);
  // The exit status varies, because the node may have exited on its own first.
  expect(fixture.events.filter((event) => !('published' in event))).toEqual([
    { started: 'n1.1' },
    { broken: `the connection to the NATS broker at ${fixture.broker.url} ended: the connection was closed` },
    { exited: 'n1.1', status: expect.anything() },
  ]);
});

test('delivers batches to a node once it has published one, and passes on each line separately', async () => {
  const fixture = await startHost(ECHO);
  fixture.host.start('n1', 1);
  fixture.send('init');
  fixture.send('batch');
  await fixture.until(() => fixture.events.some(isMessage('batch_ok')));
  for (let i = 0; i < 3; i++) fixture.send('echo');
  await fixture.until(() => fixture.events.length === 6);
  expect(fixture.events.slice(2)).toEqual([
    { published: 'n1.1', to: 'harness', body: { type: 'batch_ok' }, seq: 2 },
    ...[3, 4, 5].map((n) => ({ reported: 'n1.1', event: { kind: 'batched', of: 3 }, seq: n, seen: n })),
  ]);
});
