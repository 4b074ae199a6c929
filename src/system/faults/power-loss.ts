import type { Fault } from './fault.js';
import { bindNodes, NODES_SCHEMA, parseNodeList, randomNode } from './node-list.js';

/** A crash of a whole machine. After the crash of only a process, the operating system still writes out its cache. */
export const powerLoss: Fault<{ nodes: string[] }> = {
  name: 'power-loss',
  says: "kills the given nodes or members (n2, [n1, n2], all or a role) and restarts them when the fault ends. Any subset of the unsynced pages may survive, except in a member's file that was never synced",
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
};
