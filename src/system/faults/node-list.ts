import { integerIn } from '../../hosts/node-api/random.js';
import { ALL_NODES, parseAllBut } from './dynamic-targets.js';
import { FaultError, type FaultStartContext, type FaultTargets } from './fault.js';

/** JSON Schema of one node or a list of nodes. */
export const NODES_SCHEMA = {
  oneOf: [{ type: 'string' }, { title: 'list of nodes', type: 'array', minItems: 1, items: { type: 'string' } }],
};

/** Parses `all`, one name or a list of names. Throws FaultError unless each is a distinct node, role, `all but` one of those, or member of `clients`. */
export function parseNodeList(
  value: unknown,
  fault: string,
  targets: FaultTargets,
  clients?: readonly string[],
): string[] {
  const names = typeof value === 'string' ? [value] : (value as string[]);
  // A system may have given this name to something else.
  const taken = [...targets.nodes, ...(targets.roles ?? []), ...(targets.aliases ?? []), ...(clients ?? [])];
  if (names.length === 1 && names[0] === ALL_NODES && !taken.includes(ALL_NODES)) return [...targets.nodes];
  for (const [index, name] of names.entries()) {
    const path = typeof value === 'string' ? [fault] : [fault, index];
    const spared = parseAllBut(name);
    if (spared === undefined) checkNodeName(name, path, targets, clients);
    else checkNodeName(spared, path, { ...targets, aliases: [] });
    if (names.indexOf(name) < index) throw new FaultError(`"${name}" is listed twice`, [fault, index]);
  }
  return names;
}

/** Like parseNodeList, but a group stands for its members. */
export function parseMemberList(
  value: unknown,
  key: string,
  targets: FaultTargets,
  others: readonly string[] = [],
): string[] {
  const { groups = {}, nodes } = targets;
  const isAll = [value].flat().join() === ALL_NODES;
  const known = isAll ? nodes : [...nodes, ...Object.keys(groups), ...others];
  const names = parseNodeList(value, key, { ...targets, nodes: known });
  return [...new Set(names.flatMap((one) => (Object.hasOwn(groups, one) ? groups[one]! : one)))];
}

/** Throws a FaultError at `path` unless the name is a node, a role, an alias or one of `clients`. */
export function checkNodeName(
  name: string,
  path: (string | number)[],
  { nodes, roles = [], aliases = [], traits }: FaultTargets,
  clients: readonly string[] = [],
): void {
  const known = [...nodes, ...roles, ...aliases, ...clients];
  if (known.includes(name)) return;
  if (traits?.mayDeclareShards && name.startsWith('leader of ') && roles.includes('leader'))
    throw new FaultError(
      `"${name}" needs shards. Declare them under "members" in the system file, as in "shards: 2"`,
      path,
    );
  const noun = clients.length === 0 ? 'node' : 'node or client';
  const kinds = [
    describeNames('nodes', nodes),
    describeNames('roles', roles),
    describeNames('aliases', aliases),
    describeNames('clients', clients),
  ].flat();
  throw new FaultError(`unknown ${noun} "${name}"; ${kinds.join('; ')}`, path, { name, known });
}

/** Names listed per kind in an error message. A scenario may have a thousand clients. */
const MAX_LISTED = 16;

function describeNames(noun: string, names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const more = names.length > MAX_LISTED ? ` and ${names.length - MAX_LISTED} more` : '';
  return [`${noun} are ${names.slice(0, MAX_LISTED).join(', ')}${more}`];
}

/** Replaces each role in `options.nodes` with its current holder. Returns undefined if a role has no holder. */
export function bindNodes<Options extends { nodes: string[] }>(
  options: Options,
  context: FaultStartContext,
): Options | undefined {
  const nodes: string[] = [];
  for (const name of options.nodes) {
    const spared = parseAllBut(name);
    const node = context.resolveNode(spared ?? name);
    if (node === undefined) return undefined;
    nodes.push(...(spared === undefined ? [node] : context.candidatesOf(spared).filter((other) => other !== node)));
  }
  return { ...options, nodes: [...new Set(nodes)] };
}

export function randomNode({ nodes }: FaultTargets, random: (purpose: string) => number): string {
  return nodes[integerIn(random('node'), 0, nodes.length - 1)]!;
}
