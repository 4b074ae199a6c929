import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { serverKindOf } from '../../../history/traffic/protocols.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import { nameMembersByGroup } from '../../../runtime/members/api/members.js';
import { getOrCreate, groupByKey } from '../../../support/collections.js';
import type { Scenario } from '../../scenario/scenario.js';
import { aimWithTrigger, type GroupLookup } from '../plan/aim.js';
import {
  aimAtRequest,
  type BreakableTrace,
  isSentByServer,
  listStepBreaks,
  type StepBreak,
} from '../plan/step-breaks.js';
import { type CausedExchange, findCausedExchanges, type TracedTraffic, withoutCounters } from './caused-exchanges.js';

/**
 * A step is one exchange that an operation causes, directly or in the background. It is identified by its place: it is the nth
 * request of its kind between two groups since the operation began. The same step therefore has one ID, whichever member serves
 * the operation, and two steps with one label have two.
 */

export interface WireTrace extends BreakableTrace {
  /** For each request under test, the time until the next request or the end of the workload. */
  windows: readonly { operation: string; from: number; to: number }[];
}

/**
 * What a step does, in the order in which a limit keeps steps. A `lasting` one outlives a crash of its caller. A `pending` one is
 * a delivery, or a write that is not committed yet. `repeated` is any step of a loop's middle turns.
 */
export const STEP_EFFECTS = ['lasting', 'pending', 'none', 'repeated'] as const;

export interface WireStep extends CausedExchange {
  /** The same for this step of this operation at any member of a group, and in any trace. */
  id: string;
  /** Names it in files and baselines. Steps on different paths of an operation may share it. */
  name: string;
  operation: string;
  /** Whether the first request of its trace has caused it. */
  isOfFirstRequest: boolean;
  /** The requests to a group with which it reads or writes data: itself, or the writes that it commits. */
  accesses: readonly TrafficExchange[];
  /** The groups of its two ends. */
  route: string;
  /** Such as `COMMIT`. */
  label: string;
  /** Counts the steps with this label that one request causes, from 1. */
  ordinal: number;
  effect: (typeof STEP_EFFECTS)[number];
  /** A fault at a read rarely matters, so its scenarios come last. */
  isRead: boolean;
  /** How long after the request it began, in ms. */
  lagMs: number;
  /** The same after the client's last reply. It is negative for a step before that. */
  afterReplyMs: number;
  /** Whether its caller may hold the lease of a job, which is tried again only when that ends. */
  isLeased: boolean;
  breaks: StepBreak[];
  /** Returns the `when` that matches only this step, which must have a `message`. */
  aim(): Readonly<Record<string, unknown>>;
  /** Whether a version that tried fewer steps may have dropped it, or broken it at another moment. */
  mayBeNew: boolean;
}

/** The turns of a loop between these and the last are taken to be like them. */
const FIRST_TURNS = 3;
const MAX_TURN_LENGTH = 30;
/** Earlier versions kept this many steps with one label. */
const FORMER_MAX_REPEATS = 3;
/** They took these requests for housekeeping, or gave many of them one label. */
const NEW_LABEL = /^(?:CALL |notification |message |PUB \$JS\.)/;

export function findWireSteps(trace: WireTrace, idle: TracedTraffic, groupOf: GroupLookup): WireStep[] {
  const sideOf = (machine: string) => (machine === ADAPTER_NAME ? ALL_CLIENTS : (groupOf(machine) ?? 'members'));
  // What the servers of one group send each other is no step of the user's program.
  const isInternal = ({ from, to }: TrafficExchange) => groupOf(from) !== undefined && groupOf(from) === groupOf(to);
  // The members' own protocol may only resemble a known one, in which its commands would be housekeeping.
  const isHousekeeping = ({ role, label, from, to }: TrafficExchange) =>
    role === 'housekeeping' && (label === undefined || sideOf(from) !== sideOf(to));
  const keepWork = <Traffic extends TracedTraffic>(traffic: Traffic): Traffic => ({
    ...traffic,
    exchanges: traffic.exchanges.filter(
      (one) => !isHousekeeping(one) && one.arrival !== undefined && one.to !== ADAPTER_NAME && !isInternal(one),
    ),
  });
  const work = keepWork(trace);
  const idleWork = keepWork(idle);
  const transactions = listTransactions(work.exchanges);
  // Redis only queues the commands after MULTI, so that EXEC is the one step.
  const isQueued = (one: TrafficExchange) =>
    serverKindOf(one.protocol) === 'key-value' && transactions.has(one) && one.transaction !== 'end';
  const caused = findCausedExchanges(work, idleWork, sideOf).filter(({ exchange }) => !isQueued(exchange));
  const labelOf = ({ label, from, to }: TrafficExchange) =>
    label ?? `data from ${from === ADAPTER_NAME ? 'a client' : from} to ${to}`;
  const kindOf = ({ from, label, to }: TrafficExchange) => `${sideOf(from)} ${label ?? 'data'} ${sideOf(to)}`;
  const idleKinds = new Set(idleWork.exchanges.map(kindOf));
  // Queued commands used to be steps, which shifted the counts and used up the limit.
  const hasQueued = work.exchanges.some(isQueued);

  return trace.windows.flatMap(({ operation, from, to }, index) => {
    const own = caused.filter(({ time }) => from <= time && time < to);
    const replied = own.findLast(({ exchange }) => exchange.from === ADAPTER_NAME)?.exchange.end ?? from;
    const repeated = findMiddleTurns(own);
    const leased = findLeasedWork(
      own,
      transactions,
      (one) => groupOf(one.to) !== undefined && idleKinds.has(kindOf(one)),
    );
    const countLabel = createCounter();
    const countName = createCounter();
    const countPlace = createCounter();
    const named = own.map((one) => {
      const label = labelOf(one.exchange);
      const ordinal = countLabel(label);
      return { ...one, label, ordinal, title: formatStepLabel(label, ordinal) };
    });
    /** Each machine's steps that are still to come, the next one last. */
    const upcoming = groupByKey(named.toReversed(), ({ exchange }) => exchange.from);
    const findNext = (member: string) => upcoming.get(member)?.at(-1)?.title;
    return named.flatMap((step): WireStep | [] => {
      const { exchange, label, ordinal, time } = step;
      const caller = sideOf(exchange.from);
      const server = sideOf(exchange.to);
      const writes = (exchange.transaction === 'end' ? (transactions.get(exchange) ?? []) : []).filter(mayWrite);
      // Two paths of an operation may each end with a COMMIT, but of different writes.
      const kind = [exchange.label, exchange.message ?? exchange.request, ...writes.map(({ label }) => label)].join();
      const place = `${operation} ${caller} ${kind} ${server}`;
      const name = `${operation} ${kindOf(exchange)}`;
      const id = `${place} ${countPlace(place)}`;
      const count = countName(name);
      upcoming.get(exchange.from)!.pop();
      const aim = () => (trace.isRealTime ? aimWithTrigger(step, trace, idle, groupOf) : aimAtRequest(exchange, trace));
      const breaks = listStepBreaks({ ...step, aim }, findNext, trace, groupOf(exchange.to) === undefined);
      if (breaks.length === 0) return [];
      const isCall = caller !== ALL_CLIENTS && groupOf(exchange.to) !== undefined && !isSentByServer(exchange, trace);
      return {
        ...{ id, name: count > 1 ? `${name} ${count}` : name, operation, route: `${caller} ${server}`, label, ordinal },
        exchange,
        time,
        wasWoken: step.wasWoken,
        accesses: !isCall || step.wasWoken ? [] : exchange.role === 'transaction' ? writes : [exchange],
        effect: repeated.has(exchange) ? 'repeated' : effectOf(exchange, transactions.get(exchange)),
        isRead: exchange.role === 'read',
        lagMs: (time - from) / 1e6,
        afterReplyMs: (time - replied) / 1e6,
        isOfFirstRequest: index === 0,
        isLeased: leased.has(exchange),
        breaks,
        aim,
        mayBeNew:
          count > FORMER_MAX_REPEATS ||
          step.wasWoken ||
          hasQueued ||
          idleKinds.has(kindOf(exchange)) ||
          NEW_LABEL.test(label),
      };
    });
  });
}

export function createGroupLookup({ members }: Pick<Scenario, 'members'>): GroupLookup {
  const groups = Object.entries(nameMembersByGroup(members!.members));
  return (member) => groups.find(([, all]) => all.includes(member))?.[0];
}

export function formatStepLabel(label: string, ordinal: number): string {
  return ordinal > 1 ? `${label} #${ordinal}` : label;
}

function createCounter(): (key: string) => number {
  const counts = new Map<string, number>();
  return (key) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key)!;
}

export function mayWrite({ role }: TrafficExchange): boolean {
  return role === 'write' || role === undefined;
}

function effectOf(exchange: TrafficExchange, transaction: readonly TrafficExchange[] | undefined): WireStep['effect'] {
  if (exchange.transaction === 'end') return (transaction ?? [exchange]).some(mayWrite) ? 'lasting' : 'none';
  if (mayWrite(exchange)) return transaction === undefined ? 'lasting' : 'pending';
  return exchange.outcome === 'sent' ? 'pending' : 'none';
}

/**
 * A worker takes a job with a lasting write that it also sends while idle, or in a transaction with such a poll. It holds the job
 * until its last step. JetStream is left out, because its traffic shows when a message comes back.
 */
function findLeasedWork(
  caused: readonly CausedExchange[],
  transactions: ReadonlyMap<TrafficExchange, TrafficExchange[]>,
  isSentWhileIdle: (exchange: TrafficExchange) => boolean,
): Set<TrafficExchange> {
  const isPoll = (one: TrafficExchange) =>
    serverKindOf(one.protocol) !== 'broker' && one.role !== 'transaction' && isSentWhileIdle(one);
  const takesJob = (one: TrafficExchange) =>
    effectOf(one, transactions.get(one)) === 'lasting' && (transactions.get(one) ?? [one]).some(isPoll);
  const bySender = groupByKey(
    caused.map(({ exchange }) => exchange),
    ({ from }) => from,
  );
  return new Set(
    [...bySender.values()].flatMap((sent) => (sent.some(takesJob) ? sent.slice(sent.findIndex(takesJob), -1) : [])),
  );
}

/** Maps each exchange of a transaction to all of them. */
function listTransactions(exchanges: readonly TrafficExchange[]): Map<TrafficExchange, TrafficExchange[]> {
  const open = new Map<number, TrafficExchange[]>();
  const transactions = new Map<TrafficExchange, TrafficExchange[]>();
  for (const one of exchanges) {
    const all = one.transaction === 'begin' ? getOrCreate(open, one.connection, () => []) : open.get(one.connection);
    if (all?.push(one)) transactions.set(one, all);
    if (one.transaction === 'end') open.delete(one.connection);
  }
  return transactions;
}

/**
 * In a loop, a machine sends the same requests again and again with nothing in between, and only their numbers change. The size
 * of a request that is not decoded is no such evidence.
 */
function findMiddleTurns(caused: readonly CausedExchange[]): Set<TrafficExchange> {
  const exchanges = caused.map(({ exchange }) => exchange);
  const middle = new Set<TrafficExchange>();
  for (const sent of groupByKey(exchanges, ({ from }) => from).values()) {
    const shapes = sent.map(({ to, label, request }, i) =>
      label === undefined ? `${i}` : `${to} ${label} ${withoutCounters(request)}`,
    );
    for (let at = 0; at < sent.length; ) {
      const { length, turns } = findLoopAt(shapes, at);
      for (const one of sent.slice(at + FIRST_TURNS * length, at + (turns - 1) * length)) middle.add(one);
      at += turns * length;
    }
  }
  return middle;
}

/** Returns the longest loop with middle turns that begins here, or else one turn of one step. */
function findLoopAt(shapes: readonly string[], at: number): { length: number; turns: number } {
  let longest = { length: 1, turns: 1 };
  for (let length = 1; length <= MAX_TURN_LENGTH; length++) {
    let end = at + length;
    while (end < shapes.length && shapes[end] === shapes[end - length]) end++;
    const turns = Math.floor((end - at) / length);
    if (turns > FIRST_TURNS + 1 && turns * length > longest.turns * longest.length) longest = { length, turns };
  }
  return longest;
}

/** A poll may have found the work at once in every trace, so its whole period is added. */
export function estimateLagMs(steps: readonly WireStep[], idle: TracedTraffic): number {
  const seriesOf = ({ from, to, label }: TrafficExchange) => `${from} ${to} ${label}`;
  const polled = new Set(
    steps.flatMap(({ exchange, wasWoken }) => (wasWoken || exchange.role === 'transaction' ? [] : seriesOf(exchange))),
  );
  const gaps = [...groupByKey(idle.exchanges, seriesOf)].flatMap(([series, all]) =>
    polled.has(series) ? all.slice(1).map(({ start }, i) => (start - all[i].start) / 1e6) : [],
  );
  const longest = (times: number[]) => times.reduce((most, one) => Math.max(most, one), 0);
  // A real request may be slow for passing reasons, and its client waits for it anyway.
  const lagMs = longest(steps.map((step) => (idle.isRealTime ? step.afterReplyMs : step.lagMs)));
  return lagMs + Math.max(lagMs, longest(gaps));
}
