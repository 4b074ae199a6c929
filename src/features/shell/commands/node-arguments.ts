import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import type { DeploymentState } from '../prompt/deployment-state.js';

/** The nodes and roles that an argument can name. */
export interface NamedNodes {
  nodes: readonly string[];
  state: Pick<DeploymentState, 'roles' | 'holderOf'>;
}

/**
 * Parses nodes that are separated by spaces or commas. `n2`, `S2` and `2` are the same node. A role stands for the node
 * that holds it now, and `leader` means `leader of g1`. Throws UsageError.
 */
export function parseNodeArguments(text: string, { nodes, state }: NamedNodes): string[] {
  const names = text.toLowerCase().match(/[^\s,]+(\s+of\s+[^\s,]+)?/g) ?? [];
  if (names.length === 0) throw new UsageError(`expected a node, such as ${nodes[0]}.`);
  const resolved = names.map((typed) => {
    const name = typed.replace(/\s+/g, ' ').replace(/^s?(?=\d+$)/, 'n');
    if (nodes.includes(name)) return name;
    const role = state.roles.find((other) => other === name || other.startsWith(`${name} of `));
    if (role === undefined) throw unknownValueError('node', typed, [...nodes, ...state.roles]);
    const holder = state.holderOf(role);
    if (holder !== undefined) return holder;
    throw new UsageError(`no node is the ${role} now. Name a node instead.`);
  });
  return [...new Set(resolved)];
}

/** Parses groups of nodes that are separated by `|`. A single group is cut off from all other nodes. */
export function parsePartitionArguments(text: string, named: NamedNodes): string[][] {
  const groups = text.split('|').map((group) => parseNodeArguments(group, named));
  if (groups.length > 1) return groups;
  const rest = named.nodes.filter((node) => !groups[0]!.includes(node));
  if (rest.length > 0) return [...groups, rest];
  throw new UsageError('no node is left for the other side. Separate the sides with "|", as in: partition n1 | n2 n3');
}
