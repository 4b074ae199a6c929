import type { Fault, NodeAction } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

interface CrashOptions {
  nodes: string[];
  /** Omitted if the fault names no clients. */
  clients?: string[];
  keepsCache?: true;
}

/**
 * Kills nodes or clients, and restarts them when the fault ends. A node keeps only its disk. A client abandons its
 * operations in progress and continues with the next one.
 */
export const crash: Fault<CrashOptions> = {
  name: 'crash',
  says:
    'kills the given nodes or clients (n2, [n1, c1], all or a role) and restarts them when the fault ends; a node keeps ' +
    'only its disk, and a client keeps nothing. With "keepsCache", a simulated node finds its unsynced writes again, as a real ' +
    'process does, but a later crash may still lose them',
  schema: NODES_SCHEMA,
  siblings: { keepsCache: { type: 'boolean' } },
  lasting: true,
  resolve(value, { keepsCache }, targets) {
    const names = parseNodeList(value, 'crash', targets, targets.clients);
    const clients = names.filter((name) => targets.clients.includes(name));
    const nodes = names.filter((name) => !clients.includes(name));
    return { nodes, ...(clients.length > 0 && { clients }), ...(keepsCache === true && { keepsCache }) };
  },
  bind: bindNodes,
  sample: (targets, random) => ({ crash: randomNode(targets, random) }),
  decide: () => undefined,
  actions: ({ nodes, clients = [], keepsCache }) => ({
    begin: [...nodes, ...clients].map(
      (node): NodeAction => ({ do: 'kill', node, ...(keepsCache && { losesPower: false }) }),
    ),
    end: [...nodes, ...clients].map((node): NodeAction => ({ do: 'start', node })),
  }),
};
