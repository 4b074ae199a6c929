import { FaultError, type FaultTargets } from './fault.js';
import { checkNodeName } from './node-list.js';

/** The channels that a partition cuts. */
export type PartitionShape =
  /** Channels between groups. With `oneWay`, only those from the first group to the second. */
  | { groups: string[][]; oneWay: boolean }
  /** All channels except those between nodes that are at most `reach` steps apart in the ring. The default is 1. */
  | { ring: string[]; reach?: number }
  /**
   * Channels between one side and the rest of `of`. The side is `aside` (nodes or roles) plus random nodes up to `size`.
   */
  | { aside: string[]; of: string[]; size: number };

const nodeSchema = { title: 'node', type: 'string' };
const group = { type: 'array', minItems: 1, items: { title: 'node', type: 'string' }, examples: ['[n1, n2]'] };
const groups = { type: 'array', items: group };
const shapeSchema = (name: string, schema: object, description: string) => ({
  description,
  type: 'object',
  required: [name],
  additionalProperties: false,
  properties: { [name]: schema },
});

export const PARTITION_SCHEMA = {
  title: 'partition',
  anyOf: [
    { ...groups, minItems: 2 },
    shapeSchema(
      'oneWay',
      { ...groups, minItems: 2, maxItems: 2 },
      'Blocks messages from the first group to the second, but not the reverse.',
    ),
    shapeSchema('isolate', nodeSchema, 'Separates this node, or the holder of this role, from all other nodes.'),
    shapeSchema(
      'ring',
      { const: true },
      'Arranges the nodes in a ring in which each can reach only its two neighbors.',
    ),
    shapeSchema(
      'majorities',
      { ...group, minItems: 4 },
      'Arranges these nodes in a ring in which each can reach just enough of the nearest ones to have a majority.',
    ),
    shapeSchema(
      'third',
      nodeSchema,
      'Separates less than a third of the nodes, but at least this one, from the rest. The others are chosen at random.',
    ),
    shapeSchema('bridge', nodeSchema, 'Splits the other nodes into two halves. This node can still reach both.'),
    shapeSchema(
      'majority',
      nodeSchema,
      'Splits the nodes in two, with this node on the majority side. The other nodes on its side are chosen at random.',
    ),
    shapeSchema(
      'minority',
      nodeSchema,
      'Splits the nodes in two, with this node in the largest possible minority. The other nodes on its side are chosen at random.',
    ),
  ],
  examples: ['[[n1], [n2, n3]]', '{isolate: n1}', '{minority: n1}'],
};

const RANDOM_PARTITIONS = '{random: {every: 10ms, of: {partition: 1}, for: 20ms}}';

/** Parses the value of `partition`. Throws FaultError if it does not fit the scenario's nodes. */
export function parsePartitionShape(value: unknown, targets: FaultTargets): PartitionShape {
  const { nodes } = targets;
  if (Array.isArray(value)) return { groups: checkGroups(value, ['partition'], targets), oneWay: false };
  const [[name, given]] = Object.entries(value as object) as [[string, unknown]];
  const path = ['partition', name];
  const requireNodes = (count: number): void => {
    if (nodes.length >= count) return;
    throw new FaultError(
      `a ${name} partition needs at least ${count} nodes, but the scenario has ${nodes.length}`,
      path,
    );
  };
  if (name === 'oneWay') return { groups: checkGroups(given as string[][], path, targets), oneWay: true };
  if (name === 'ring') {
    requireNodes(4);
    return { ring: [...nodes] };
  }
  if (name === 'majorities') {
    const ring = given as string[];
    for (const [index, id] of ring.entries()) {
      checkNodeName(id, [...path, index], { ...targets, roles: [] });
      if (ring.indexOf(id) < index) throw new FaultError(`"${id}" is listed twice`, [...path, index]);
    }
    return { ring, reach: Math.ceil(Math.floor(ring.length / 2) / 2) };
  }
  const node = given as string;
  if (node === 'random' && ![...nodes, ...(targets.roles ?? []), ...(targets.aliases ?? [])].includes(node))
    throw new FaultError(
      `"random" is not a node. For random partitions, add this to "faults" instead: ${RANDOM_PARTITIONS}`,
      path,
    );
  checkNodeName(node, path, name === 'bridge' ? { ...targets, roles: [], aliases: [] } : targets);
  if (name === 'bridge') {
    requireNodes(3);
    const rest = nodes.filter((other) => other !== node);
    const half = Math.ceil(rest.length / 2);
    return { groups: [rest.slice(0, half), rest.slice(half)], oneWay: false };
  }
  if (name === 'isolate') {
    if (nodes.length < 2) throw new FaultError('cannot isolate the only node; isolate needs at least 2 nodes', path);
    return { aside: [node], of: [...nodes], size: 1 };
  }
  if (name === 'third') {
    requireNodes(2);
    return { aside: [node], of: [...nodes], size: lessThanAThird(nodes.length) };
  }
  requireNodes(3);
  const majority = Math.floor(nodes.length / 2) + 1;
  return { aside: [node], of: [...nodes], size: name === 'majority' ? majority : nodes.length - majority };
}

/** Returns the size of the largest group that is less than a third of `count` nodes, but at least 1. */
export function lessThanAThird(count: number): number {
  return Math.max(1, Math.ceil(count / 3) - 1);
}

function checkGroups(given: string[][], base: (string | number)[], targets: FaultTargets): string[][] {
  const seen = new Set<string>();
  const known = [...targets.nodes, ...targets.clients, ...(targets.aliases ?? [])];
  for (const [group, members] of given.entries()) {
    for (const [index, id] of members.entries()) {
      const path = [...base, group, index];
      if (!known.includes(id)) {
        const message = `unknown node or client "${id}"; nodes are ${targets.nodes.join(', ')}`;
        throw new FaultError(message, path, { name: id, known });
      }
      if (seen.has(id))
        throw new FaultError(`"${id}" is listed twice; it can be in only one group of a partition`, path);
      seen.add(id);
    }
  }
  return given;
}
