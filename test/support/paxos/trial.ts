import type { Message } from '../../../src/runtime/node-api/message.js';
import { createTrialClients, type TrialClients } from './clients.js';
import { createTrialFaultInjector } from './fault-injector.js';
import { createTrialNetwork, type TrialProgram } from './simulated-network.js';
import type { WriteResult } from './single-cluster-node.js';
import { createTrialChecker } from './trial-checker.js';

/** One simulated run of clusters under random faults, with clients that retry until they get a result. */
export interface PaxosTrial {
  seed: number;
  program: TrialProgram;
  /** The number of clusters, and the number of nodes in each (`size`). */
  clusters?: number;
  size?: number;
}

export interface PaxosTrialOutcome {
  /** Descriptions of the violations found. */
  problems: string[];
  counts: Record<string, number>;
}

/** How long faults are injected, and how long the clients then have to finish. */
const FAULT_PERIOD_NS = 800e6;
const RECOVERY_TIMEOUT_NS = 4000e6;
/** How long the nodes have at the end to catch up with each other. */
const SETTLE_NS = 150e6;

export function runPaxosTrial({ seed, program, clusters: count = 1, size = 3 }: PaxosTrial): PaxosTrialOutcome {
  const nodesOf = (nth: number) => Array.from({ length: size }, (_, i) => `n${nth * size + i + 1}`);
  const clusters = Object.fromEntries(Array.from({ length: count }, (_, nth) => [`g${nth + 1}`, nodesOf(nth)]));
  const checker = createTrialChecker(clusters);
  const dumped = new Set<string>();
  let clients: TrialClients | undefined;

  function onClientMessage(message: Message): void {
    const { src, dest, body } = message;
    if (body.type === 'dump_ok') {
      dumped.add(src);
      checker.onFinalState(src, body.state as never, body.locks as number);
    } else if (body.type === 'write_ok') {
      const { tx, places, decided } = body as unknown as WriteResult & { tx: string };
      checker.onReply(tx, { places, ...(decided && { decided }) });
    }
    if (dest !== 'harness') clients?.receive(message);
  }

  const network = createTrialNetwork(seed, clusters, program, {
    onClientMessage,
    onSend: checker.onSend,
    onLocalEvent(node, incarnation, event) {
      if (event.kind === 'lead') faults.onElected(node);
      checker.onLocalEvent(node, incarnation, event);
    },
  });
  const faults = createTrialFaultInjector(network);
  const { simulator, schedule } = network;
  schedule(20e6, () => {
    clients = createTrialClients(network, clusters, checker.onRequest);
    faults.start();
  });
  schedule(FAULT_PERIOD_NS, faults.heal);
  const isOver = () => network.isHealed && network.areAllUp && clients!.areDone;
  simulator.run(() => isOver() || simulator.now() > FAULT_PERIOD_NS + RECOVERY_TIMEOUT_NS);
  const isDone = clients!.areDone;
  const settledAt = simulator.now() + SETTLE_NS;
  simulator.run(() => simulator.now() > settledAt);
  for (const id of network.nodes) network.post({ src: 'harness', dest: id, body: { type: 'dump' } });
  simulator.run(() => dumped.size === network.nodes.length || simulator.now() > settledAt + SETTLE_NS);
  const problems = checker.problems();
  if (!isDone) problems.push('no progress: a client is still waiting');
  if (dumped.size < network.nodes.length) problems.push('no progress: a node did not reply to dump');
  return { problems, counts: network.counts };
}
