import { FaultError, type FaultTargets } from './fault.js';
import { checkNodeName } from './node-list.js';

/** Which links are cut. */
export type PartitionShape =
  /** Those between groups; one way: from the first to the second only. */
  | { groups: string[][]; oneWay: boolean }
  /** All but those to the neighbours on both sides. */
  | { ring: string[] }
  /** Those between these nodes (or roles), with as many drawn ones as `size` asks for, and the rest `of` all. */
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
    shapeSchema('oneWay', { ...groups, minItems: 2, maxItems: 2 }, 'The first group does not reach the second.'),
    shapeSchema('isolate', nodeSchema, 'A node, or the bearer of a role, reaches no other.'),
    shapeSchema('ring', { const: true }, 'Each node reaches its two neighbours only.'),
    shapeSchema('bridge', nodeSchema, 'Two halves that only this node connects.'),
    shapeSchema('majority', nodeSchema, 'It and a majority against the rest; the others are drawn.'),
    shapeSchema('minority', nodeSchema, 'It and the largest minority against the rest; the others are drawn.'),
  ],
  examples: ['[[n1], [n2, n3]]', '{isolate: n1}', '{minority: n1}'],
};

/** Reads a partition; throws FaultError where it makes no sense. */
export function parsePartitionShape(value: unknown, targets: FaultTargets): PartitionShape {
  const { nodes } = targets;
  if (Array.isArray(value)) return { groups: checkGroups(value, ['partition'], targets), oneWay: false };
  const [[name, given]] = Object.entries(value as object) as [[string, unknown]];
  const path = ['partition', name];
  const requireNodes = (count: number): void => {
    if (nodes.length >= count) return;
    const subject = name === 'oneWay' ? 'this' : `a ${name}`;
    throw new FaultError(`${subject} needs at least ${count} nodes; there are ${nodes.length}`, path);
  };
  if (name === 'oneWay') return { groups: checkGroups(given as string[][], path, targets), oneWay: true };
  if (name === 'ring') {
    requireNodes(4);
    return { ring: [...nodes] };
  }
  const node = given as string;
  checkNodeName(node, path, name === 'bridge' ? { ...targets, roles: [] } : targets);
  if (name === 'bridge') {
    requireNodes(3);
    const rest = nodes.filter((other) => other !== node);
    const half = Math.ceil(rest.length / 2);
    return { groups: [rest.slice(0, half), rest.slice(half)], oneWay: false };
  }
  if (name === 'isolate') {
    if (nodes.length < 2) throw new FaultError('there is no other node to keep it from', path);
    return { aside: [node], of: [...nodes], size: 1 };
  }
  requireNodes(3);
  const majority = Math.floor(nodes.length / 2) + 1;
  return { aside: [node], of: [...nodes], size: name === 'majority' ? majority : nodes.length - majority };
}

function checkGroups(given: string[][], base: (string | number)[], targets: FaultTargets): string[][] {
  const seen = new Set<string>();
  for (const [group, members] of given.entries()) {
    for (const [index, id] of members.entries()) {
      const path = [...base, group, index];
      if (!targets.nodes.includes(id) && !targets.clients.includes(id)) {
        const known = [...targets.nodes, ...targets.clients];
        const message = `there is no node or client "${id}"; nodes are ${targets.nodes.join(', ')}`;
        throw new FaultError(message, path, { name: id, known });
      }
      if (seen.has(id)) throw new FaultError(`"${id}" stands in two groups; it can be on one side only`, path);
      seen.add(id);
    }
  }
  return given;
}
