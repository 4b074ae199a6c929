import { ADAPTER_NAME, HARNESS } from '../../../../history/event.js';
import { addIfAbsent } from '../../../../support/collections.js';
import { findBookkeeping } from './bookkeeping.js';
import { findEmptyPolls, findIdlePolls, MIN_ROUTINE_COUNT } from './routine.js';
import type { WireCall, WireOperation, WireTask } from './tasks.js';
import { isDelivery, listNamedValues, listResources, listWireValues } from './wire-text.js';

/** What a violation says about the traffic behind it. */
export interface TrafficClues {
  /** The violation's own words. */
  summary: string;
  /** The operations that it cites, in the order of their ends. */
  cited: readonly WireOperation[];
  /** Whether the run has so few operations that each of them is probably needed. */
  isScripted: boolean;
  /** When the first operation began. What ended earlier is the start-up. */
  workloadStart: number;
  /** When the evidence was complete. What began later cannot have caused it. */
  evidenceEnd: number;
  /** When faults began on members. */
  faults: readonly { time: number; members: readonly string[] }[];
}

/** A task with the tasks that it waited for: all work for one operation, one message or one tick of a timer. */
export interface WireActivity {
  tasks: WireTask[];
  operation: WireOperation | undefined;
  /** Includes the delivery that began it. */
  calls: WireCall[];
  start: number;
  end: number;
  /** How closely it is tied to the evidence, from 0 to 1. */
  relatedness: number;
  /** The calls that look like part of a bug: they failed, were repeated, or raced with those of another activity. */
  suspects: Set<WireCall>;
  /** The calls of the whole run that have nothing to do with the clients' data. */
  bookkeeping: ReadonlySet<WireCall>;
  score: number;
}

interface Access {
  activity: WireActivity;
  call: WireCall;
}

/** A value that more activities have, or an activity that has more values, ties them less closely. */
const MAX_RARE = 6;
const HOPS = 2;
const RELATEDNESS = {
  lastCited: 1,
  cited: 0.7,
  named: 0.9,
  interrupted: 0.9,
  argument: 0.7,
  scripted: 0.55,
  hop: 0.8,
  anyWrite: 0.15,
  floor: 0.01,
};
/** Bounds the search for races. */
const MAX_RIVALS = 8;
/** A crash so soon after a call may have cut its activity short. */
export const CUT_SHORT_NS = 100e6;
const MAX_ACTIVITIES = 16;
const MIN_SHARE_OF_BEST = 0.3;
/** A request that got an error and did nothing else rarely causes anything. */
const REFUSED_SHARE = 0.4;
const MAX_INSTANCES = 2;
const REPETITION_SHARE = 0.5;
/** If more requests are cited or were cut short, that singles out none of them. */
const MAX_PROMOTED = 3;

/** Returns the activities that most probably led to a violation. */
export function rankActivities(tasks: readonly WireTask[], clues: TrafficClues): WireActivity[] {
  const idle = findIdlePolls(tasks);
  const isProbe = (one: WireActivity) =>
    one.tasks[0]!.machine === ADAPTER_NAME && !one.operation && !writesAnything(one);
  const active = groupIntoActivities(
    tasks.filter((task) => !idle.has(task)),
    findBookkeeping(tasks),
  ).filter((one) => one.end >= clues.workloadStart && one.start <= clues.evidenceEnd && !isProbe(one));
  const polls = findEmptyPolls(tasks);
  for (const activity of active) activity.calls = activity.calls.filter((call) => !polls.has(call));
  relateToEvidence(active, findRecurring(active), clues);
  const related = active.filter(({ relatedness }) => relatedness >= RELATEDNESS.floor);
  const repeats = findRepeatedWrites(related);
  const races = findRaces(related);
  const signs = [
    findFailures(related, clues),
    ...[repeats, races].map((groups) => new Set(groups.flat().map(({ call }) => call))),
  ];
  for (const activity of related) {
    const found = signs.map((calls) => activity.calls.filter((call) => calls.has(call)));
    activity.suspects = new Set(found.flat());
    const isRefused = activity.calls.every(({ exchange }) => exchange.outcome === 'error');
    const suspicion = isRefused ? REFUSED_SHARE : 1 + found.filter((calls) => calls.length > 0).length / 2;
    activity.score = activity.relatedness * suspicion;
  }
  // Of equal ones, the latest are nearest to the evidence.
  const ranked = related.sort((a, b) => b.score - a.score || b.start - a.start);
  const last = ranked.find(({ operation }) => operation !== undefined && operation === clues.cited.at(-1));
  const others = ranked.filter((one) => one !== last);
  const minScore = clues.isScripted ? 0 : MIN_SHARE_OF_BEST * (others[0]?.score ?? 0);
  const best = others.slice(0, MAX_ACTIVITIES).filter(({ score }) => score >= minScore);
  const chosen = clues.isScripted ? best : pairUp(best, [...repeats, ...races]);
  const selected = [...new Set([last ?? [], chosen].flat())];
  promoteRequests(selected, [...repeats, ...races], clues);
  return selected;
}

/** Ranks the requests that are cited or were cut short above all other work, together with the work that conflicts with them. */
function promoteRequests(
  activities: readonly WireActivity[],
  conflicts: readonly Access[][],
  clues: TrafficClues,
): void {
  const ofClients = clues.cited.filter(({ client }) => client !== HARNESS);
  const cited = activities.filter(({ operation }) => ofClients.includes(operation!));
  const cutShort = activities.filter((one) => isCutShort(one, clues));
  const requests = [
    ofClients.length <= MAX_PROMOTED ? cited : [],
    cutShort.length <= MAX_PROMOTED ? cutShort : [],
  ].flat();
  const rivals = conflicts
    .map((group) => group.map(({ activity }) => activity))
    .filter((group) => group.some((one) => requests.includes(one)));
  const best = Math.max(...activities.map(({ score }) => score));
  for (const activity of new Set([...requests, ...rivals.flat()])) activity.score += best;
}

/** Whether it lost a reply, or a fault hit one of its members while that worked on it. */
function isCutShort(activity: WireActivity, clues: TrafficClues): boolean {
  const work = activity.calls.filter((call) => !activity.bookkeeping.has(call));
  return (
    work.some(({ exchange }) => exchange.role === 'write') &&
    (isHit(activity, clues) || work.some(({ exchange }) => exchange.outcome === 'reply-lost'))
  );
}

function isHit({ tasks }: WireActivity, { faults }: TrafficClues): boolean {
  return tasks.some(({ machine, start, end }) =>
    faults.some(({ time, members }) => time >= start && time <= end && members.includes(machine)),
  );
}

/**
 * A long run shows one bug many times, and one whole instance explains more than parts of several. So each activity brings
 * the one with which it conflicts most, and a second pair of the same form counts for less.
 */
function pairUp(best: readonly WireActivity[], conflicts: readonly Access[][]): WireActivity[] {
  const chosen = new Set<WireActivity>();
  const counts = new Map<string, number>();
  for (const activity of best) {
    if (chosen.has(activity)) continue;
    const rivals = conflicts
      .filter((group) => group.some((one) => one.activity === activity))
      .flat()
      .filter((one) => one.activity !== activity);
    const [rival] =
      [...Map.groupBy(rivals, (one) => one.activity)].sort(
        ([a, x], [b, y]) => y.length - x.length || b.score - a.score,
      )[0] ?? [];
    const form = activity.operation?.type ?? activity.calls.map(({ shape }) => shape).join();
    const count = counts.get(form) ?? 0;
    counts.set(form, count + 1);
    if (count >= MAX_INSTANCES) continue;
    const score = activity.score * REPETITION_SHARE ** count;
    for (const one of [activity, rival ?? []].flat()) if (addIfAbsent(chosen, one)) one.score = score;
  }
  return [...chosen];
}

function groupIntoActivities(tasks: readonly WireTask[], bookkeeping: ReadonlySet<WireCall>): WireActivity[] {
  const roots = new Map<WireTask | undefined, WireTask>();
  for (const task of tasks) roots.set(task, (task.deadline !== undefined && roots.get(task.parent)) || task);
  return Array.from(
    Map.groupBy(tasks, (task) => roots.get(task)!),
    ([root, own]) => ({
      tasks: own,
      operation: root.operation,
      calls: [root.trigger ?? [], own.flatMap(({ calls }) => calls)].flat().sort((a, b) => a.index - b.index),
      start: root.start,
      end: own.reduce((max, { end }) => Math.max(max, end), 0),
      relatedness: 0,
      suspects: new Set(),
      bookkeeping,
      score: 0,
    }),
  );
}

/** Returns the background work that recurs with the same replies, such as a heartbeat. */
function findRecurring(activities: readonly WireActivity[]): Set<WireActivity> {
  const signatureOf = ({ calls }: WireActivity) =>
    calls.map(({ shape, exchange }) => `${shape} ${exchange.reply}`).join('\n');
  const timers = activities.filter(
    ({ operation, tasks }) => operation === undefined && tasks[0]!.trigger === undefined,
  );
  return new Set(
    [...Map.groupBy(timers, signatureOf).values()].filter(({ length }) => length >= MIN_ROUTINE_COUNT).flat(),
  );
}

function writesAnything({ calls }: WireActivity): boolean {
  return calls.some(({ exchange }) => exchange.role === 'write');
}

/** Follows the values that the violation names, and those of its operations, from activity to activity. */
function relateToEvidence(
  activities: readonly WireActivity[],
  routine: ReadonlySet<WireActivity>,
  clues: TrafficClues,
): void {
  const { summary, cited, isScripted } = clues;
  // A listing has every ID, and says nothing about any of them.
  const valuesOf = new Map(
    activities.map((one) => {
      const isListing = one.operation !== undefined && !writesAnything(one);
      const values = one.calls
        .filter((call) => !one.bookkeeping.has(call))
        .flatMap(({ values, exchange }) => (isListing ? listWireValues(exchange.request) : values));
      return [one, new Set(values)];
    }),
  );
  const holders = new Map<string, WireActivity[]>();
  for (const [activity, values] of valuesOf)
    for (const value of values) holders.getOrInsertComputed(value, () => []).push(activity);
  const raise = (activity: WireActivity | undefined, relatedness: number) => {
    if (activity !== undefined) activity.relatedness = Math.max(activity.relatedness, relatedness);
  };
  const follow = (strengths: ReadonlyMap<string, number>) => {
    for (const [value, strength] of strengths) {
      const own = holders.get(value) ?? [];
      for (const activity of own) raise(activity, strength * Math.min(1, Math.sqrt(MAX_RARE / own.length)));
    }
  };
  const isCited = new Set(cited);
  // A rule that has looked at every operation singles out none.
  const citedShare = Math.min(1, MAX_RARE / cited.length);
  // If the clients' protocol is not decoded, only its time and place tie a member's work to an operation.
  const undecoded = activities.some(({ operation }) => operation !== undefined) ? [] : cited;
  for (const activity of activities) {
    const { operation, tasks } = activity;
    if (
      undecoded.some(
        ({ at, start, end }) => at === tasks[0]!.machine && start <= activity.start && activity.start <= end,
      )
    )
      raise(activity, RELATEDNESS.cited * citedShare);
    const isRead = operation !== undefined && !writesAnything(activity);
    if (operation !== undefined && isCited.has(operation))
      raise(activity, operation === cited.at(-1) ? RELATEDNESS.lastCited : RELATEDNESS.cited * citedShare);
    // If the violation names nothing, the suspects among all writes are the best guess.
    if (!routine.has(activity) && !isRead) raise(activity, RELATEDNESS.anyWrite);
    if (isScripted && !routine.has(activity) && operation?.client !== HARNESS)
      raise(activity, RELATEDNESS.scripted * (isRead ? 0.8 : 1));
  }
  const named = listNamedValues(summary);
  follow(new Map(listWireValues(cited.at(-1)?.args ?? '').map((value) => [value, RELATEDNESS.argument])));
  follow(new Map(named.map((value) => [value, RELATEDNESS.named * rateValue(value)])));
  const activityOf = new Map(activities.flatMap((one) => one.tasks.map((task) => [task, one] as const)));
  for (let hop = 0; hop < HOPS; hop++) {
    const strengths = new Map<string, number>();
    for (const [activity, values] of valuesOf) {
      const strength = activity.relatedness * RELATEDNESS.hop * Math.min(1, MAX_RARE / values.size) ** 0.5;
      for (const value of values)
        strengths.set(value, Math.max(strengths.get(value) ?? 0, strength * rateValue(value)));
      const publisher = activityOf.get(activity.tasks[0]!.parent!);
      raise(publisher, activity.relatedness * RELATEDNESS.hop);
      raise(activity, (publisher?.relatedness ?? 0) * RELATEDNESS.hop);
    }
    follow(strengths);
  }
  // The holder of an expired lock shares no value with the work that it overwrites.
  for (const activity of activities)
    if (!routine.has(activity) && isInterrupted(activity, clues)) raise(activity, RELATEDNESS.interrupted * citedShare);
  // The harness repeats its final reads, and those that a violation does not cite only confirm it.
  for (const activity of activities)
    if (activity.operation?.client === HARNESS && !isCited.has(activity.operation)) activity.relatedness = 0;
}

/** Whether a fault hit a member in the middle of writes that overlap a cited operation. */
function isInterrupted(activity: WireActivity, clues: TrafficClues): boolean {
  return (
    writesAnything(activity) &&
    isHit(activity, clues) &&
    clues.cited.some(({ start, end }) => start <= activity.end && activity.start <= end)
  );
}

/** A short number is as often a count as an ID. */
function rateValue(value: string): number {
  return value.length > 2 ? 1 : value === '0' ? 0 : 0.7;
}

/** Returns the calls that failed, and those after which a fault hit their sender. */
function findFailures(activities: readonly WireActivity[], { faults }: TrafficClues): Set<WireCall> {
  const slotOf = (member: string, time: number) => `${member} ${Math.floor(time / CUT_SHORT_NS)}`;
  const hits = faults.flatMap(({ time, members }) => members.map((member) => ({ time, slot: slotOf(member, time) })));
  const slots = Map.groupBy(hits, ({ slot }) => slot);
  const isBeforeFault = ({ exchange: { from, start } }: WireCall) =>
    [start, start + CUT_SHORT_NS].some((moment) =>
      slots.get(slotOf(from, moment))?.some(({ time }) => time >= start && time - start <= CUT_SHORT_NS),
    );
  const hasFailed = ({ exchange: { outcome, arrival }, deliveries }: WireCall) =>
    !['ok', 'sent'].includes(outcome) ||
    arrival === undefined ||
    deliveries?.every((one) => one.exchange.arrival === undefined);
  // A library probes for features, and its last poll is still waiting when the run ends.
  const isUsual = ({ exchange: { outcome, start } }: WireCall) =>
    outcome === 'error'
      ? start < (faults[0]?.time ?? 0)
      : outcome === 'unanswered' && start > (faults.at(-1)?.time ?? 0);
  return new Set(
    activities.flatMap(({ calls, bookkeeping }) => {
      const failed = calls.filter((call) => hasFailed(call) && !(bookkeeping.has(call) && isUsual(call)));
      return [...failed, calls.findLast(isBeforeFault) ?? []].flat();
    }),
  );
}

function listAccesses(activities: readonly WireActivity[]): Access[] {
  return activities.flatMap((activity) =>
    activity.calls.filter((call) => !activity.bookkeeping.has(call)).map((call) => ({ activity, call })),
  );
}

/** Returns the writes and deliveries that occur more than once. One that occurs all the time, such as an increment, is normal. */
function findRepeatedWrites(activities: readonly WireActivity[]): Access[][] {
  const writes = listAccesses(activities).filter(
    ({ call: { exchange } }) => exchange.role === 'write' || isDelivery(exchange),
  );
  const keyOf = ({ call: { exchange }, activity: { operation } }: Access) => {
    // Two clients may well ask for the same.
    if (exchange.from === ADAPTER_NAME) return `${operation?.client} ${operation?.start} ${exchange.request}`;
    // Equal replies to two NATS requests differ in their topics.
    return (isDelivery(exchange) && exchange.content) || `${exchange.topic} ${exchange.request}`;
  };
  return [...Map.groupBy(writes, keyOf).values()].filter(({ length }) => length > 1 && length <= MAX_RARE);
}

/** Returns the pairs of calls in which one activity reads data and an overlapping one writes it. */
function findRaces(activities: readonly WireActivity[]): Access[][] {
  const byResource = new Map<string, Access[]>();
  for (const access of listAccesses(activities).sort((a, b) => a.call.index - b.call.index))
    for (const resource of listResources(access.call.exchange))
      byResource.getOrInsertComputed(resource, () => []).push(access);
  const isRace = (first: Access, second: Access) => {
    const roles = [first, second].map(({ call }) => call.exchange.role);
    const overlaps = first.activity !== second.activity && second.activity.start < first.activity.end;
    return overlaps && roles.includes('write') && roles.includes('read') && mayShareKey(first.call, second.call);
  };
  return [...byResource.values()].flatMap((accesses) =>
    accesses.flatMap((first, i) =>
      accesses
        .slice(i + 1, i + 1 + MAX_RIVALS)
        .filter((second) => isRace(first, second))
        .map((second) => [first, second]),
    ),
  );
}

function mayShareKey(...calls: [WireCall, WireCall]): boolean {
  const [first, second] = calls.map(({ exchange }) => listWireValues(exchange.request)) as [string[], string[]];
  return first.length === 0 || second.length === 0 || first.some((value) => second.includes(value));
}
