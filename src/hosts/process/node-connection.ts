import type { Broker } from '../../nats/broker.js';
import type { NatsClient, NatsCredentials } from '../../nats/client.js';
import { eventSubject, inSubject, outSubject } from '../../nats/subjects.js';
import type { ExitStatus } from '../host.js';
import { type NodeProcess, startProcess } from './node-process.js';
import { deliveryHeader } from './order-headers.js';
import type { SubscriberProbe } from './subscriber-probe.js';

/** One life of one node: its process, its subjects, and the moments when it can be spoken to and when it is over. */
export interface NodeConnection {
  readonly node: string;
  readonly incarnation: number;
  /** Nothing of it is handed over any more. */
  readonly isEnded: boolean;
  deliver(delivery: number, payload: Uint8Array): void;
  /** Something that it published has come. */
  received(bytes: number): void;
  end(how: 'stop' | 'kill'): void;
  /** Stops its processes where they stand, or lets them go on. */
  pause(paused: boolean): void;
  /** Resolves when its process is gone and it is over. */
  readonly ended: Promise<void>;
}

export interface NodeLaunchPlan {
  node: string;
  incarnation: number;
  run: string;
  /** Program and arguments. */
  command: readonly string[];
  /** Where its output is kept. */
  folder: string;
  /** Its private folder. */
  dataFolder: string;
}

export interface NodeConnectionListener {
  started(connection: NodeConnection): void;
  exited(connection: NodeConnection, status: ExitStatus): void;
  broken(problem: string): void;
}

/**
 * So many bytes a node may publish until it stands still for a moment, and the harness catches up. What one publishes
 * faster than it can be read waits in the broker, which ends the harness's connection when it is too much.
 */
const MAX_UNREAD_BYTES = 2 * 2 ** 20;

/** Begins a life. It answers through `news`, never from inside this call. */
export function launchNode(
  plan: NodeLaunchPlan,
  broker: Broker,
  client: NatsClient,
  probe: SubscriberProbe,
  listener: NodeConnectionListener,
): NodeConnection {
  const { node, incarnation, run } = plan;
  const subject = inSubject(run, node, incarnation);
  let process: NodeProcess | undefined;
  /** How it was told to end before it had a process. */
  let pendingEnd: 'stop' | 'kill' | undefined;
  let isEnded = false;
  let opened = false;
  /** What waits until its subscription is up; undefined: nothing waits any more. */
  let queued: { delivery: number; payload: Uint8Array }[] | undefined = [];
  let resolveEnded: () => void;
  const ended = new Promise<void>((resolve) => {
    resolveEnded = resolve;
  });

  /** Bytes that came since it last stood still; undefined while it does. */
  let unreadBytes: number | undefined = 0;

  const connection: NodeConnection = {
    node,
    incarnation,
    ended,
    get isEnded() {
      return isEnded;
    },
    deliver(delivery, payload) {
      if (isEnded) return;
      if (queued === undefined) publish(delivery, payload);
      else {
        queued.push({ delivery, payload });
        if (!opened) deliverFirst().catch(fail);
        opened = true;
      }
    },
    received(bytes) {
      if (unreadBytes === undefined) return;
      unreadBytes += bytes;
      if (unreadBytes > MAX_UNREAD_BYTES) catchUp();
    },
    pause: (paused) => process?.pause(paused),
    end(how) {
      if (process === undefined) pendingEnd = how;
      else if (how === 'stop') process.stop();
      else process.kill();
    },
  };

  async function spawnNode(): Promise<void> {
    const credentials = await broker.credentialsFor(node, incarnation);
    if (pendingEnd !== undefined) return finish({ code: null, signal: null, planned: true });
    const environment = {
      ...loginEnvironment(broker.url, credentials),
      TOUCHSTONE_NODE: node,
      TOUCHSTONE_IN: subject,
      TOUCHSTONE_OUT: outSubject(run, node, incarnation),
      TOUCHSTONE_EVENTS: eventSubject(run, node, incarnation),
      TOUCHSTONE_DATA_DIR: plan.dataFolder,
    };
    const { command, folder } = plan;
    process = startProcess({ command, environment, folder, name: `${node}.${incarnation}` }, drainAndFinish);
    listener.started(connection);
  }

  /** The broker answers a flush behind everything that waits for the harness. */
  async function catchUp(): Promise<void> {
    unreadBytes = undefined;
    process?.throttle(true);
    await client.flush().catch(() => undefined);
    process?.throttle(false);
    unreadBytes = 0;
  }

  /** A broker of the user's may be gone, or take less than one message and its header. */
  function publish(delivery: number, payload: Uint8Array): void {
    try {
      client.publish(subject, payload, deliveryHeader(delivery));
    } catch (error) {
      const limit = `it takes ${client.maxPayload()} bytes with headers`;
      fail(
        new Error(
          `the broker did not take a message of ${payload.length} bytes (${limit}): ${(error as Error).message}`,
        ),
      );
    }
  }

  /** The first delivery is repeated until somebody is there to get it; then come those that wait behind it. */
  async function deliverFirst(): Promise<void> {
    const first = queued![0]!;
    const wasReceived = await probe.publishUntilReceived(
      subject,
      first.payload,
      deliveryHeader(first.delivery),
      () => isEnded,
    );
    const waiting = queued!.slice(1);
    queued = undefined;
    if (wasReceived) for (const { delivery, payload } of waiting) publish(delivery, payload);
  }

  /** What it published before its end comes first. Where the broker is gone, there is nothing more to come. */
  async function drainAndFinish(status: ExitStatus): Promise<void> {
    await probe.waitUntilUnsubscribed(subject).catch(() => undefined);
    finish(status);
  }

  function finish(status: ExitStatus): void {
    isEnded = true;
    listener.exited(connection, status);
    resolveEnded();
  }

  function fail(error: Error): void {
    listener.broken(`${node}, life ${incarnation}: ${error.message}`);
    if (process === undefined)
      finish({ code: null, signal: null, planned: false, neverStarted: true, stderrTail: error.message });
  }

  spawnNode().catch(fail);
  return connection;
}

/** How a node finds its broker and logs in there. Clients of NATS take a token from the URL. */
function loginEnvironment(url: string, credentials: NatsCredentials | undefined): Record<string, string> {
  if (credentials === undefined) return { TOUCHSTONE_NATS_URL: url };
  const { user, password } = credentials;
  if (password === undefined) return { TOUCHSTONE_NATS_URL: url.replace('//', `//${encodeURIComponent(user)}@`) };
  return { TOUCHSTONE_NATS_URL: url, TOUCHSTONE_NATS_USER: user, TOUCHSTONE_NATS_PASSWORD: password };
}
