import type { DiskFaults } from '../node-api/machine-faults.js';
import type { Fault, FaultTargets } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

export interface DiskFaultOptions {
  nodes: string[];
  ills: DiskFaults;
}

/** What all faults of disks have in common: whose disks they are, and that only a simulated one can be disturbed. */
export function createDiskFault(
  definition: Pick<Fault, 'name' | 'says' | 'siblings'> & {
    /** Throws FaultError. */
    ills(siblings: Record<string, unknown>): DiskFaults;
    healthy: DiskFaults;
  },
): Fault<DiskFaultOptions> {
  const { name, says, siblings, ills, healthy } = definition;
  return {
    name,
    says,
    schema: NODES_SCHEMA,
    ...(siblings && { siblings }),
    lasting: true,
    resolve: (value, values, targets) => ({ nodes: parseNodeList(value, name, targets), ills: ills(values) }),
    bind: bindNodes,
    sample: (targets: FaultTargets, random) => ({ [name]: randomNode(targets, random) }),
    decide: () => undefined,
    actions: ({ nodes, ills }) => ({
      begin: nodes.map((node) => ({ do: 'disk', node, faults: ills })),
      end: nodes.map((node) => ({ do: 'disk', node, faults: healthy })),
    }),
    unsupported: () => ({
      nats: "a real machine's disk cannot be disturbed from here, and a killed process loses nothing",
    }),
    breaks: () => ({}),
  };
}
