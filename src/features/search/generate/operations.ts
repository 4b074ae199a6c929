import { FAULT_KINDS, type FaultKind, listFaultKinds } from '../../../history/fault-kinds.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import { createDraws, toDuration } from './draws.js';
import { cut, cutOff, drawTimes, hasPeers, listServingNodes, restart } from './fault-entries.js';
import { isAllowedFault, labelFaultKinds } from './fault-model.js';
import type { FaultContext, FaultEntry, PeriodEntry } from './ingredient.js';

/**
 * Adds what an operator does to the storms of a run. It has draws of its own, so the other faults of a seed do not depend on
 * what a system declares. An episode ends only when the cluster has recovered, which limits what overlaps.
 */

/** `end` is the time after which none of its faults begins. */
export interface Storm {
  names: string[];
  faults: FaultEntry[];
  periods: PeriodEntry[];
  end: number;
}

/** Returns the faults of one kind for each episode. */
type Operations = (episodes: readonly FaultContext[], run: FaultContext) => FaultEntry[][];

const OPERATOR_KINDS = listFaultKinds(({ target }) => target === 'operator');
/** The other runs find the bugs that need no operator as fast as ever. */
const SHARE_OF_RUNS = 0.7;
/** Most operations fail without a quorum, so this share of their episodes has only the faults that aim at them. */
const SHARE_OF_CALM_EPISODES = 0.5;

export function hasOperator(context: FaultContext): boolean {
  return listKinds(context).length > 0;
}

export function addOperations(storms: Storm[], base: FaultContext, seed: number): Storm[] {
  const draw = createDraws(seed, 'operator');
  const isWanted = storms.every(({ faults }) => faults.length === 0) || draw.chance(SHARE_OF_RUNS);
  if (!hasOperator(base) || !isWanted) return storms;
  const drawn = draw.sample(listKinds(base), draw.pick([1, 2, 2, 3]));
  // Together, a wipe and a replacement could leave a majority without data.
  const kinds = drawn.filter((kind) => !losesData(kind) || kind === drawn.find(losesData));
  const run = { ...base, draw };
  const episodes = storms.map(({ end }, i) => ({ ...run, start: storms[i - 1]?.end ?? base.start, end }));
  // Only the first episode tests a cluster that has just been set up. An operation has more data to lose in a later one.
  const first = storms.length > 1 && storms[0]!.faults.length > 0 ? 1 : 0;
  const byKind = kinds.map((kind) => OPERATIONS[kind]!(episodes.slice(first), run));
  const changed = storms.map((storm, i) => {
    const parts = byKind.map((faults) => faults[i - first] ?? []);
    // If the last old member is away, the others may move on to a version that it cannot join.
    const isCompatible = (part: FaultEntry[]) => !has(part, 'replace') || !has(parts.flat(), 'upgrade');
    const own = parts
      .filter(isCompatible)
      .flat()
      .filter((fault) => isAllowedFault(fault, base));
    if (own.length === 0) return storm;
    const names = OPERATOR_KINDS.flatMap((kind) => (has(own, kind) ? FAULT_KINDS[kind].label : []));
    return draw.chance(SHARE_OF_CALM_EPISODES)
      ? { ...storm, names: [...new Set([...names, ...labelFaultKinds(own)])], faults: own, periods: [] }
      : { ...storm, names: [...names, ...storm.names], faults: [...storm.faults, ...own] };
  });
  return base.profile.operator?.wipesAmidFaults ? changed : isolateWipes(changed, episodes);
}

function listKinds(context: FaultContext): FaultKind[] {
  return OPERATOR_KINDS.filter(
    (kind) =>
      kind in OPERATIONS &&
      context.profile.operator !== undefined &&
      context.allows(kind) &&
      (!losesData(kind) || countSpare(context) > 0),
  );
}

function has(faults: readonly FaultEntry[], kind: FaultKind): boolean {
  return faults.some((fault) => kind in fault);
}

function losesData(kind: FaultKind): boolean {
  return kind === 'wipe' || kind === 'replace';
}

/** Returns how many members may be without their data at once: a minority, or one of two. */
function countSpare(context: FaultContext): number {
  const size = context.profile.operator?.shardSize ?? listServingNodes(context).length;
  return size === 2 ? 1 : Math.floor((size - 1) / 2);
}

const OPERATIONS: Partial<Record<FaultKind, Operations>> = {
  action: (episodes) => episodes.map(drawActions),
  replace(episodes, run) {
    const { draw, profile, leaders, hasLeader } = run;
    const victims = drawVictims(run);
    // Only one member is away at a time, because the command of a joining one usually lists all others.
    return episodes.map((context) => {
      const targets = profile.operator!.confirmsRecovery ? listServingNodes(run) : victims;
      const isLeader = hasLeader && profile.operator!.confirmsRecovery && draw.chance(0.35);
      const subject = draw.pick(isLeader ? leaders : targets);
      const count = isLeader ? 1 : draw.pick([1, 1, 1, 2]);
      return Array.from({ length: count }, () =>
        disturb(context, drawStart(context), { replace: subject }, subject, context.scale * draw.magnitude(0.05, 4)),
      ).flat();
    });
  },
  wipe(episodes, run) {
    const { draw, profile } = run;
    // `recovered` need not show that a member has caught up, so a run always wipes the same ones.
    const victims = drawVictims(run);
    return episodes.map((context) => {
      const subject = draw.pick(victims);
      const at = drawStart(context);
      if (profile.operator!.wipesAmidFaults && listServingNodes(run).length > 2 && draw.chance(0.3))
        return wipeBesideLaggards(context, at, subject);
      if (profile.operator!.wipesAmidFaults)
        return disturb(context, at, { wipe: subject }, subject, context.scale * draw.magnitude(0.02, 3));
      // The others must have time to elect a leader, and to pass on what only one of them shared with the wiped member.
      const length = Math.max(context.scale, profile.scaleMs) * draw.between(2, 3);
      return disturb(context, at, { wipe: subject }, subject, length);
    });
  },
  upgrade(episodes, run) {
    const { draw, nodes, scale } = run;
    const { start } = episodes[0]!;
    const { end } = episodes.at(-1)!;
    const order = draw.sample(nodes, draw.chance(0.6) ? nodes.length : draw.integer(1, nodes.length));
    // The first member must have written something, and versions stay mixed for a part of the run or for most of it.
    let at = draw.between(start + scale, (start + end) / 2);
    const gap = draw.magnitude(scale / 2, Math.max(scale, (end - at) / order.length));
    const faults = episodes.map((): FaultEntry[] => []);
    for (const subject of order) {
      const i = episodes.findIndex((episode) => at < episode.end);
      faults[i]?.push(...disturb(episodes[i]!, at, { upgrade: subject }, subject));
      at += gap * draw.between(0.7, 1.3);
    }
    return faults;
  },
};

function drawVictims(run: FaultContext): string[] {
  return run.draw.sample(listServingNodes(run), run.draw.integer(1, countSpare(run)));
}

/** The rest of the episode shows what an operation has done. */
function drawStart({ draw, start, end }: FaultContext): number {
  return start + (end - start) * draw.between(0.1, 0.5);
}

function drawActions(context: FaultContext): FaultEntry[] {
  const { draw, scale, profile, leaders } = context;
  const names = draw.sample(profile.operator!.actions, draw.pick([1, 2, Infinity]));
  if (draw.chance(0.2)) return drawRollingAction(context, draw.pick(names));
  if (hasPeers(context) && draw.chance(0.3)) return drawAbandonedAction(context, draw.pick(names));
  return [drawStart(context), ...drawTimes(context, 0.7)].flatMap((at) => {
    const subject = draw.pick(draw.chance(0.3) ? leaders : listServingNodes(context));
    const entry = { action: draw.pick(names), on: subject };
    // An operator who gets no answer tries again.
    const gap = scale * draw.magnitude(0.02, 1);
    const retries = Array.from({ length: draw.pick([0, 0, 0, 1, 3]) }, (_, i) => at + (i + 1) * gap);
    return [...disturb(context, at, entry, subject), ...retries.map((time) => ({ at: toDuration(time), ...entry }))];
  });
}

/** Performs an action on each member in turn, as in maintenance. */
function drawRollingAction(context: FaultContext, action: string): FaultEntry[] {
  const { draw, end } = context;
  const at = drawStart(context);
  const order = draw.sample(listServingNodes(context), Infinity);
  const gap = ((end - at) / order.length) * draw.between(0.3, 1);
  return order.map((on, i) => ({ at: toDuration(at + i * gap), action, on }));
}

/** Retries an action on a member that is cut off, until the leader is cut off too and must abandon it. */
function drawAbandonedAction(context: FaultContext, action: string): FaultEntry[] {
  const { draw, scale, leaders } = context;
  const from = drawStart(context);
  const on = draw.pick(listServingNodes(context));
  const gap = scale * draw.between(0.2, 0.8);
  const tries = Array.from({ length: draw.integer(1, 4) }, (_, i) => from + (i + 1) * gap);
  const failover = tries.at(-1)! + gap * draw.between(0, 1);
  return [
    { at: toDuration(from), ...cutOff(context, on, failover - from + draw.magnitude(1, scale)) },
    ...tries.map((at) => ({ at: toDuration(at), action, on })),
    { at: toDuration(failover), ...cutOff(context, draw.pick(leaders)) },
  ];
}

/** Returns an operation, possibly with a member that lags before it, and with a fault that cuts off its first or second half. */
function disturb(context: FaultContext, at: number, entry: FaultEntry, subject: string, length?: number): FaultEntry[] {
  const { draw, scale, start, leaders } = context;
  const faults: FaultEntry[] = [{ at: toDuration(at), ...(length && { for: toDuration(length) }), ...entry }];
  const drawHalf = () => at + (length !== undefined && draw.chance(0.5) ? length : 0);
  if (hasPeers(context) && draw.chance(0.4)) {
    const laggard = 'action' in entry && draw.chance(0.7) ? subject : draw.pick(listServingNodes(context));
    const from = Math.max(start, at - scale * draw.magnitude(0.1, 2));
    // It returns just in time, or is still away.
    const until = drawHalf() + draw.pick([-1, 1]) * draw.magnitude(1, scale);
    if (until > from) faults.push({ at: toDuration(from), ...cutOff(context, laggard, until - from) });
  }
  if (draw.chance(0.6)) {
    const target = draw.chance(0.5) ? subject : draw.pick(leaders);
    const delay = draw.chance(0.7) ? draw.magnitude(0.5, 30) : draw.magnitude(30, Math.max(60, scale));
    faults.push({ at: toDuration(drawHalf() + delay), ...drawInterruption(context, target) });
  }
  return faults;
}

/** A minority misses some writes, and then forms a majority with a member that has forgotten them. */
function wipeBesideLaggards(context: FaultContext, at: number, subject: string): FaultEntry[] {
  const { draw, scale, start } = context;
  const others = listServingNodes(context).filter((member) => member !== subject);
  const laggards = draw.sample(others, Math.floor(others.length / 2));
  const informed = others.filter((member) => !laggards.includes(member));
  const from = Math.max(start, at - scale * draw.between(1, 3));
  return [
    { at: toDuration(from), ...cut(context, [laggards, [subject, ...informed]], at - from) },
    { at: toDuration(at), for: toDuration(scale * draw.magnitude(0.02, 0.3)), wipe: subject },
    { at: toDuration(at), ...cut(context, [[subject, ...laggards], informed], scale * draw.between(2, 4)) },
  ];
}

function drawInterruption(context: FaultContext, target: string): FaultEntry {
  const { draw, scale, allows } = context;
  if (allows('crash') && draw.chance(0.4)) return restart(context, target);
  if (hasPeers(context) && draw.chance(0.8)) return cutOff(context, target);
  return { for: toDuration(scale * draw.magnitude(0.1, 3)), pause: target };
}

/** Removes the faults that could begin between the start of a wipe's episode and the member's restart. */
function isolateWipes(storms: Storm[], episodes: readonly FaultContext[]): Storm[] {
  const toMs = (duration: unknown) => (parseDuration(duration) ?? 0) / 1e6;
  const windows = storms.flatMap(({ faults }, i) =>
    faults
      .filter((fault) => 'wipe' in fault)
      .map((wipe) => ({
        i,
        from: i === 0 ? 0 : Math.floor(episodes[i]!.start) - 1,
        to: toMs(wipe.at) + toMs(wipe.for),
      })),
  );
  return storms.map((storm, i) => {
    const faults = storm.faults.filter(
      (fault) =>
        'wipe' in fault ||
        !windows.some(({ from, to, i: own }) =>
          fault.when ? own === i : from <= toMs(fault.at) && toMs(fault.at) <= to,
        ),
    );
    return faults.length === storm.faults.length ? storm : { ...storm, faults, names: labelFaultKinds(faults) };
  });
}
