import { FAULT_KINDS, type FaultKind } from '../../../history/fault-kinds.js';
import { clusterOf, nameMembersByGroup } from '../../clusters/adapter/api/members.js';
import { createDraws, toDuration } from './draws.js';
import { cut, listCallers, listDependencies, listServingNodes, resetConnectionsOf } from './fault-entries.js';
import type { RunBasis } from './generate.js';
import type { FaultContext, FaultEntry, Incident, PeriodEntry } from './ingredient.js';
import { lullAt, spreadOperations } from './load.js';
import { LONG_OUTAGE_MS } from './time-scales.js';

/**
 * A search of members has only dozens of seeds, so incidents and their targets take turns instead of being drawn.
 * A server is a member to which others connect, and a caller one that connects. Peers are both.
 */

/** An incident's faults begin at `start`. */
interface Turn extends FaultContext {
  /** The members of each group. Those that serve clients count as one. */
  groups: readonly (readonly string[])[];
  /** How often the incident has had its turn. */
  round: number;
  /** Whether a long outage lasts as long as the run can afford. */
  isLongest?: boolean;
}

/** Returns undefined if the system has no member that may get its faults. */
type IncidentKind = (turn: Turn) => Incident | undefined;

/** No storm has these kinds. */
const INCIDENT_KINDS: readonly FaultKind[] = ['restart', 'failover', 'drop-connections'];

/** Incidents find the bugs of services that rely on other servers, and storms those of consensus protocols. */
export function favoursIncidents(context: FaultContext, isLeaderCluster: boolean): boolean {
  const { backends, isRequested } = context;
  // Members that never connect to each other have elected their leader with a lock on a backend.
  const hasPeerTraffic = listDependencies(context).some((pair) => !pair.some((member) => backends.includes(member)));
  return INCIDENT_KINDS.some(isRequested) || (backends.length > 0 && !(isLeaderCluster && hasPeerTraffic));
}

/** Returns the nth incident of a search, counted from 0. */
export function drawMemberIncident({ context: base, pilot, seed }: RunBasis, nth: number): Incident | undefined {
  const draw = createDraws(seed, 'incident');
  const { scale } = base;
  const groups = [listServingNodes(base), ...Object.values(nameMembersByGroup(clusterOf(pilot.definition)?.members))];
  const context = { ...base, draw, groups, start: base.start + scale * draw.between(1.5, 2.5) };
  const possible = ROTATION.filter((create) => create({ ...context, round: 0 }) !== undefined);
  const create = possible[nth % possible.length];
  const cycles = Math.floor(nth / possible.length);
  const countIn = (incidents: IncidentKind[]) => incidents.filter((other) => other === create).length;
  const round = cycles * countIn(possible) + countIn(possible.slice(0, nth % possible.length));
  const incident = create?.({ ...context, round });
  if (incident === undefined) return undefined;
  // The first requests may only make a member notice that its connection is gone. Later ones show whether it works again.
  const tailStart = incident.end + scale;
  const tail = Math.min(MAX_TAIL_MS, 2 * scale + (incident.backoffMs ?? 0) / 8);
  const periods = [...incident.periods, spreadOperations(context, tailStart, tail, TAIL_OPERATIONS)];
  return { ...incident, periods, end: tailStart + tail, isAlone: true, mayBlockUpdates: true };
}

const MAX_TAIL_MS = 30_000;
const TAIL_OPERATIONS = 24;

/** Outlasts the retry limits of callers, whose connections are refused meanwhile. */
const stopServerForLong: IncidentKind = (turn) => {
  const groups = groupMembers(turn, listTargets(turn, 'crash', listServers(turn)));
  const isLongest = Math.floor(turn.round / groups.length) % 2 === 0;
  return createLongOutage({ ...turn, isLongest }, 'a long outage of a server', (length) => {
    const group = takeTurns(turn, groups);
    // Among peers, one must be left to miss the others.
    const count = turn.draw.integer(1, Math.max(1, turn.nodes.length - 1));
    const servers = group?.length === turn.nodes.length ? turn.draw.sample(group, count) : group;
    return servers && { for: toDuration(length), [drawStop(turn, servers)]: servers };
  });
};

/** Callers get no error, so only their own timeouts tell them. */
const silenceServerForLong: IncidentKind = (turn) =>
  createLongOutage(
    { ...turn, isLongest: !turn.allows('crash') && turn.round % 2 === 0 },
    'a long silence of a server',
    (length) => {
      const servers = listServers(turn);
      const cutOff = listTargets(turn, 'partition', servers);
      const paused = listTargets(turn, 'pause', servers);
      if (cutOff.length > 0 && turn.nodes.length > 1 && (paused.length === 0 || turn.draw.chance(0.7)))
        return cut(turn, { isolate: takeTurns(turn, cutOff) }, length);
      return paused.length > 0 ? { for: toDuration(length), pause: takeTurns(turn, paused) } : undefined;
    },
  );

/** Its leases and claims expire, others take over its work, and then it returns. */
const stopCallerForLong: IncidentKind = (turn) =>
  createLongOutage(turn, 'a long outage of a caller', (length) => {
    const listFor = (kind: FaultKind) => listTargets(turn, kind, listCallingMembers(turn));
    const kinds = (['pause', 'partition', 'pause', 'crash'] as const).filter((kind) => listFor(kind).length > 0);
    const kind = takeTurns(turn, kinds);
    if (kind === undefined) return undefined;
    const caller = turn.draw.pick(listFor(kind));
    const fault =
      kind === 'partition' ? cut(turn, { isolate: caller }, length) : { for: toDuration(length), [kind]: caller };
    return { ...drawBusyMoment(turn, caller, turn.start), ...fault };
  });

/** The steps that idle members may take during one outage. They cost about as much as a run of several episodes. */
const IDLE_STEP_BUDGET = 24_000;
const SPARSE_OPERATIONS = 12;
const BACKLOG_OPERATIONS = 150;

function createLongOutage(turn: Turn, name: string, createFault: (length: number) => FaultEntry | undefined) {
  const { draw, start, scale, profile } = turn;
  if (!mayLoseConnections(turn)) return undefined;
  const { min, max } = LONG_OUTAGE_MS;
  const longest = Math.max(min, Math.min(max, (1000 * IDLE_STEP_BUDGET) / profile.idleStepsPerSecond));
  // A longer outage exceeds every limit that a shorter one does, but may also outlast a timeout that repairs the damage.
  const drawn = draw.chance(0.6) ? draw.between(Math.max(min, longest / 2), longest) : draw.magnitude(min, longest);
  const length = turn.isLongest ? longest : drawn;
  const fault = createFault(length);
  if (fault === undefined) return undefined;
  const edge = Math.min(scale, length / 10);
  const operations = draw.pick([0, SPARSE_OPERATIONS, SPARSE_OPERATIONS, BACKLOG_OPERATIONS]);
  const from = start + edge;
  const rest = length - 2 * edge;
  return {
    name,
    end: start + length,
    faults: [fault.when ? fault : { at: toDuration(start), ...fault }],
    periods: [
      fault.when || draw.chance(0.75) ? keepBusy(turn, start) : keepIdle(turn, start),
      operations > 0 ? spreadOperations(turn, from, rest, operations) : lullAt(from, rest),
    ],
    // A pause that doubles is at most as long as the outage so far, and jitter may double it again.
    backoffMs: 2 * length,
  };
}

/** Callers must reconnect several times, also while they are still restoring their subscriptions after the last time. */
const interruptServer: IncidentKind = (turn) => {
  const { draw, scale } = turn;
  const servers = takeTurns(turn, groupMembers(turn, listTargets(turn, 'crash', listServers(turn))));
  if (servers === undefined || servers.length === turn.nodes.length || !mayLoseConnections(turn)) return undefined;
  const incident = repeatUnderLoad(turn, 'short outages of one group', draw.integer(2, 4), (time) => {
    const at = toDuration(time);
    const server = draw.pick(servers);
    const length = scale * draw.magnitude(0.1, 4);
    const canReset = listTargets(turn, 'reset-connections', [server]).length > 0;
    if (canReset && draw.chance(0.3)) return { length: 0, faults: [{ at, ...resetConnectionsOf(server) }] };
    const faults: FaultEntry[] = [{ at, for: toDuration(length), [drawStop(turn, [server])]: server }];
    if (canReset && listCallers(turn, server).length > 0 && draw.chance(0.4)) {
      const route = { from: draw.pick(listCallers(turn, server)), to: server };
      const when = { packet: 'data', ...route, since: toDuration(time + length), nth: draw.integer(1, 4) };
      faults.push({ when, ...resetConnectionsOf(server) });
    }
    return { length, faults };
  });
  return { ...incident, backoffMs: incident.end - turn.start };
};

/** Each member must finish or hand back the work that it has, and that which arrives while it stops. */
const restartSingly: IncidentKind = (turn) => {
  const { draw, scale } = turn;
  const all = listTargets(turn, 'restart', turn.nodes);
  // Other incidents restart the servers of a service.
  const callers = all.filter((member) => listCallingMembers(turn).includes(member));
  const order = draw.sample(listDependencies(turn).length > 0 ? callers : all, Infinity);
  if (order.length === 0) return undefined;
  return repeatUnderLoad(turn, 'graceful restarts', draw.integer(5, 7), (at, index) => {
    const member = order[index % order.length]!;
    const length = scale * draw.magnitude(0.05, 1.5);
    return { length, faults: [{ ...drawBusyMoment(turn, member, at), for: toDuration(length), restart: member }] };
  });
};

const restartInTurn: IncidentKind = (turn) => {
  const { draw, scale } = turn;
  const group = takeTurns(turn, groupMembers(turn, listTargets(turn, 'restart', turn.nodes)));
  if (group === undefined) return undefined;
  return repeatUnderLoad(turn, 'rolling restarts', draw.integer(1, 2), (at) => ({
    length: (scale * group.length) / 2,
    faults: [{ at: toDuration(at), restart: draw.sample(group, Infinity), rolling: true }],
  }));
};

/** There is only one, because a second could lead back to the server that a caller has never left. */
const failOver: IncidentKind = (turn) => {
  const { draw, start, scale, round, profile, allows } = turn;
  const group = takeTurns({ ...turn, round: round >> 1 }, profile.operator?.failoverGroups ?? []);
  if (group === undefined || !allows('failover')) return undefined;
  // Under load, timeouts and a growing pool may open connections to the new primary, which hide those to the old one.
  if (round % 2 === 0)
    return {
      name: 'a planned failover while idle',
      end: start + 2 * scale,
      faults: [{ at: toDuration(start), failover: group }],
      periods: [keepBusy(turn, start - scale), lullAt(start - scale / 2, 3.5 * scale)],
      backoffMs: 2 * scale,
    };
  const staleName = draw.chance(0.5) ? scale * draw.magnitude(0.1, 2) : 0;
  const incident = repeatUnderLoad(turn, 'a planned failover', 1, (at) => ({
    length: scale + staleName,
    faults: [{ at: toDuration(at), ...(staleName > 0 && { for: toDuration(staleName) }), failover: group }],
  }));
  return { ...incident, backoffMs: incident.end - turn.start };
};

/** A caller that only waits, for a job or for a reply, learns nothing unless it has a timeout or a heartbeat. */
const dropConnections: IncidentKind = (turn) => {
  const { draw, start, round, isRequested } = turn;
  const servers = listTargets(turn, 'drop-connections', listServers(turn));
  if (servers.length === 0 || listDependencies(turn).length === 0 || !turn.profile.shape.hasCheapTime) return undefined;
  // Without a reset, even a correct writer may wait for the 15 minutes that Linux retransmits.
  const hasReset = !isRequested('drop-connections') || draw.chance(0.5);
  const reset = hasReset && { resetAfter: toDuration(draw.magnitude(1000, 20_000)) };
  const isIdle = round % 2 === 0;
  const [caller] = draw.pick(listDependencies(turn));
  // The request has arrived, so its sender has nothing to retransmit while it waits for the reply.
  const afterRequest = { packet: 'data', to: caller, since: toDuration(start), nth: draw.integer(1, 4) };
  const timing = isIdle ? { at: toDuration(start) } : { when: afterRequest };
  return {
    name: 'dropped connections',
    end: start,
    faults: [{ ...timing, 'drop-connections': servers, clients: false, ...reset }],
    periods: [(isIdle ? keepIdle : keepBusy)(turn, start)],
    backoffMs: FAULT_KINDS['drop-connections'].detectionTime! / 1e6,
  };
};

const ROTATION: readonly IncidentKind[] = [
  stopServerForLong,
  restartSingly,
  dropConnections,
  failOver,
  interruptServer,
  stopCallerForLong,
  stopServerForLong,
  restartInTurn,
  failOver,
  dropConnections,
  silenceServerForLong,
];

/** `create` returns the faults that begin at one time, and how long they last. */
function repeatUnderLoad(
  turn: Turn,
  name: string,
  count: number,
  create: (at: number, index: number) => { faults: FaultEntry[]; length: number },
): Incident {
  const { draw, start, scale, allows } = turn;
  const incident: Incident = { name, end: start, faults: [], periods: [] };
  // A worker's polls count from its start, so similar gaps would always find it in the same phase.
  for (let index = 0, at = start; index < count; index++, at = incident.end + scale * draw.between(0.7, 3.5)) {
    const { faults, length } = create(at, index);
    // On a fast network, a member is seldom in the middle of a request.
    const delay = { uniform: ['0ms', toDuration(scale * draw.magnitude(0.005, 0.05))] };
    if (allows('delay') && draw.chance(0.6))
      incident.faults.push({ at: toDuration(at - scale / 4), for: toDuration(scale / 2), delay });
    incident.faults.push(...faults);
    incident.periods.push(keepBusy(turn, at));
    incident.end = at + length;
  }
  return incident;
}

/** Returns the timing of a fault that should find a member at work: a fixed time, or one of its next packets to a server. */
function drawBusyMoment(turn: Turn, member: string, at: number): FaultEntry {
  const { draw, profile } = turn;
  const requests = profile.requests?.filter(({ senders, to }) => senders.includes(member) && turn.nodes.includes(to));
  if (!requests?.length || draw.chance(0.4)) return { at: toDuration(at) };
  const route = { from: member, to: draw.pick(requests).to };
  // If the packet asks for a job, the work begins only with the reply.
  const reaction = draw.chance(0.5) && { after: toDuration(turn.scale * draw.magnitude(0.005, 0.1)) };
  return { when: { packet: 'data', ...route, since: toDuration(at), nth: draw.integer(1, 4), ...reaction } };
}

/** Work is under way at this time, and more arrives just after it. */
function keepBusy(turn: Turn, at: number): PeriodEntry {
  const { scale, clients, profile } = turn;
  const usual = Math.max(...profile.shape.load.operationsPerScale) / 5;
  return spreadOperations(turn, at - scale / 10, scale / 5, Math.max(usual, 2 * clients.length));
}

/** Pools and consumers are idle at this time. */
function keepIdle({ scale }: Turn, at: number): PeriodEntry {
  return lullAt(at - 0.75 * scale, scale);
}

/** A long outage ends connections by their timeouts. A program that tolerates no such fault need never reconnect. */
function mayLoseConnections({ profile, allows }: Turn): boolean {
  return profile.shape.hasCheapTime === true && (allows('crash') || allows('lose-reply'));
}

function drawStop(turn: Turn, members: readonly string[]): FaultKind {
  return listTargets(turn, 'restart', members).length === members.length && turn.draw.chance(0.4) ? 'restart' : 'crash';
}

function takeTurns<Item>({ round }: Turn, items: readonly Item[]): Item | undefined {
  return items[round % items.length];
}

/** Returns those of `members` that may get a kind of fault. */
function listTargets({ allows, listSpared, profile }: Turn, kind: FaultKind, members: readonly string[]): string[] {
  const isDeclared = (member: string) => kind !== 'restart' || profile.operator?.restartable?.includes(member);
  return members.filter((member) => allows(kind) && isDeclared(member) && !listSpared(kind).includes(member));
}

/** If no member connects to another, the only caller is the adapter. */
function listServers(turn: Turn): readonly string[] {
  const servers = turn.nodes.filter((member) => listCallers(turn, member).length > 0);
  return servers.length > 0 ? servers : turn.nodes;
}

/** Replicas connect to each other too, but count only if no member calls another group. */
function listCallingMembers(turn: Turn): string[] {
  const all = listDependencies(turn);
  const across = all.filter((pair) => groupMembers(turn, pair).length > 1);
  return [...new Set((across.length > 0 ? across : all).map(([from]) => from))];
}

function groupMembers({ groups }: Turn, members: readonly string[]): string[][] {
  return groups.map((group) => group.filter((one) => members.includes(one))).filter((group) => group.length > 0);
}
