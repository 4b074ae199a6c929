import type { Broker } from '../../nats/broker.js';
import type { NatsClient } from '../../nats/client.js';
import { inSubject } from '../../nats/subjects.js';
import type { ExitStatus } from '../host.js';
import { hintAtStdio, LOGIN_HINT } from '../stdio/transport-hints.js';
import { type Batcher, createBatcher, joinMessages } from './batch.js';
import type { IncarnationHandle } from './incarnation-handle.js';
import type { NodeLauncher } from './node-launcher.js';
import type { NodeProcess } from './node-process.js';
import { deliveryHeader } from './order-headers.js';
import type { SubscriberProbe } from './subscriber-probe.js';

/** The harness's handle on one incarnation of a node on NATS: its process and its subjects on the broker. */
export interface NodeConnection extends IncarnationHandle {
  readonly node: string;
  readonly incarnation: number;
  /** True once the exit has been reported. Later publications are ignored. */
  readonly isEnded: boolean;
  /** Sends later deliveries in batches. Call it when the incarnation has published one. */
  enableBatches(): void;
  /** Call when the broker has refused the login of any client. */
  noteRefusedLogin(): void;
  /** Counts the bytes of a publication from the node, for flow control. */
  received(bytes: number): void;
}

export interface NodeLaunchPlan {
  node: string;
  incarnation: number;
  run: string;
  launcher: NodeLauncher;
}

export interface NodeConnectionListener {
  started(connection: NodeConnection): void;
  exited(connection: NodeConnection, status: ExitStatus): void;
  broken(problem: string): void;
}

interface Delivery {
  delivery: number;
  payload: Uint8Array;
}

/**
 * Bytes that a node may publish before it is suspended until the harness has caught up. Unread messages queue in the
 * broker, which disconnects the harness as a slow consumer if there are too many.
 */
const MAX_UNREAD_BYTES = 2 * 2 ** 20;

/** Starts an incarnation of a node. The listener is notified later, never during this call. */
export function launchNode(
  plan: NodeLaunchPlan,
  broker: Broker,
  client: NatsClient,
  probe: SubscriberProbe,
  listener: NodeConnectionListener,
): NodeConnection {
  const { node, incarnation, run, launcher } = plan;
  const subject = inSubject(run, node, incarnation);
  let process: NodeProcess | undefined;
  /** Set if `end` was called before the process was spawned. */
  let pendingEnd: 'stop' | 'kill' | undefined;
  let isEnded = false;
  let opened = false;
  let hasSubscribed = false;
  let wasLoginRefused = false;
  /** The end of stderr, if the process has exited with an error. */
  let failure: string | undefined;
  /** Deliveries that wait for the node to subscribe. Undefined once it has. */
  let queued: Delivery[] | undefined = [];
  let batcher: Batcher<Delivery> | undefined;
  /** Deliveries that wait because the node is paused or being killed. Undefined if it should be running. */
  let held: Delivery[] | undefined;
  let resolveEnded: () => void;
  const ended = new Promise<void>((resolve) => {
    resolveEnded = resolve;
  });

  /** Bytes received since the last catch-up. Undefined during a catch-up. */
  let unreadBytes: number | undefined = 0;

  const connection: NodeConnection = {
    node,
    incarnation,
    ended,
    get isEnded() {
      return isEnded;
    },
    get pid() {
      return isEnded ? undefined : process?.pid;
    },
    deliver(delivery, payload) {
      if (isEnded) return;
      if (queued !== undefined) {
        queued.push({ delivery, payload });
        if (!opened) deliverFirst().catch(fail);
        opened = true;
      } else if (batcher === undefined) publish(delivery, payload);
      else batcher.add({ delivery, payload }, payload.length + 1);
    },
    enableBatches() {
      batcher ??= createBatcher(client.maxPayload(), (batch) => {
        if (!isEnded) publish(batch[0]!.delivery, joinMessages(batch.map(({ payload }) => payload)));
      });
    },
    received(bytes) {
      if (unreadBytes === undefined) return;
      unreadBytes += bytes;
      if (unreadBytes > MAX_UNREAD_BYTES) catchUp();
    },
    noteRefusedLogin() {
      wasLoginRefused = true;
    },
    explainMissingReply() {
      if (hasSubscribed) return undefined;
      return wasLoginRefused ? LOGIN_HINT : hintAtStdio(failure !== undefined, failure ?? '');
    },
    pause(paused) {
      holdDeliveries(paused);
      process?.pause(paused);
    },
    end(how) {
      batcher?.flush();
      holdDeliveries(how === 'kill');
      if (process === undefined) pendingEnd = how;
      else if (how === 'stop') process.stop();
      else process.kill();
    },
  };

  async function spawnNode(): Promise<void> {
    const credentials = await broker.credentialsFor(node, incarnation);
    if (pendingEnd !== undefined) return finish({ code: null, signal: null, planned: true });
    process = launcher.start(incarnation, credentials, drainAndFinish);
    listener.started(connection);
  }

  /** A signal to another machine takes time, during which the node must not handle messages that were sent after it. */
  function holdDeliveries(shouldHold: boolean): void {
    if (!launcher.isRemote) return;
    batcher?.flush();
    const waiting = held ?? [];
    held = shouldHold ? waiting : undefined;
    if (!shouldHold) for (const { delivery, payload } of waiting) publish(delivery, payload);
  }

  /** Suspends the node for one flush, which the broker acknowledges after everything it has queued for the harness. */
  async function catchUp(): Promise<void> {
    unreadBytes = undefined;
    process?.throttle(true);
    await client.flush().catch(() => undefined);
    process?.throttle(false);
    unreadBytes = 0;
  }

  /** Publishing can fail on a user's broker, which may be down or have too small a payload limit. */
  function publish(delivery: number, payload: Uint8Array): void {
    try {
      if (held === undefined) client.publish(subject, payload, deliveryHeader(delivery));
      else held.push({ delivery, payload });
    } catch (error) {
      const limit = `its limit is ${client.maxPayload()} bytes, including headers`;
      fail(
        new Error(`the broker rejected a message of ${payload.length} bytes (${limit}): ${(error as Error).message}`),
      );
    }
  }

  /** Retries the first delivery until the node has subscribed, then publishes the queued ones. */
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
    hasSubscribed = wasReceived;
    if (wasReceived) for (const { delivery, payload } of waiting) publish(delivery, payload);
  }

  /** Reports the exit only after the node's last publications have arrived. If the broker is down, none will. */
  async function drainAndFinish(status: ExitStatus): Promise<void> {
    await probe.waitUntilUnsubscribed(subject).catch(() => undefined);
    finish(status);
  }

  function finish(status: ExitStatus): void {
    isEnded = true;
    if (!status.planned && status.code !== 0) failure = status.stderrTail ?? '';
    listener.exited(connection, status);
    resolveEnded();
  }

  function fail(error: Error): void {
    listener.broken(`${node}, incarnation ${incarnation}: ${error.message}`);
    if (process === undefined)
      finish({ code: null, signal: null, planned: false, neverStarted: true, stderrTail: error.message });
  }

  spawnNode().catch(fail);
  return connection;
}
