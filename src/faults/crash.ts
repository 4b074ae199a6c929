import type { Fault, NodeAction } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

interface CrashOptions {
  nodes: string[];
  /** Absent: none. */
  clients?: string[];
}

/**
 * Nodes die at once, and are started again when the fault ends: with their disk, and nothing else of what they knew.
 * Clients die with all that they were about, and go on with their next operation.
 */
export const crash: Fault<CrashOptions> = {
  name: 'crash',
  says:
    'kills nodes or clients, n2, [n1, c1] or a role, and starts them again when it ends; nodes keep what is on their ' +
    'disks, clients nothing',
  schema: NODES_SCHEMA,
  lasting: true,
  resolve(value, _siblings, targets) {
    const names = parseNodeList(value, 'crash', targets, targets.clients);
    const clients = names.filter((name) => targets.clients.includes(name));
    const nodes = names.filter((name) => !clients.includes(name));
    return clients.length === 0 ? { nodes } : { nodes, clients };
  },
  bind: bindNodes,
  sample: (targets, random) => ({ crash: randomNode(targets, random) }),
  decide: () => undefined,
  actions: ({ nodes, clients = [] }) => ({
    begin: [...nodes, ...clients].map((node): NodeAction => ({ do: 'kill', node })),
    end: [...nodes, ...clients].map((node): NodeAction => ({ do: 'start', node })),
  }),
  breaks: ({ nodes }) => ({ crashes: nodes.length > 0 }),
};
