import { ADAPTER_NAME, HARNESS } from '../../../history/event.js';
import { getOrCreate, groupByKey } from '../../../support/collections.js';
import { findIdlePolls } from './routine.js';
import type { WireCall, WireOperation, WireTask } from './tasks.js';
import { isDelivery, listProseWords, listResources, listWireValues, readNatsContent } from './wire-text.js';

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
  score: number;
}

/** Background work that recurs so often with the same replies is routine. */
const MIN_ROUTINE_COUNT = 3;
/** A value that more activities have, or an activity that has more values, ties them less closely. */
const MAX_RARE = 6;
const HOPS = 2;
const RELATEDNESS = { lastCited: 1, cited: 0.7, named: 0.9, argument: 0.7, scripted: 0.55, hop: 0.8, floor: 0.01 };
/** Bounds the search for races. */
const MAX_RIVALS = 8;
/** A crash so soon after a call may have cut its activity short. */
export const CUT_SHORT_NS = 100e6;
const MAX_ACTIVITIES = 16;
const MIN_SHARE_OF_BEST = 0.3;

/** Returns the activities that most probably led to a violation, the best first. */
export function rankActivities(tasks: readonly WireTask[], clues: TrafficClues): WireActivity[] {
  const idle = findIdlePolls(tasks);
  const active = groupIntoActivities(tasks.filter((task) => !idle.has(task))).filter(
    ({ start, end }) => end >= clues.workloadStart && start <= clues.evidenceEnd,
  );
  relateToEvidence(active, findRecurring(active), clues);
  const related = active.filter(({ relatedness }) => relatedness >= RELATEDNESS.floor);
  const signs = [findFailures(related, clues), findRepeatedWrites(related), findRaces(related)];
  for (const activity of related) {
    const found = signs.map((calls) => activity.calls.filter((call) => calls.has(call)));
    activity.suspects = new Set(found.flat());
    activity.score = activity.relatedness * (1 + found.filter((calls) => calls.length > 0).length / 2);
  }
  // Of equal ones, the latest are nearest to the evidence.
  const ranked = related.sort((a, b) => b.score - a.score || b.start - a.start);
  const last = ranked.find(({ operation }) => operation !== undefined && operation === clues.cited.at(-1));
  const others = ranked.filter((one) => one !== last);
  const best = others.slice(0, MAX_ACTIVITIES).filter(({ score }) => score >= MIN_SHARE_OF_BEST * others[0]!.score);
  return last === undefined ? best : [last, ...best];
}

function groupIntoActivities(tasks: readonly WireTask[]): WireActivity[] {
  const roots = new Map<WireTask | undefined, WireTask>();
  for (const task of tasks) roots.set(task, (task.deadline !== undefined && roots.get(task.parent)) || task);
  return Array.from(
    groupByKey(tasks, (task) => roots.get(task)!),
    ([root, own]) => ({
      tasks: own,
      operation: root.operation,
      calls: [root.trigger ?? [], own.flatMap(({ calls }) => calls)].flat().sort((a, b) => a.index - b.index),
      start: root.start,
      end: own.reduce((max, { end }) => Math.max(max, end), 0),
      relatedness: 0,
      suspects: new Set(),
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
    [...groupByKey(timers, signatureOf).values()].filter(({ length }) => length >= MIN_ROUTINE_COUNT).flat(),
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
      const values = one.calls.flatMap(({ values, exchange }) =>
        isListing ? listWireValues(exchange.request) : values,
      );
      return [one, new Set(values)];
    }),
  );
  const holders = new Map<string, WireActivity[]>();
  for (const [activity, values] of valuesOf)
    for (const value of values) getOrCreate(holders, value, () => []).push(activity);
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
  for (const activity of activities) {
    const { operation } = activity;
    const isRead = operation !== undefined && !writesAnything(activity);
    if (operation !== undefined && isCited.has(operation))
      raise(activity, operation === cited.at(-1) ? RELATEDNESS.lastCited : RELATEDNESS.cited * citedShare);
    if (isScripted && !routine.has(activity) && operation?.client !== HARNESS)
      raise(activity, RELATEDNESS.scripted * (isRead ? 0.8 : 1));
  }
  const named = listProseWords(summary);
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
  // The harness repeats its final reads, and those that a violation does not cite only confirm it.
  for (const activity of activities)
    if (activity.operation?.client === HARNESS && !isCited.has(activity.operation)) activity.relatedness = 0;
}

/** A short number is as often a count as an ID. */
function rateValue(value: string): number {
  return value.length > 2 ? 1 : value === '0' ? 0 : 0.7;
}

/** Returns the calls that failed, and those after which a fault hit their sender. */
function findFailures(activities: readonly WireActivity[], { faults }: TrafficClues): Set<WireCall> {
  const hits = groupByKey(
    faults.flatMap(({ time, members }) => members.map((member) => ({ time, member }))),
    ({ member }) => member,
  );
  const slots = new Set(
    [...hits.values()].flat().map(({ time, member }) => `${member} ${Math.floor(time / CUT_SHORT_NS)}`),
  );
  const isBeforeFault = ({ exchange: { from, start } }: WireCall) =>
    [0, 1].some((next) => slots.has(`${from} ${Math.floor(start / CUT_SHORT_NS) + next}`)) &&
    hits.get(from)!.some(({ time }) => time >= start && time - start <= CUT_SHORT_NS);
  const hasFailed = ({ exchange: { outcome, arrival }, deliveries }: WireCall) =>
    !['ok', 'sent'].includes(outcome) ||
    arrival === undefined ||
    deliveries?.every((one) => one.exchange.arrival === undefined);
  return new Set(
    activities.flatMap(({ calls }) => [...calls.filter(hasFailed), calls.findLast(isBeforeFault) ?? []].flat()),
  );
}

/** Returns the writes and deliveries that occur more than once. One that occurs all the time, such as an increment, is normal. */
function findRepeatedWrites(activities: readonly WireActivity[]): Set<WireCall> {
  const writes = activities.flatMap(({ calls, operation }) =>
    calls
      .filter(({ exchange: { role, protocol } }) => role === 'write' || protocol === 'nats')
      // Two clients may well ask for the same.
      .map((call) => ({
        call,
        key: `${call.exchange.from === ADAPTER_NAME ? `${operation?.client} ${operation?.start}` : ''} ${isDelivery(call.exchange) ? readNatsContent(call.exchange) : call.exchange.request}`,
      })),
  );
  const groups = [...groupByKey(writes, ({ key }) => key).values()];
  return new Set(
    groups.flatMap((group) => (group.length > 1 && group.length <= MAX_RARE ? group.map(({ call }) => call) : [])),
  );
}

/** Returns the calls of overlapping activities on data that one of them reads and another writes. */
function findRaces(activities: readonly WireActivity[]): Set<WireCall> {
  const accesses = activities.flatMap((activity) =>
    activity.calls.flatMap((call) => listResources(call.exchange).map((resource) => ({ activity, call, resource }))),
  );
  const racing = new Set<WireCall>();
  for (const group of groupByKey(accesses, ({ resource }) => resource).values()) {
    const sorted = group.sort((a, b) => a.call.index - b.call.index);
    for (const [i, first] of sorted.entries()) {
      for (const second of sorted.slice(i + 1, i + 1 + MAX_RIVALS)) {
        const roles = [first, second].map(({ call }) => call.exchange.role);
        const overlaps = first.activity !== second.activity && second.activity.start < first.activity.end;
        if (overlaps && roles.includes('write') && roles.includes('read') && mayShareKey(first.call, second.call))
          racing.add(first.call).add(second.call);
      }
    }
  }
  return racing;
}

function mayShareKey(...calls: [WireCall, WireCall]): boolean {
  const [first, second] = calls.map(({ exchange }) => listWireValues(exchange.request)) as [string[], string[]];
  return first.length === 0 || second.length === 0 || first.some((value) => second.includes(value));
}
