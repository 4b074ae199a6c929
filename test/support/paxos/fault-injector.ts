import type { TrialNetwork } from './simulated-network.js';

/** Injects random, overlapping faults until `heal` is called. */
export interface TrialFaultInjector {
  start(): void;
  heal(): void;
  /** Records a new leader, which some faults target. */
  onElected(node: string): void;
}

/**
 * The partition shapes. Each returns whether the link from `a` to `b` is cut, given a randomly chosen `target` node.
 */
const PARTITIONS: Readonly<
  Record<string, (a: string, b: string, target: string, nodes: readonly string[]) => boolean>
> = {
  isolated: (a, b, target) => a === target || b === target,
  deaf: (_a, b, target) => b === target,
  mute: (a, _b, target) => a === target,
  bridge: (a, b, target) => a !== target && b !== target,
  ring: (a, b, _target, nodes) => (nodes.indexOf(a) + 1) % nodes.length !== nodes.indexOf(b),
  halves: (a, b, target) => a < target !== b < target,
  all: () => true,
};

/** The message types that a node may crash just before sending. */
const CRASH_POINTS = [
  ...['PREPARE', 'ACK', 'NEW-VIEW', 'ACCEPT', 'ACCEPTED', 'COMMIT', 'HEARTBEAT', 'CATCH-UP', 'CHECKPOINT'],
  ...['2PC-PREPARE', '2PC-PREPARED', '2PC-COMMIT', '2PC-ABORT', '2PC-ACK'],
];

export function createTrialFaultInjector(network: TrialNetwork): TrialFaultInjector {
  const { nodes, pick, random, schedule } = network;
  let leader = nodes[0]!;
  /**
   * Pending crashes, in order. After `copies` messages of the first type, the next node to send one crashes instead.
   */
  let crashPoints: { type: string; copies: number }[] = [];

  network.shouldCrash = (_node, type) => {
    const next = crashPoints[0];
    if (next?.type !== type || next.copies-- > 0) return false;
    crashPoints.shift();
    network.cutLinks = new Set();
    network.count(`killed at ${type}`);
    return true;
  };

  function crashAt(...types: string[]): void {
    crashPoints = types.map((type) => ({ type, copies: Math.floor(random() * 3) }));
  }

  function cut(form: string, target: string): void {
    network.count(`partition ${form}`);
    const links = nodes.flatMap((a) =>
      nodes.filter((b) => b !== a && PARTITIONS[form]!(a, b, target, nodes)).map((b) => [a, b]),
    );
    network.cutLinks = new Set(links.map(([a, b]) => `${a}>${b}`));
  }

  function partition(): void {
    cut(pick(Object.keys(PARTITIONS)), pick(nodes));
    schedule(random() * 150e6, () => {
      network.cutLinks = new Set();
    });
  }

  const faults: (() => void)[] = [
    partition,
    partition,
    () => crashAt(pick(CRASH_POINTS)),
    () => crashAt('ACCEPT', 'COMMIT', 'NEW-VIEW'),
    // An isolated leader accepts one value while its successor gets another chosen and crashes before announcing it.
    () => {
      cut('isolated', leader);
      crashAt('COMMIT');
    },
    () => network.kill(pick(nodes), 'kill soon'),
    () => network.pause(pick(nodes), random() * 100e6),
    // The leader resumes after another has been elected, without knowing it.
    () => network.pause(leader, 80e6 + random() * 100e6),
    () => network.simulator.setDisk!(pick(nodes), { fail: pick([0, 0.3]), slow: { constant: pick([0, 5e6]) } }),
    () => {
      for (const id of nodes) network.kill(id, 'kill');
    },
  ];

  function injectNext(): void {
    if (network.isHealed) return;
    pick(faults)();
    schedule(random() * pick([40e6, 240e6]), injectNext);
  }

  return {
    start: injectNext,
    heal() {
      network.isHealed = true;
      network.cutLinks = new Set();
      for (const id of nodes) network.simulator.setDisk!(id, { fail: 0, slow: { constant: 0 } });
    },
    onElected(node) {
      leader = node;
    },
  };
}
