import type { FaultKindOn } from '../../../history/fault-kinds.js';
import { type Fault, FaultError } from '../../../system/faults/fault.js';
import {
  bindNodes,
  NODES_SCHEMA,
  parseMemberList,
  parseNodeList,
  randomNode,
} from '../../../system/faults/node-list.js';

/** What an operator does to the members of a cluster. These take several steps, which src/features/clusters/supervision/operator.ts performs. */

export const operatorAction: Fault<{ name: string; nodes: string[] }> = {
  name: 'action',
  says: 'calls one of the adapter\'s "actions", such as a leadership transfer, for the members under "on". It ends by itself, and is no violation if it fails',
  schema: { title: 'name', type: 'string', pattern: '\\S', examples: ['snapshot'] },
  siblings: {
    on: { ...NODES_SCHEMA, description: 'The members to act on: n2, [n1, n2], all or a role. Default: the first.' },
  },
  lasting: true,
  resolve: (name, { on }, targets) => ({
    name: name as string,
    nodes: parseNodeList(on ?? targets.nodes[0], 'on', targets),
  }),
  bind: bindNodes,
  sample() {
    throw new FaultError('an action needs a name. List it under "random", as in "of: [{action: NAME, on: leader}]"');
  },
  decide: () => undefined,
};

export const replace = createRestartingFault(
  'replace',
  'removes the given members (n2, [n1, n2] or a role) with the adapter\'s "leave". When the fault ends, they restart with a newly installed folder, and "join" adds them',
);

export const wipe = createRestartingFault(
  'wipe',
  'kills the given members (n2, [n1, n2] or a role), and restarts them with a newly installed folder when the fault ends. The others are not notified',
);

export const upgrade = createRestartingFault(
  'upgrade',
  'stops the given members (n2, [n1, n2], all or a role) with their stopSignal, and restarts them with the settings under members.upgrade, by default at once',
);

export const gracefulRestart: Fault<{ nodes: string[] }> = {
  ...createRestartingFault(
    'restart',
    'stops the given members (n2, [n1, n2], a group, all or a role) with their stopSignal, or else SIGTERM, and starts them again, by default at once. SIGKILL follows after their stopTimeout. With "rolling", they take turns',
  ),
  siblings: {
    rolling: { type: 'boolean', description: 'Stops each member only once the one before it listens again.' },
  },
  resolve: (value, siblings, targets) => ({ nodes: parseMemberList(value, 'restart', targets), ...siblings }),
};

export const groupFailover: Fault<{ name: string; nodes: readonly string[] }> = {
  name: 'failover',
  says: "promotes the next member of the given group without losing a write, and makes the old primary a read-only replica. The group's name moves when the fault ends, by default at once",
  schema: { title: 'name', type: 'string', pattern: '\\S', examples: ['cache'] },
  lasting: true,
  resolve(value, _siblings, { groups = {}, undeclared }) {
    const name = value as string;
    const known = Object.keys(groups);
    if (!known.includes(name)) {
      const hint = known.length > 0 ? `groups are ${known.join(', ')}` : 'the system has no members.groups';
      throw new FaultError(`unknown group "${name}"; ${hint}`, ['failover'], { name, known });
    }
    const why = undeclared?.[`failover ${name}`];
    if (why !== undefined) throw new FaultError(`failover is not possible: ${why}`, ['failover']);
    return { name, nodes: groups[name]! };
  },
  sample() {
    throw new FaultError('a failover needs a group. List it under "random", as in "of: [{failover: cache}]"');
  },
  decide: () => undefined,
};

function createRestartingFault(name: FaultKindOn<'operator'>, says: string): Fault<{ nodes: string[] }> {
  return {
    name,
    says,
    schema: NODES_SCHEMA,
    lasting: true,
    resolve: (value, _siblings, targets) => ({ nodes: parseNodeList(value, name, targets) }),
    bind: bindNodes,
    sample: (targets, random) => ({ [name]: randomNode(targets, random) }),
    decide: () => undefined,
  };
}
