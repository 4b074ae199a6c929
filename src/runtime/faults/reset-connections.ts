import { type Fault, FaultError } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

/** What a firewall or a proxy does when it restarts. Unlike a partition, it loses data and leaves all members reachable. */
export const resetConnections: Fault<{ nodes: string[] }> = {
  name: 'reset-connections',
  says: 'resets the TCP connections between the given members of a cluster (n2, [n1, n2], all or a role) and the other members when it begins, and discards the data in flight',
  schema: NODES_SCHEMA,
  lasting: true,
  resolve(value, _siblings, targets) {
    if (!targets.hasMembers)
      throw new FaultError('reset-connections needs a system with "members". For nodes, use loss', [
        'reset-connections',
      ]);
    return { nodes: parseNodeList(value, 'reset-connections', targets) };
  },
  bind: bindNodes,
  sample: (targets, random) => ({ 'reset-connections': randomNode(targets, random) }),
  decide: () => undefined,
  actions: ({ nodes }) => ({ begin: nodes.map((node) => ({ do: 'reset', node })), end: [] }),
  unsupported: () => ({ nats: 'only simulated connections can be reset' }),
  breaks: () => ({ loss: true }),
};
