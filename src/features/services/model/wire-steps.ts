import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { nameMembersByGroup } from '../../clusters/adapter/api/members.js';
import { ALL_CLIENTS } from '../../clusters/faults/lose-reply.js';
import { membersOf } from '../../clusters/members/section.js';
import { serverKindOf } from '../../clusters/traffic/protocols.js';
import { type CausedExchange, findCausedExchanges, type TracedTraffic } from './caused-exchanges.js';
import { findMiddleIterations } from './loops.js';
import { createRealTimeTrigger, type GroupLookup } from './step-address.js';
import {
  type ConnectedTraffic,
  createSimulatedTrigger,
  isSentByServer,
  listStepFaults,
  type StepFault,
} from './step-faults.js';

/**
 * Turns a trace, the recorded traffic of a run without faults, into the steps of each request. An exchange is one
 * statement, command or message with its reply. A step is an exchange that a request causes, directly or in the
 * background. For example, the steps of `transfer` may be the client's POST, then BEGIN, two UPDATEs and a COMMIT, and
 * later a worker's call to a mail server.
 *
 * The exchange of one such UPDATE has these fields, among others:
 *
 *   {from: 'n1', to: 'db1', request: 'UPDATE accounts SET balance = 5 WHERE id = 1', label: 'UPDATE accounts', role: 'write'}
 *
 * Its `message` is a pattern that matches all requests of its kind. BEGIN and COMMIT have the role 'transaction', and their field
 * `transaction` is 'begin' or 'end'. The client's POST comes from the adapter (`ADAPTER_NAME`), the machine of all clients.
 *
 * `findWireSteps` drops what cannot be a step, keeps the exchanges that requests have caused, and assigns each of those to a request
 * by its time. `listRequestSteps` then turns the exchanges of one request into steps.
 *
 * A step is identified by its position: it is the nth exchange of its kind between two groups of members since the
 * request began. The second UPDATE therefore has the same ID whichever member serves the transfer, and another ID than
 * the first.
 *
 * A group is a named set of members that serve no clients, such as `db` or `worker`. `groupOf` returns a member's group, or
 * undefined for a member that serves clients. `idle` is the traffic of a run without requests. What the members send in
 * that run too, such as a poll that finds nothing, is usually no step (see caused-exchanges.ts).
 *
 * Each step also says whether it writes, which faults are possible at it, and how long after its request it begins (its lag).
 */

export interface WireTrace extends ConnectedTraffic {
  /** For each request under test, the time in ns until the next request or the end. What is caused then belongs to it. */
  windows: readonly { operation: string; from: number; to: number }[];
  /** What the members sent before any client's request. */
  startup?: readonly TrafficExchange[];
}

/**
 * What a step does. If the number of steps is limited, they are chosen in this order.
 * - `lasting`: a write or commit whose effect survives a crash of its caller.
 * - `pending`: a delivery, or a write that is not committed yet.
 * - `none`: anything else, such as a read.
 * - `repeated`: any step in the middle iterations of a loop.
 */
export const STEP_EFFECTS = ['lasting', 'pending', 'none', 'repeated'] as const;

/**
 * A step inherits `exchange`, `time` and `wasWoken`. `wasWoken` is set for a blocking read, such as BLPOP, that was already waiting
 * when the request gave it something to return. `time` is when the exchange was sent, or for such a read when its server replied.
 */
export interface WireStep extends CausedExchange {
  /** The same for this step of this operation at any member of a group, and in any trace. */
  id: string;
  /** Names it in files and baselines, such as `transfer members COMMIT db`. Steps on different paths of an operation may share it. */
  name: string;
  operation: string;
  /** Whether the first request of its trace has caused it. */
  isOfFirstRequest: boolean;
  /** The exchanges with which it reads or writes a store: the step itself, or for a commit the writes that it commits. */
  accesses: readonly TrafficExchange[];
  /** The groups of its sender and its receiver, such as `members db`. */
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
  /** How long after the reply to the client it began, in ms. It is negative for a step before that reply. */
  afterReplyMs: number;
  /** Whether it had not ended when the reply to the client left, so that it is background work. */
  outlastsReply: boolean;
  /** Whether its caller may hold the lease of a job. After a crash, such a job is retried only when the lease ends. */
  isLeased: boolean;
  /** A crash or restart of a member at this step, and the loss of its reply, as far as each is possible. */
  faults: StepFault[];
  /** Returns the `when` of a scenario's fault that matches only this step. Its exchange must have a `message`. */
  toTrigger(): Readonly<Record<string, unknown>>;
}

/** What the steps of all requests in one trace are read from. */
interface TraceAnalysis {
  trace: WireTrace;
  idle: TracedTraffic;
  groupOf: GroupLookup;
  /** Maps each exchange of a transaction to all of them. */
  transactions: ReadonlyMap<TrafficExchange, TrafficExchange[]>;
  isSentWhileIdle(exchange: TrafficExchange): boolean;
}

/** Returns the steps of all requests under test in `trace`, request by request and in the order of their time. */
export function findWireSteps(trace: WireTrace, idle: TracedTraffic, groupOf: GroupLookup): WireStep[] {
  const work = keepWork(trace, groupOf);
  const idleWork = keepWork(idle, groupOf);
  const transactions = listTransactions(work.exchanges);
  // Redis only queues the commands after MULTI, so EXEC is the only step.
  const isQueued = (one: TrafficExchange) =>
    serverKindOf(one.protocol) === 'key-value' && transactions.has(one) && one.transaction !== 'end';
  const caused = findCausedExchanges(work, idleWork, (machine) => sideOf(machine, groupOf)).filter(
    ({ exchange }) => !isQueued(exchange),
  );
  const idleKinds = new Set(idleWork.exchanges.map((one) => kindOf(one, groupOf)));
  const analysis: TraceAnalysis = {
    trace,
    idle,
    groupOf,
    transactions,
    isSentWhileIdle: (one) => idleKinds.has(kindOf(one, groupOf)),
  };
  return trace.windows.flatMap((window, index) => {
    const own = caused.filter(({ time }) => window.from <= time && time < window.to);
    return listRequestSteps(own, window, index === 0, analysis);
  });
}

/** Returns the name that a machine shares with its equals: that of its group, or one for all clients or all serving members. */
function sideOf(machine: string, groupOf: GroupLookup): string {
  return machine === ADAPTER_NAME ? ALL_CLIENTS : (groupOf(machine) ?? 'members');
}

/** Returns a text such as `members COMMIT db`. */
function kindOf({ from, label, to }: TrafficExchange, groupOf: GroupLookup): string {
  return `${sideOf(from, groupOf)} ${label ?? 'data'} ${sideOf(to, groupOf)}`;
}

/** Drops the exchanges that cannot be steps, such as pings, replication, and those that never arrived. */
function keepWork(traffic: TracedTraffic, groupOf: GroupLookup): TracedTraffic {
  // What the servers of one group send each other is no step of the user's program.
  const isInternal = ({ from, to }: TrafficExchange) => groupOf(from) !== undefined && groupOf(from) === groupOf(to);
  // The members' own protocol may only resemble a known one, in which its commands would be housekeeping. So between
  // equal members, a command with a label is kept.
  const isHousekeeping = ({ role, label, from, to }: TrafficExchange) =>
    role === 'housekeeping' && (label === undefined || sideOf(from, groupOf) !== sideOf(to, groupOf));
  const exchanges = traffic.exchanges.filter(
    (one) => !isHousekeeping(one) && one.arrival !== undefined && one.to !== ADAPTER_NAME && !isInternal(one),
  );
  return { ...traffic, exchanges };
}

/** Returns the steps of one request. `caused` are its exchanges, in order. One at which no fault is possible is not listed. */
function listRequestSteps(
  caused: readonly CausedExchange[],
  { operation, from: requestTime }: WireTrace['windows'][number],
  isOfFirstRequest: boolean,
  { trace, idle, groupOf, transactions, isSentWhileIdle }: TraceAnalysis,
): WireStep[] {
  const exchanges = caused.map(({ exchange }) => exchange);
  const call = exchanges.findLast(({ from }) => from === ADAPTER_NAME);
  const replyTime = call?.end ?? requestTime;
  const repeated = findMiddleIterations(exchanges);
  const pollsStore = (one: TrafficExchange) => groupOf(one.to) !== undefined && isSentWhileIdle(one);
  const leased = findLeasedWork(exchanges, transactions, pollsStore);
  const labelled = labelExchanges(caused);
  // Each machine's steps that are still to come, with the next one last. The title of a crash names the step that it prevents.
  const upcoming = Map.groupBy(labelled.toReversed(), ({ exchange }) => exchange.from);
  const findNextTitle = (member: string) => upcoming.get(member)?.at(-1)?.title;
  const countName = createCounter();
  const countIdPrefix = createCounter();

  return labelled.flatMap((step): WireStep | [] => {
    const { exchange, label, ordinal, time, wasWoken } = step;
    const caller = sideOf(exchange.from, groupOf);
    const server = sideOf(exchange.to, groupOf);
    const transaction = transactions.get(exchange);
    const committedWrites = exchange.transaction === 'end' ? (transaction ?? []).filter(mayWrite) : [];
    // Two paths of an operation may each end with a COMMIT, but of different writes. So the ID includes those writes.
    const content = [exchange.label, exchange.message ?? exchange.request, ...committedWrites.map((one) => one.label)];
    const idPrefix = `${operation} ${caller} ${content.join()} ${server}`;
    const id = `${idPrefix} ${countIdPrefix(idPrefix)}`;
    const name = `${operation} ${kindOf(exchange, groupOf)}`;
    const nameCount = countName(name);
    upcoming.get(exchange.from)!.pop();

    const toTrigger = () =>
      trace.isRealTime ? createRealTimeTrigger(step, trace, idle, groupOf) : createSimulatedTrigger(exchange, trace);
    const isToServingMember = groupOf(exchange.to) === undefined;
    const faults = listStepFaults({ ...step, toTrigger }, { trace, isToServingMember, findNextTitle });
    if (faults.length === 0) return [];
    // A client's request, a call to a serving member, a delivery and a woken read do not count as accesses to a store.
    const isAccess = caller !== ALL_CLIENTS && !isToServingMember && !isSentByServer(exchange, trace) && !wasWoken;
    const accesses = exchange.role === 'transaction' ? committedWrites : [exchange];
    return {
      id,
      name: nameCount > 1 ? `${name} ${nameCount}` : name,
      operation,
      route: `${caller} ${server}`,
      label,
      ordinal,
      exchange,
      time,
      wasWoken,
      accesses: isAccess ? accesses : [],
      effect: repeated.has(exchange) ? 'repeated' : effectOf(exchange, transaction),
      isRead: exchange.role === 'read',
      lagMs: (time - requestTime) / 1e6,
      afterReplyMs: (time - replyTime) / 1e6,
      outlastsReply: exchange !== call && (exchange.end ?? time) > (call?.replied ?? Infinity),
      isOfFirstRequest,
      isLeased: leased.has(exchange),
      faults,
      toTrigger,
    };
  });
}

/** Gives each exchange of a request a label, such as `COMMIT`, and a title that is unique, such as `COMMIT #2`. */
function labelExchanges(caused: readonly CausedExchange[]) {
  const countLabel = createCounter();
  return caused.map((one) => {
    const { from, to } = one.exchange;
    const label = one.exchange.label ?? `data from ${from === ADAPTER_NAME ? 'a client' : from} to ${to}`;
    const ordinal = countLabel(label);
    return { ...one, label, ordinal, title: formatStepLabel(label, ordinal) };
  });
}

export function createGroupLookup(scenario: Pick<Scenario, 'plans'>): GroupLookup {
  const members = membersOf(scenario);
  const groups = Object.entries(nameMembersByGroup(members!.members));
  return (member) => groups.find(([, all]) => all.includes(member))?.[0];
}

export function formatStepLabel(label: string, ordinal: number): string {
  return ordinal > 1 ? `${label} #${ordinal}` : label;
}

/** Returns a function that counts how often it has been called with each key, from 1. */
function createCounter(): (key: string) => number {
  const counts = new Map<string, number>();
  return (key) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key)!;
}

/** An exchange whose role is unknown counts as a write. */
export function mayWrite({ role }: TrafficExchange): boolean {
  return role === 'write' || role === undefined;
}

/** Returns whether the exchange is certainly a write. One that is not decoded has no role, and does not count. */
export function hasWritten({ role, outcome, changedRows }: TrafficExchange): boolean {
  return role === 'write' && outcome !== 'error' && changedRows !== 0;
}

/** See `STEP_EFFECTS`. `transaction` has all exchanges of the transaction to which this one belongs, if there is one. */
function effectOf(exchange: TrafficExchange, transaction: readonly TrafficExchange[] | undefined): WireStep['effect'] {
  if (exchange.transaction === 'end') return (transaction ?? [exchange]).some(mayWrite) ? 'lasting' : 'none';
  if (mayWrite(exchange)) return transaction === undefined ? 'lasting' : 'pending';
  return exchange.outcome === 'sent' ? 'pending' : 'none';
}

/**
 * Returns the exchanges during which a worker holds the lease of a job. It takes the job with a lasting write that it
 * also sends while idle, or in a transaction with such a poll. It holds the job until its last step. Brokers such as
 * JetStream are left out, because their traffic shows when a message will be delivered again.
 */
function findLeasedWork(
  exchanges: readonly TrafficExchange[],
  transactions: ReadonlyMap<TrafficExchange, TrafficExchange[]>,
  pollsStore: (exchange: TrafficExchange) => boolean,
): Set<TrafficExchange> {
  const isPoll = (one: TrafficExchange) =>
    serverKindOf(one.protocol) !== 'broker' && one.role !== 'transaction' && pollsStore(one);
  const takesJob = (one: TrafficExchange) =>
    effectOf(one, transactions.get(one)) === 'lasting' && (transactions.get(one) ?? [one]).some(isPoll);
  const leased = [...Map.groupBy(exchanges, ({ from }) => from).values()].flatMap((sent) => {
    const taken = sent.findIndex(takesJob);
    return taken < 0 ? [] : sent.slice(taken, -1);
  });
  return new Set(leased);
}

/** Maps each exchange of a transaction to all of them. */
function listTransactions(exchanges: readonly TrafficExchange[]): Map<TrafficExchange, TrafficExchange[]> {
  const open = new Map<number, TrafficExchange[]>();
  const transactions = new Map<TrafficExchange, TrafficExchange[]>();
  for (const one of exchanges) {
    const all =
      one.transaction === 'begin' ? open.getOrInsertComputed(one.connection, () => []) : open.get(one.connection);
    if (all !== undefined) {
      all.push(one);
      transactions.set(one, all);
    }
    if (one.transaction === 'end') open.delete(one.connection);
  }
  return transactions;
}

/** Returns the steps of each request. The steps may come from several traces. */
export function groupByRequest<Step extends WireStep>(steps: readonly Step[]): Step[][] {
  return [...Map.groupBy(steps, requestTimeOf).values()];
}

/** Returns when the request was sent to which the step is attributed. */
export const requestTimeOf = ({ time, lagMs }: WireStep) => Math.round(time - 1e6 * lagMs);
