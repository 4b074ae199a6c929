import type { TrialNetwork } from './simulated-network.js';

/** All that can go wrong, one after the other and at once, until there is peace. */
export interface TrialFaultInjector {
  start(): void;
  /** Heals everything. */
  heal(): void;
  /** A node has come to lead its cluster. */
  onElected(node: string): void;
}

/** A partition: whether a link is cut, for a node drawn for it. */
const PARTITIONS: Readonly<
  Record<string, (a: string, b: string, target: string, nodes: readonly string[]) => boolean>
> = {
  isolated: (a, b, target) => a === target || b === target,
  deaf: (_a, b, target) => b === target,
  mute: (a, _b, target) => a === target,
  bridge: (a, b, target) => a !== target && b !== target,
  ring: (a, b, _one, nodes) => (nodes.indexOf(a) + 1) % nodes.length !== nodes.indexOf(b),
  halves: (a, b, target) => a < target !== b < target,
  all: () => true,
};

/** What a node may be about to say when it falls. */
const CRASH_POINTS = [
  ...['PREPARE', 'ACK', 'NEW-VIEW', 'ACCEPT', 'ACCEPTED', 'COMMIT', 'HEARTBEAT', 'CATCH-UP', 'CHECKPOINT'],
  ...['2PC-PREPARE', '2PC-PREPARED', '2PC-COMMIT', '2PC-ABORT', '2PC-ACK'],
];

export function createTrialFaultInjector(network: TrialNetwork): TrialFaultInjector {
  const { nodes, pick, random, schedule } = network;
  let leader = nodes[0]!;
  /** Whoever says the first of these falls, after so many copies of it. */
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
    // What a leader accepts that is cut off meets what its successor has had chosen, and told nobody.
    () => {
      cut('isolated', leader);
      crashAt('COMMIT');
    },
    () => network.kill(pick(nodes), 'kill soon'),
    () => network.pause(pick(nodes), random() * 100e6),
    // It goes on as if nothing had happened, when somebody else leads.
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
