import { parseIncarnationUser } from '../../nats/broker.js';
import { connectNats, type NatsClient, type NatsMessage } from '../../nats/client.js';
import { type NodeSubject, nodeSubjectPatterns, parseNodeSubject } from '../../nats/subjects.js';
import type { HostListener } from '../host.js';
import { describeClientError } from '../stdio/transport-hints.js';
import { BATCH_DEST, EVENT_DEST, parseBatch } from './batch.js';
import type { IncarnationHandle } from './incarnation-handle.js';
import { type AdmissionOptions, admitMachines } from './join/admission.js';
import { launchNode, type NodeConnection } from './node-connection.js';
import { createLocalLauncher, type NodeExtras } from './node-launcher.js';
import { readOrderHeaders } from './order-headers.js';
import { createSubscriberProbe } from './subscriber-probe.js';

/** The harness's connection to a run's broker, through which it reaches the nodes that use NATS. */
export interface NatsTransport {
  /** Starts an incarnation here, or on the machine that has joined for the node. */
  launch(
    node: string,
    incarnation: number,
    command: readonly string[],
    folder: string,
    now: () => number,
  ): IncarnationHandle;
  /** See JoinedMachines.overdueTime. */
  overdueTime(): number;
  /** Call when all incarnations have ended. */
  close(): Promise<void>;
}

/**
 * A single connection receives everything that nodes publish in the broker's order, which preserves the order of each
 * publisher. Waits for the external nodes, and rejects if one does not join or the broker is unreachable.
 */
export async function openNatsTransport(
  options: AdmissionOptions & { extras(node: string): NodeExtras },
  listener: HostListener,
): Promise<NatsTransport> {
  const { broker, run, extras } = options;
  /** Indexed by node, then by incarnation. */
  const connections = new Map(options.nodes.map((node) => [node.id, [] as NodeConnection[]]));
  const { broken } = listener;

  const client = await connectNats(broker.url, broker.harness, 'touchstone');
  const probe = createSubscriberProbe(client, run);
  client.onServerError((error) =>
    broken(`the NATS broker at ${broker.url} rejected a request from the harness: ${error}`),
  );
  client.onEnd((why) => broken(`the connection to the NATS broker at ${broker.url} ended: ${why}`));
  broker.onCrash(broken);
  const machines = await admitMachines(client, options, broken).catch(async (error: Error) => {
    await client.close();
    throw error;
  });
  broker.onClientError((error) => {
    if (error.kind === 'login-refused') for (const ofNode of connections.values()) ofNode.at(-1)?.noteRefusedLogin();
    const owner = parseIncarnationUser(error.user);
    // A node on an unreachable machine looks like a slow consumer.
    if (owner === undefined || machines.get(owner.node)?.isOverdue()) return;
    if (error.kind === 'oversize')
      listener.reported(owner.node, owner.life, new Uint8Array(), { oversized: `it ${error.detail}` });
    else listener.misbehaved?.(owner.node, owner.life, describeClientError(error));
  });
  subscribeToNodes(client, run, (source, message) => {
    const connection = connections.get(source.node)?.[source.life];
    if (connection === undefined || connection.isEnded) return;
    connection.received(message.data.length);
    if (source.kind === 'out' && source.to === BATCH_DEST) {
      connection.enableBatches();
      return parseBatch(message.data, (dest, payload, order) => {
        if (dest === EVENT_DEST) listener.reported(source.node, source.life, payload, order);
        else listener.published(source.node, source.life, dest, payload, order);
      });
    }
    const claims = readOrderHeaders(message);
    if (source.kind === 'out') listener.published(source.node, source.life, source.to, message.data, claims);
    else listener.reported(source.node, source.life, message.data, claims);
  });
  await client.flush();

  return {
    launch(node, incarnation, command, folder, now) {
      const launcher =
        machines.get(node) ??
        createLocalLauncher({
          run,
          node,
          command,
          folder,
          url: broker.url,
          isUserLogin: broker.kind === 'url',
          extras: extras(node),
          now,
        });
      const connection = launchNode({ node, incarnation, run, launcher }, broker, client, probe, {
        started: () => listener.started(node, incarnation),
        exited: (_, status) => listener.exited(node, incarnation, status),
        broken,
      });
      connections.get(node)![incarnation] = connection;
      return connection;
    },
    overdueTime: machines.overdueTime,
    async close() {
      machines.dismiss();
      await client.close();
    },
  };
}

/** Subscribes to everything that nodes publish. There are few distinct subjects, so each is parsed once and cached. */
function subscribeToNodes(
  client: NatsClient,
  run: string,
  onMessage: (source: NodeSubject, message: NatsMessage) => void,
): void {
  const parsed = new Map<string, NodeSubject | undefined>();
  for (const pattern of nodeSubjectPatterns(run)) {
    client.subscribe(pattern, (message) => {
      const { subject } = message;
      let source = parsed.get(subject);
      if (source === undefined && !parsed.has(subject)) {
        source = parseNodeSubject(run, subject);
        if (parsed.size >= 10_000) parsed.clear();
        parsed.set(subject, source);
      }
      if (source !== undefined) onMessage(source, message);
    });
  }
}
