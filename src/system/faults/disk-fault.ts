import { DISTRIBUTION_SCHEMA, parseDistribution } from '../../hosts/node-api/duration.js';
import { DEFAULT_TEAR_PROBABILITY, type DiskFaults } from '../../hosts/node-api/machine-faults.js';
import { type Fault, FaultError, type FaultTargets } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

interface DiskFaultOptions {
  nodes: string[];
  /** The disk's behavior while the fault is active. The history records it under this key. */
  ills: DiskFaults;
}

/** A crash interrupts the disk in the middle of a write. */
export const tornWrite = createDiskFault({
  name: 'torn-write',
  says: `makes every crash of the given nodes (n2, [n1, n2] or a role) tear their files: any subset of the unsynced pages or sectors survives, and a file that grew may end in zeros. Without this fault, a file is torn with a probability of ${DEFAULT_TEAR_PROBABILITY * 100}%. On a member, it changes only power-loss, which may then also tear a file that was never synced, and undo unsynced creations and renames`,
  faulty: () => ({ tear: 1 }),
  healthy: { tear: DEFAULT_TEAR_PROBABILITY },
});

/** Syncs return an error instead of making writes durable. */
export const failedSync = createDiskFault({
  name: 'failed-sync',
  says: 'makes disk syncs fail on the given nodes (n2, [n1, n2] or a role); "probability" sets the chance that a sync fails (default 1)',
  siblings: { probability: { type: 'number', minimum: 0, maximum: 1 } },
  faulty: ({ probability = 1 }) => ({ fail: probability as number }),
  healthy: { fail: 0 },
});

/** Added sync latency. */
export const slowSync = createDiskFault({
  name: 'slow-sync',
  says: 'slows down disk syncs on the given nodes (n2, [n1, n2] or a role); "by" sets the latency added to each sync (default {uniform: [5ms, 50ms]})',
  siblings: { by: DISTRIBUTION_SCHEMA },
  faulty({ by }) {
    if (by === undefined) return { slow: { uniform: [5e6, 50e6] } };
    const slow = parseDistribution(by);
    if (slow !== undefined) return { slow };
    throw new FaultError('expected a duration such as 80ms, {uniform: [1ms, 9ms]} or {exponential: 5ms}', ['by']);
  },
  healthy: { slow: undefined },
});

/** The node's link enforces this fault. The disk interface of built-in nodes has no such error, so it misses them. */
export const diskFull = createDiskFault({
  name: 'disk-full',
  says: 'makes creating or growing a file fail with ENOSPC on the given nodes (n2, [n1, n2] or a role); built-in nodes are not affected',
  faulty: () => ({ full: true }),
  healthy: { full: false },
});

/** Disk corruption: a crash damages data that had already been synced. */
export const bitFlip = createDiskFault({
  name: 'bit-flip',
  says: 'flips random bits on the disks of the given nodes (n2, [n1, n2] or a role) each time they crash; "bits" sets how many (default 1)',
  siblings: { bits: { type: 'integer', minimum: 1, maximum: 64 } },
  faulty: ({ bits = 1 }) => ({ flip: bits as number }),
  healthy: { flip: 0 },
});

/** Builds a fault that changes the behavior of some nodes' simulated disks. */
function createDiskFault(
  definition: Pick<Fault, 'name' | 'says' | 'siblings'> & {
    /** Returns the disk's behavior while the fault is active. Throws FaultError if an option is invalid. */
    faulty(siblings: Record<string, unknown>): DiskFaults;
    /** The behavior to restore when the fault ends. */
    healthy: DiskFaults;
  },
): Fault<DiskFaultOptions> {
  const { name, says, siblings, faulty, healthy } = definition;
  return {
    name,
    says,
    schema: NODES_SCHEMA,
    ...(siblings && { siblings }),
    lasting: true,
    resolve: (value, values, targets) => ({ nodes: parseNodeList(value, name, targets), ills: faulty(values) }),
    bind: bindNodes,
    sample: (targets: FaultTargets, random) => ({ [name]: randomNode(targets, random) }),
    decide: () => undefined,
    actions: ({ nodes, ills }) => ({
      begin: nodes.map((node) => ({ do: 'disk', node, faults: ills })),
      end: nodes.map((node) => ({ do: 'disk', node, faults: healthy })),
    }),
  };
}
