import { type Fault, FaultError } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

/** A crash of a member's whole machine. After an ordinary crash, the operating system still writes out its cache. */
export const powerLoss: Fault<{ nodes: string[] }> = {
  name: 'power-loss',
  says: 'kills the given members of a cluster (n2, [n1, n2], all or a role), discards the writes that they have not synced, and restarts them when the fault ends',
  schema: NODES_SCHEMA,
  lasting: true,
  resolve(value, _siblings, targets) {
    if (!targets.hasMembers)
      throw new FaultError(
        'power-loss needs a system with "members". For simulated nodes, use crash, which also discards unsynced writes',
        ['power-loss'],
      );
    return { nodes: parseNodeList(value, 'power-loss', targets) };
  },
  bind: bindNodes,
  sample: (targets, random) => ({ 'power-loss': randomNode(targets, random) }),
  decide: () => undefined,
  actions: ({ nodes }) => ({
    begin: nodes.map((node) => ({ do: 'kill', node, losesPower: true })),
    end: nodes.map((node) => ({ do: 'start', node })),
  }),
  breaks: () => ({ crashes: true }),
};
