import type { ComparedRun, ComparisonDetails } from '../../../../checkers/core/violation-details.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { isMessageLoss } from '../../../history/lost-replies.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { serverKindOf } from '../../../history/traffic/protocols.js';
import { groupByKey } from '../../../support/collections.js';
import { formatMilliseconds } from '../../format.js';
import { type FaultSpan, faultSpansOf } from '../faults.js';
import { findBookkeeping } from './bookkeeping.js';
import { describeActivities, type ExchangeLine } from './exchange-lines.js';
import type { WireActivity } from './rank-tasks.js';
import { findEmptyPolls, findIdlePolls } from './routine.js';
import type { WireCall, WireTask } from './tasks.js';
import { findCauseStatements, touchesTable } from './trial-cause.js';
import { createObserverTest, findStatementOwners, type TrialSender } from './trial-owners.js';
import { isDelivery, isEmptyReply, listResources } from './wire-text.js';

/**
 * Each trial starts from a restored state, so nothing outside it can be a cause, and nothing has to be searched for. Its lines
 * are all that happened within it, except idle polls. If they are too many, the cause always stays. Next are those on
 * the tables that differ, with their COMMITs and the hand-over of a job.
 */

const BACKGROUND_SCORE = 0.5;
/** What a line gains over the others, whose scores are at most 1. */
const BONUS = { held: 2, miss: 1.5, handOver: 1.25, write: 1, read: 0.5 };

/** Describes the traffic of a trial or a serial run, in the order in which it took effect. */
export function describeComparedRun(
  history: History,
  tasks: readonly WireTask[],
  run: ComparedRun,
  { serial }: Pick<ComparisonDetails, 'serial'>,
): ExchangeLine[] {
  const [start, end] = run.events.map((row) => history.time[row]);
  const idle = findIdlePolls(tasks);
  const empty = findEmptyPolls(tasks);
  const bookkeeping = findBookkeeping(tasks);
  const tables = [...new Set(serial.flatMap(({ differences }) => differences.map(({ table }) => table)))];
  const holds = listTrialFaults(history, run).filter(isHoldingFault);
  const losses = listTrialFaults(history, run).filter(({ name }) => name === 'lose-request');
  const all = tasks.flatMap(({ calls }) => calls);
  const held = new Map(holds.flatMap((hold) => describeHeldCalls(history, hold, all)));
  const isHeld = (call: WireCall) => held.has(call);
  const isLost = ({ exchange }: WireCall) => losses.length > 0 && exchange.arrival === undefined;
  const isSuspect = (call: WireCall) =>
    isHeld(call) ||
    isLost(call) ||
    cause.has(call) ||
    !['ok', 'sent'].includes(call.exchange.outcome) ||
    tables.some((table) => touchesTable(call.exchange, table));
  const endsSuspect = ({ exchange, transaction }: WireCall) =>
    exchange.transaction === 'end' && transaction?.some(isSuspect);
  const isWithin = ({ exchange }: WireCall) => effectTimeOf(exchange) >= start && effectTimeOf(exchange) <= end;
  const usual = groupByKey(
    all.filter(({ exchange }) =>
      serial.some(
        ({ events: [first, last] }) => exchange.start >= history.time[first] && exchange.start <= history.time[last],
      ),
    ),
    ({ shape }) => shape,
  );
  /** Whether it finds nothing, although it always finds something in the serial runs. */
  const isUnusuallyEmpty = (call: WireCall) =>
    isEmptyReply(call.exchange) && usual.get(call.shape)?.every(({ exchange }) => !isEmptyReply(exchange));
  const isMiss = (call: WireCall) => isUnusuallyEmpty(call) && isSuspect(call);
  const writesSuspect = (call: WireCall) => isSuspect(call) && call.exchange.role === 'write';
  const within = all
    .filter(isWithin)
    .sort((a, b) => effectTimeOf(a.exchange) - effectTimeOf(b.exchange) || a.index - b.index);
  const owners =
    run.requests.length > 1 ? findStatementOwners(history, tasks, run, serial) : new Map<WireCall, TrialSender>();
  const differences = serial[0]?.differences ?? [];
  const polls = new Set([...[...idle].flatMap(({ calls }) => calls), ...empty]);
  // Redis also answers a write with 0, which looks like a poll that has found nothing.
  const mayHaveWritten = ({ exchange }: WireCall) =>
    exchange.role === 'write' && exchange.changedRows !== 0 && tables.some((table) => touchesTable(exchange, table));
  const wasHit = (call: WireCall) =>
    isHeld(call) ||
    call === within.find(({ exchange }) => exchange.outcome === 'reply-lost' || exchange.arrival === undefined);
  const candidates = within.filter((call) => !polls.has(call) || isUnusuallyEmpty(call) || mayHaveWritten(call));
  const isObserving = createObserverTest(history, tasks, run);
  const observed = candidates.filter(({ exchange }) => isObserving(exchange.start));
  const cause = findCauseStatements(
    candidates.filter((call) => !observed.includes(call)),
    differences,
    owners,
    observed,
  );

  function bonusOf({ call, activity }: ExchangeLine): number {
    const { exchange, transaction } = call;
    if (isMiss(call)) return BONUS.miss;
    if (writesSuspect(call) || (exchange.transaction === 'end' && transaction?.some(writesSuspect))) return BONUS.write;
    if (activity.operation && within.some((other) => wakes(exchange, other.exchange))) return BONUS.handOver;
    return isSuspect(call) && exchange.role === 'read' && !isEmptyReply(exchange) ? BONUS.read : 0;
  }

  const activities = tasks.flatMap((task): WireActivity[] => {
    const { operation, trigger } = task;
    const delivery = trigger && isDelivery(trigger.exchange) ? [trigger] : [];
    const calls = [...delivery, ...task.calls].filter(
      (call) =>
        isWithin(call) &&
        (isHeld(call) ||
          cause.has(call) ||
          isMiss(call) ||
          call.exchange.outcome === 'reply-lost' ||
          isLost(call) ||
          !(idle.has(task) || empty.has(call))),
    );
    if (calls.length === 0 || (task.machine === ADAPTER_NAME && !operation)) return [];
    const suspects = new Set(calls.filter((call) => isSuspect(call) || endsSuspect(call)));
    const score = operation || trigger || suspects.size > 0 ? 1 : BACKGROUND_SCORE;
    return [{ ...task, tasks: [task], operation, calls, suspects, score, relatedness: 1, bookkeeping }];
  });
  const columns = serial.flatMap(({ differences }) => differences.flatMap(({ column }) => column?.split('.')[0] ?? []));
  return describeActivities(activities, effectTimeOf, columns, new Set(cause.keys())).map((line) => {
    const { call, activity, context, warnings, score } = line;
    const guessed = `for ${activity.operation?.client}`;
    const { exchange } = call;
    const hasRival =
      run.requests.length > 1 &&
      exchange.from !== ADAPTER_NAME &&
      !isDelivery(exchange) &&
      !isObserving(exchange.start);
    const { rank, note = [] } = cause.get(call) ?? {};
    return {
      ...line,
      score: score + bonusOf(line),
      causeRank: wasHit(call) ? 0 : rank,
      context: [
        hasRival ? describeOwner(call, owners.get(call), run) : [],
        note,
        context.filter((text) => text !== guessed),
      ].flat(),
      ...(isHeld(call) && {
        warnings: [held.get(call)!, ...warnings],
        score: score + BONUS.held,
      }),
    };
  });
}

/** Returns the calls that a hold has stopped, each with its warning. */
function describeHeldCalls(history: History, { begin }: FaultSpan, calls: readonly WireCall[]): [WireCall, string][] {
  const time = history.time[begin];
  if (Object(history.body(begin).options).replied !== true)
    return calls
      .filter(({ exchange }) => exchange.start === time)
      .map((call) => [call, `HELD since ${formatMilliseconds(time)}`]);
  // In real time, the fault begins a moment after the reply was sent.
  const inFlight = calls.filter(
    ({ exchange: { replied = Infinity, end = Infinity } }) => replied <= time && time < end,
  );
  const latest = Math.max(...inFlight.map(({ exchange }) => exchange.replied!));
  return inFlight.flatMap((call): [WireCall, string][] => {
    const { replied, end } = call.exchange;
    return replied === latest
      ? [[call, end === undefined ? 'reply HELD' : `reply HELD until ${formatMilliseconds(end)}`]]
      : [];
  });
}

/** Whether a write ends another member's blocking read of the same key. */
function wakes(write: TrafficExchange, wait: TrafficExchange): boolean {
  if (write.role !== 'write' || serverKindOf(write.protocol) !== 'key-value' || wait.from === write.from) return false;
  const isWaiting = wait.start < write.start && write.start < (wait.replied ?? 0);
  return isWaiting && !isEmptyReply(wait) && listResources(wait).some((key) => listResources(write).includes(key));
}

/** Says whose statement it is. A connection says something only within a transaction, because a pool lends it to anyone. */
function describeOwner(
  { exchange, transaction }: WireCall,
  owner: TrialSender | undefined,
  { requests }: ComparedRun,
): string {
  if (owner !== undefined) return `for ${requests[0].name === requests[1].name ? owner.client : owner.name}`;
  const isOwnConnection = transaction !== undefined && serverKindOf(exchange.protocol) === 'database';
  return `request unknown${isOwnConnection ? `, connection ${exchange.connection}` : ''}`;
}

/** A statement may wait for a lock, so its reply marks its place. An HTTP request precedes the statements that it causes. */
function effectTimeOf({ protocol, from, outcome, start, arrival = start, replied = arrival }: TrafficExchange): number {
  if (serverKindOf(protocol) === 'service' || serverKindOf(protocol) === 'broker')
    return from === ADAPTER_NAME ? start : arrival;
  // It precedes the crash that has cost it its reply.
  return outcome === 'reply-lost' ? start : replied;
}

/** Returns the events of a trial's crash. A statement says itself that it was held, or that it or its reply was lost. */
export function listTrialFaultRows(history: History, run: ComparedRun): number[] {
  return listTrialFaults(history, run)
    .filter((span) => !isHoldingFault(span) && !isMessageLoss(span.name))
    .flatMap(({ begin, end }) => [begin, end].filter((row) => row <= run.events[1]));
}

function listTrialFaults(history: History, { events: [first, last] }: ComparedRun): FaultSpan[] {
  return faultSpansOf(history).filter(({ begin }) => begin >= first && begin <= last);
}

function isHoldingFault({ name }: FaultSpan): boolean {
  return name === 'hold' || name === 'delay';
}
