import type { Fault } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

/** A crash of a whole machine. After the crash of only a process, the operating system still writes out its cache. */
export const powerLoss: Fault<{ nodes: string[] }> = {
  name: 'power-loss',
  says: 'kills the given nodes or members (n2, [n1, n2], all or a role) and restarts them when the fault ends. A member loses all writes that it has not synced, and a node keeps a random prefix of them',
  schema: NODES_SCHEMA,
  lasting: true,
  resolve: (value, _siblings, targets) => ({ nodes: parseNodeList(value, 'power-loss', targets) }),
  bind: bindNodes,
  sample: (targets, random) => ({ 'power-loss': randomNode(targets, random) }),
  decide: () => undefined,
  actions: ({ nodes }) => ({
    begin: nodes.map((node) => ({ do: 'kill', node, losesPower: true })),
    end: nodes.map((node) => ({ do: 'start', node })),
  }),
  breaks: () => ({ crashes: true }),
};
