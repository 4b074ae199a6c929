import { integerIn } from '../../hosts/node-api/random.js';
import { type Fault, FaultError, type FaultStartContext, type FaultTargets } from './fault.js';
import { PARTITION_SCHEMA, type PartitionShape, parsePartitionShape } from './partition-shapes.js';

interface PartitionOptions {
  form: PartitionShape;
  drop: boolean;
  /**
   * Whether all clients are cut off from the named side. Otherwise only clients listed in a group are affected. They are
   * not listed here, because a caller-driven run may get new clients while the partition lasts.
   */
  clients?: true;
}

/** A network partition. Participants that are in no group can still reach all others. */
export const partition: Fault<PartitionOptions> = {
  name: 'partition',
  says:
    'cuts the links between groups of nodes, given as [[n1], [n2, n3]], {oneWay: [[n1], [n2]]}, {isolate: n1}, ' +
    '{ring: true}, {majorities: [n1, n2, n3, n4]}, {bridge: n3}, {majority: n1}, {minority: n1} or {third: n1}. ' +
    'Messages are held until the partition heals, or ' +
    'lost if "drop" is true, as it is by default in Maelstrom workloads. By default, only the clients that a group lists are affected. If "clients" is true, ' +
    'no client can reach the named node or the other nodes on its side',
  schema: PARTITION_SCHEMA,
  siblings: { drop: { type: 'boolean' }, clients: { type: 'boolean' } },
  lasting: true,
  resolve(value, siblings, targets) {
    const form = parsePartitionShape(value, targets);
    if (siblings.clients === true && !('aside' in form))
      throw new FaultError(
        '"clients: true" works only with isolate, majority, minority and third; otherwise list the clients in the groups',
        ['clients'],
      );
    const drop = (siblings.drop ?? targets.partitionsDrop) === true;
    return { form, drop, ...(siblings.clients === true && { clients: true }) };
  },
  bind(options, context) {
    const { form } = options;
    const cut = 'aside' in form ? splitOff(form, context) : form;
    return cut && { ...options, form: cut };
  },
  sample: (targets, random) => ({ partition: randomShape(targets, random) }),
  decide({ form, drop, clients }, { from, to }) {
    if (!isChannelCut(form, from, to, clients === true)) return undefined;
    return drop ? { drop: true } : { hold: true };
  },
  cuts: ({ form }, from, to) => isChannelCut(form, from, to, false),
};

function isChannelCut(form: PartitionShape, from: string, to: string, includesClients: boolean): boolean {
  if ('ring' in form) {
    const one = form.ring.indexOf(from);
    const other = form.ring.indexOf(to);
    if (one < 0 || other < 0) return false;
    const distance = (one - other + form.ring.length) % form.ring.length;
    return Math.min(distance, form.ring.length - distance) > (form.reach ?? 1);
  }
  if ('aside' in form) return false;
  const one = form.groups.findIndex((group) => group.includes(from));
  const other = form.groups.findIndex((group) => group.includes(to));
  // Every node is in a group, so a participant without one is a client.
  if (includesClients) return (one === 0) !== (other === 0);
  if (one < 0 || other < 0 || one === other) return false;
  return !form.oneWay || one === 0;
}

/**
 * Fills the named side up to `size` with random nodes and separates it from the rest. Undefined if a role has no
 * holder.
 */
function splitOff(
  { aside, of, size }: Extract<PartitionShape, { aside: string[] }>,
  context: FaultStartContext,
): PartitionShape | undefined {
  const side: string[] = [];
  for (const name of aside) {
    const node = context.resolveNode(name);
    if (node === undefined) return undefined;
    if (!side.includes(node)) side.push(node);
  }
  const rest = of.filter((node) => !side.includes(node));
  while (side.length < size) {
    const index = integerIn(context.random(`side ${side.length}`), 0, rest.length - 1);
    side.push(...rest.splice(index, 1));
  }
  return { groups: [side, rest], oneWay: false };
}

function randomShape({ nodes }: FaultTargets, random: (purpose: string) => number): unknown {
  if (nodes.length < 2) throw new FaultError('a partition needs at least 2 nodes', []);
  const one = integerIn(random('one'), 0, nodes.length - 1);
  const other = (one + integerIn(random('other'), 1, nodes.length - 1)) % nodes.length;
  const node = nodes[one]!;
  const shapes = [
    { isolate: node },
    { oneWay: [[node], [nodes[other]]] },
    ...(nodes.length > 2 ? [{ minority: node }, { majority: node }, { bridge: node }] : []),
    ...(nodes.length > 3 ? [{ ring: true }] : []),
  ];
  return shapes[integerIn(random('form'), 0, shapes.length - 1)];
}
