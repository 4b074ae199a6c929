import type { Fault } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

/** A process pause, such as a long garbage collection. The node keeps all its state. */
export const pause: Fault<{ nodes: string[] }> = {
  name: 'pause',
  says: 'suspends the given nodes (n2, [n1, n2], all or a role) and resumes them, with their state intact, when the fault ends',
  schema: NODES_SCHEMA,
  lasting: true,
  resolve: (value, _siblings, targets) => ({ nodes: parseNodeList(value, 'pause', targets) }),
  bind: bindNodes,
  sample: (targets, random) => ({ pause: randomNode(targets, random) }),
  decide: () => undefined,
  actions: ({ nodes }) => ({
    begin: nodes.map((node) => ({ do: 'pause', node })),
    end: nodes.map((node) => ({ do: 'resume', node })),
  }),
};
