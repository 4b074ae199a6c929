import { toDuration } from './draws.js';
import type { FaultContext, FaultEntry } from './ingredient.js';
import { LONGEST_HIDDEN_TIMEOUT_MS } from './time-scales.js';

/** The single faults and the times from which ingredients are made. */

export function hasPeers({ nodes }: Pick<FaultContext, 'nodes'>): boolean {
  return nodes.length > 1;
}

/** Returns the nodes that serve clients. */
export function listServingNodes({ nodes, backends }: FaultContext): string[] {
  return nodes.filter((node) => !backends.includes(node));
}

/** Returns the pairs of members of which the first has connected to the second. */
export function listDependencies({ profile: { connections = [] }, nodes }: FaultContext): [string, string][] {
  return connections.filter((pair) => pair.every((machine) => nodes.includes(machine)));
}

export function listCallers(context: FaultContext, server: string): string[] {
  return listDependencies(context).flatMap(([from, to]) => (to === server ? from : []));
}

/** Returns the dependencies of a service without a leader on the members of its groups, such as a database. */
export function listBackendDependencies(context: FaultContext): [string, string][] {
  return context.hasLeader ? [] : listDependencies(context).filter(([, to]) => context.backends.includes(to));
}

/** Returns the times at which an ingredient acts. `spacing` stretches the gaps between them. */
export function drawTimes({ draw, scale, start, end, sparseness }: FaultContext, spacing: number): number[] {
  const gap = scale * spacing * draw.between(2, 3.5) * sparseness;
  const times: number[] = [];
  for (let at = start + draw.between(0, gap); at < end; at += gap * draw.between(0.3, 1.7)) times.push(at);
  return times;
}

/** A fault comes before the next step of its trigger's node, or during the next few exchanges of messages. */
export function drawReaction({ draw, hop }: FaultContext, atLeast = 0): { after?: string } {
  const after = atLeast + (draw.chance(0.5) ? 0 : hop * draw.between(0, 8));
  return after === 0 ? {} : { after: toDuration(after) };
}

/** A partition that lasts long enough for the other side to react. */
export function cut(
  { draw, scale, allows }: FaultContext,
  shape: unknown,
  length = scale * draw.between(1.3, 3.3),
): FaultEntry {
  return { for: toDuration(length), partition: shape, drop: allows('loss') && draw.chance(0.8) };
}

/** Separates a node from a majority, alone or with as many others as a minority can have. */
export function cutOff(context: FaultContext, target: string, length?: number): FaultEntry {
  const canHaveCompany = context.nodes.length >= 5 && context.leaders.length === 1;
  return cut(context, { [canHaveCompany && context.draw.chance(0.5) ? 'minority' : 'isolate']: target }, length);
}

export function drawShape({ draw, nodes }: FaultContext): unknown {
  const node = draw.pick(nodes);
  const others = nodes.filter((other) => other !== node);
  return draw.pick([
    { isolate: node },
    { oneWay: [[node], others] },
    { oneWay: [others, [node]] },
    [[node], [draw.pick(others)]],
    ...(nodes.length > 2 ? [{ minority: node }, { bridge: node }] : []),
  ]);
}

/** A crash that is over before the other nodes can notice it. */
export function restart({ draw, scale, allows, crashKeepsWrites }: FaultContext, target: unknown): FaultEntry {
  const kind = crashKeepsWrites && allows('power-loss') && draw.chance(0.5) ? 'power-loss' : 'crash';
  return { for: toDuration(scale * draw.magnitude(0.005, 0.3)), [kind]: target };
}

export function resetConnectionsOf(target: string): FaultEntry {
  return { for: '1ms', 'reset-connections': target };
}

/** Sets a node's clock ahead or back, by anything from a fraction of a timeout to far more than one. */
export function clockStep({ draw, scale }: FaultContext, node: string): FaultEntry {
  const size = draw.magnitude(scale / 2, Math.max(100 * scale, 2 * LONGEST_HIDDEN_TIMEOUT_MS));
  return { skew: { node, by: draw.pick(['', '-']) + toDuration(size) } };
}

/** The timing of a fault that lasts as long as others begin. */
export function wholeStorm({ earliest, end }: FaultContext): FaultEntry {
  return { at: earliest === 0 ? '0ms' : toDuration(earliest), for: toDuration(end - earliest) };
}
