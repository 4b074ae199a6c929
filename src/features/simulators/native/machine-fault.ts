import type { FaultKindOn } from '../../../history/fault-kinds.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import { type Fault, FaultError } from '../../../system/faults/fault.js';
import {
  bindNodes,
  NODES_SCHEMA,
  parseMemberList,
  parseNodeList,
  randomNode,
} from '../../../system/faults/node-list.js';

/** The faults that act on the simulated machines of members. MACHINE_EFFECTS performs them. */

/** What a firewall or a proxy does when it restarts. Unlike a partition, it loses data and leaves all members reachable. */
export const resetConnections = createMachineFault({
  name: 'reset-connections',
  says: 'resets the TCP connections between the given members of a cluster (n2, [n1, n2], all or a role) and the other members when it begins, and discards the data in flight',
});

/** What a load balancer or a NAT does when it forgets its flows. Only a timeout or a keepalive reveals that. */
export const dropConnections: Fault<{ nodes: string[] }> = {
  ...createMachineFault({
    name: 'drop-connections',
    says: 'makes the open TCP connections of the given members (n2, [n1, n2], a group, all or a role) deliver nothing more, and notifies neither end. New connections work. After "resetAfter", an end that sends data or a keepalive probe gets a reset. "clients: false" spares the connections of the clients',
    siblings: {
      resetAfter: { title: 'duration', type: 'string', examples: ['5s'] },
      clients: { type: 'boolean' },
    },
  }),
  resolve(value, { resetAfter: written, ...others }, targets) {
    const resetAfter = parseDuration(written);
    if (written !== undefined && resetAfter === undefined)
      throw new FaultError('expected a duration, such as 5s', ['resetAfter']);
    return { nodes: parseMemberList(value, 'drop-connections', targets), resetAfter, ...others };
  },
};

/** TCP carries a stream, so a program must not take what one read returns for a whole message. */
export const split = createMachineFault({
  name: 'split',
  says: 'delivers the TCP data from and to the given members of a cluster (n2, [n1, n2], all or a role) in parts, 1 ms apart; "probability" sets the chance that an arrival is split (default 1)',
  siblings: { probability: { type: 'number', minimum: 0, maximum: 1 } },
});

/** The fault's value names the members. The values of its `siblings` are passed to its effect as `options`. */
export function createMachineFault(
  definition: Pick<Fault, 'says' | 'siblings'> & { name: FaultKindOn<'machine'> },
): Fault<{ nodes: string[] }> {
  const { name } = definition;
  return {
    ...definition,
    schema: NODES_SCHEMA,
    lasting: true,
    resolve: (value, siblings, targets) => ({ nodes: parseNodeList(value, name, targets), ...siblings }),
    bind: bindNodes,
    sample: (targets, random) => ({ [name]: randomNode(targets, random) }),
    decide: () => undefined,
    actions: createMachineActions(name),
  };
}

export function createMachineActions(kind: FaultKindOn<'machine'>): NonNullable<Fault<{ nodes: string[] }>['actions']> {
  return ({ nodes, ...options }) => ({
    begin: nodes.map((node) => ({ do: 'machine', node, kind, phase: 'begin', options })),
    end: nodes.map((node) => ({ do: 'machine', node, kind, phase: 'end', options })),
  });
}
