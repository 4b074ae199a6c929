import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EventLine } from '../../src/history/event.js';
import { minimalHeader } from '../../src/history/io/hand-written.js';
import { createRecorder } from '../../src/history/io/recorder/jsonl-recorder.js';
import { fileSink } from '../../src/history/io/recorder/sinks.js';
import { type NodeProcess, startProcess } from '../../src/hosts/process/node-process.js';
import { createProcessHost } from '../../src/hosts/process/process-host.js';
import type { Broker } from '../../src/nats/broker.js';
import { connectNats, encodeHeaders, headerText } from '../../src/nats/client.js';
import { eventSubject, inSubject, outSubject } from '../../src/nats/subjects.js';
import { createRelay, type Relay } from '../../src/run/relay/relay.js';
import { compiledEntry } from '../../src/support/package-root.js';

/** Two node processes connected through a relay. */
export interface RelayRig {
  /** Sends a message to a node, and resolves when a node sends `done` to the harness. */
  request(node: string, body: object): Promise<void>;
  /** Returns the number of events recorded so far. */
  events(): number;
  close(): Promise<void>;
}

export const RIG_RUN_ID = 'bench';
export const RIG_NODES = ['n1', 'n2'];
const COMMAND = [process.execPath, compiledEntry('bench/relaying/load-node.ts')];

const STATUS_LINE = 'NATS/1.0';
const END = '\r\n\r\n';

/**
 * The baseline: forwards headers and payload unchanged over one connection, with no validation, numbering or history.
 */
export async function createForwardingRig(broker: Broker): Promise<RelayRig> {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-bench-'));
  const client = await connectNats(broker.url, broker.harness, 'bare');
  const inbox: Record<string, string> = Object.fromEntries(
    RIG_NODES.map((node) => [node, inSubject(RIG_RUN_ID, node, 1)]),
  );
  let done = () => {};
  client.subscribe(`ts.${RIG_RUN_ID}.out.*.*.*`, (message) => {
    const to = message.subject.slice(message.subject.lastIndexOf('.') + 1);
    if (to === 'harness') done();
    else
      client.publish(
        inbox[to]!,
        message.data,
        encodeHeaders(headerText(message).slice(STATUS_LINE.length, -END.length)),
      );
  });
  await client.flush();
  const ended: Promise<void>[] = [];
  const processes: NodeProcess[] = [];
  for (const node of RIG_NODES) {
    const { user, password } = (await broker.credentialsFor(node, 1))!;
    const environment = {
      TOUCHSTONE_NATS_URL: broker.url,
      TOUCHSTONE_NATS_USER: user,
      TOUCHSTONE_NATS_PASSWORD: password!,
      TOUCHSTONE_NODE: node,
      TOUCHSTONE_IN: inbox[node]!,
      TOUCHSTONE_OUT: outSubject(RIG_RUN_ID, node, 1),
      TOUCHSTONE_EVENTS: eventSubject(RIG_RUN_ID, node, 1),
    };
    ended.push(
      new Promise((resolve) => {
        processes.push(startProcess({ command: COMMAND, environment, folder, name: node }, () => resolve()));
      }),
    );
  }
  return {
    events: () => 0,
    request(node, body) {
      return new Promise((resolve) => {
        const text = JSON.stringify({ src: 'harness', dest: node, body });
        // A process that has just started may not be subscribed yet, so retry until it replies.
        const retry = setInterval(() => client.publish(inbox[node]!, text), 200);
        if ('count' in body) {
          clearInterval(retry);
          client.publish(inbox[node]!, text);
        }
        done = () => {
          clearInterval(retry);
          done = () => {};
          resolve();
        };
      });
    },
    async close() {
      for (const child of processes) child.kill();
      await Promise.all(ended);
      await client.close();
      rmSync(folder, { recursive: true });
    },
  };
}

/** The real host and relay. With `recording`, the history is written to a file, as in a normal run. */
export async function createRelayRig(broker: Broker, recording: boolean): Promise<RelayRig> {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-bench-'));
  let relay: Relay;
  let done = () => {};
  let events = 0;
  const started = new Set<string>();
  let onAllStarted = () => {};
  const nodes = RIG_NODES.map((id) => ({ id, run: { command: COMMAND } }));
  const host = await createProcessHost(
    { broker, run: RIG_RUN_ID, system: 'none', nodes, out: folder },
    {
      started(node) {
        started.add(node);
        if (started.size === RIG_NODES.length) onAllStarted();
      },
      published: (node, life, to, payload, claims) => relay.publish(node, life, to, payload, claims),
      reported: (node, life, payload, claims) => relay.report(node, life, payload, claims),
      exited: () => {},
      broken(problem) {
        throw new Error(problem);
      },
    },
  );
  const header = { ...minimalHeader(), sealed: true, host: 'nats' as const, run: RIG_RUN_ID, nodes: RIG_NODES };
  const recorder = recording ? createRecorder(header, fileSink(join(folder, 'history.jsonl')), host.now) : undefined;
  relay = createRelay({
    seed: 1,
    nodes: RIG_NODES,
    clients: [],
    network: { delay: { constant: 0 }, order: 'fifo', loss: 0, duplicate: 0 },
    faults: [],
    background: [],
    now: host.now,
    schedule: host.schedule,
    applyFault() {},
    record(event: EventLine) {
      events++;
      recorder?.record(event);
    },
    deliver: (to, life, delivery, payload) => (to === 'harness' ? done() : host.deliver(to, life, delivery, payload)),
  });
  relay.started('harness', 1);
  const ready = new Promise<void>((resolve) => {
    onAllStarted = resolve;
  });
  for (const node of RIG_NODES) {
    relay.started(node, 1);
    relay.ready(node);
    host.start(node, 1);
  }
  await ready;
  return {
    events: () => events,
    request(node, body) {
      return new Promise((resolve) => {
        done = resolve;
        relay.publish('harness', 1, node, Buffer.from(JSON.stringify({ src: 'harness', dest: node, body })), {});
      });
    },
    async close() {
      await host.close();
      recorder?.seal({ settled: true });
      rmSync(folder, { recursive: true });
    },
  };
}
