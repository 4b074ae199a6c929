import { resolve } from 'node:path';
import type { Broker } from '../../nats/broker.js';
import { inheritForNode } from '../../support/processes/inherited-variables.js';
import { maskSecretsInFolder } from '../../support/secrets/redact-bytes.js';
import type { Host, HostListener } from '../host.js';
import { payloadBytes } from '../node-api/envelope.js';
import { usesStdio } from '../node-api/transport.js';
import type { IncarnationHandle } from './incarnation-handle.js';
import type { AdmissionOptions } from './join/admission.js';
import { startLagMeter } from './lag-meter.js';
import { openNatsTransport } from './nats-transport.js';
import { type NodeCommand, nodeCommandLine } from './node-command.js';
import { dataFolderOf, type NodeExtras } from './node-launcher.js';
import { createRealTimeScheduler } from './real-time-scheduler.js';
import { launchStdioNode } from './stdio-connection.js';

export interface ProcessHostOptions
  extends Pick<AdmissionOptions, 'external' | 'systemFile' | 'onJoin' | 'onProgress' | 'signal'> {
  /** Stays open when the host is closed. Not needed if all nodes use stdio and none is external. */
  broker: Broker | undefined;
  /** The run ID that the broker was opened with. */
  run: string;
  system: string;
  /** `inherited` replaces what a node usually inherits of this process's environment. */
  nodes: readonly { id: string; run: NodeCommand; inherited?: Record<string, string> }[];
  /** An existing folder for each incarnation's logs (`n1.1.out.log`, `n1.1.err.log`) and each node's data folder. */
  out: string;
  /** Called at each launch, because a setup command may define variables after the host has been created. */
  extras?: (() => NodeExtras) | undefined;
}

export interface ProcessHost extends Host {
  /** Kills the remaining processes, waits for them, and disconnects. The listener is not notified after this call. */
  close(): Promise<void>;
}

/**
 * Runs nodes as processes, each on NATS or on stdio. Waits for the external nodes, and rejects if one does not join or the
 * broker is unreachable.
 */
export async function createProcessHost(options: ProcessHostOptions, listener: HostListener): Promise<ProcessHost> {
  const { broker, system, external } = options;
  const folder = resolve(options.out);
  const commands = new Map(
    options.nodes.map((node) => [node.id, nodeCommandLine(node.run, options.systemFile ?? system)]),
  );
  // An external node is reached through the broker, whatever its transport on its own machine.
  const stdioNodes = new Set(
    options.nodes.filter(({ id, run }) => usesStdio(run) && !external?.nodes.includes(id)).map(({ id }) => id),
  );
  /** Indexed by node, then by incarnation. */
  const handles = new Map(options.nodes.map((node) => [node.id, [] as IncarnationHandle[]]));
  let closing: Promise<void> | undefined;
  let isBroken = false;

  const untilClosed: HostListener = {
    started: (node, incarnation) => closing ?? listener.started(node, incarnation),
    published: (node, incarnation, to, payload, order) =>
      closing ?? listener.published(node, incarnation, to, payload, order),
    reported: (node, incarnation, payload, order) => closing ?? listener.reported(node, incarnation, payload, order),
    exited: (node, incarnation, status) => closing ?? listener.exited(node, incarnation, status),
    misbehaved: (node, incarnation, what) => closing ?? listener.misbehaved?.(node, incarnation, what),
    broken(problem) {
      if (closing === undefined && !isBroken) listener.broken(problem);
      isBroken = true;
    },
  };
  const nats = broker && (await openNatsTransport({ ...options, broker, extras }, untilClosed));
  const scheduler = createRealTimeScheduler();
  const lagMeter = startLagMeter(scheduler.now, () =>
    [...handles.values()].flatMap((incarnations) => incarnations.at(-1)?.pid ?? []),
  );

  function extras(node: string): NodeExtras {
    const { run, inherited } = options.nodes.find(({ id }) => id === node)!;
    const own = inherited ?? inheritForNode('command' in run ? run.inheritEnv : []);
    const added = options.extras?.();
    return { ...added, environment: { ...own, ...added?.environment } };
  }

  async function close(): Promise<void> {
    scheduler.clear();
    lagMeter.stop();
    const all = [...handles.values()].flatMap((incarnations) => Object.values(incarnations));
    for (const handle of all) handle.end('kill');
    await Promise.all(all.map((handle) => handle.ended));
    for (const { id } of options.nodes) maskSecretsInFolder(dataFolderOf(folder, id));
    await nats?.close();
  }

  return {
    kind: 'nats',
    now: scheduler.now,
    schedule: scheduler.schedule,
    // A node whose machine cannot be heard is not slow either.
    lagTime: () => lagMeter.lagTime() + (nats?.overdueTime() ?? 0),
    start(node, incarnation) {
      const command = commands.get(node);
      if (command === undefined) throw new Error(`unknown node "${node}"`);
      handles.get(node)![incarnation] = stdioNodes.has(node)
        ? launchStdioNode({ node, incarnation, command, folder, extras: extras(node), now: scheduler.now }, untilClosed)
        : nats!.launch(node, incarnation, command, folder, scheduler.now);
    },
    end(node, incarnation, how) {
      // A real process cannot be crashed at an exact point, so `kill` and `kill soon` are the same.
      handles.get(node)?.[incarnation]?.end(how === 'stop' ? 'stop' : 'kill');
    },
    pause(node, incarnation, paused) {
      handles.get(node)?.[incarnation]?.pause(paused);
    },
    deliver(node, incarnation, delivery, payload) {
      handles.get(node)?.[incarnation]?.deliver(delivery, payloadBytes(payload));
    },
    countUnread: (node, incarnation) => handles.get(node)?.[incarnation]?.countUnread?.() ?? 0,
    explainMissingReply: (node, incarnation) => handles.get(node)?.[incarnation]?.explainMissingReply(),
    disconnectAll: () => broker?.disconnectNodes?.(),
    close: () => (closing ??= close()),
  };
}
