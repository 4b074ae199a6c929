import type { DiskFaults } from '../node-api/machine-faults.js';
import type { Fault, FaultTargets } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

export interface DiskFaultOptions {
  nodes: string[];
  /** The disk's behavior while the fault is active. The history records it under this key. */
  ills: DiskFaults;
}

/** Builds a fault that changes the behavior of some nodes' disks. Only the simulator supports such faults. */
export function createDiskFault(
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
    unsupported: () => ({
      nats: 'Touchstone cannot inject faults into a real disk, and killing a process loses no writes',
    }),
    breaks: () => ({}),
  };
}
