import type { ComparedRun, ComparisonDetails } from '../../../../checkers/base/violation-details.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { type FaultSpan, faultSpansOf } from '../../../report/explanation/faults.js';
import { formatMilliseconds } from '../../../report/format.js';
import { createReadRating, isPlainRead } from '../../clusters/report/traffic/contested-reads.js';
import { findEmptyPolls, findIdlePolls } from '../../clusters/report/traffic/routine.js';
import type { WireCall, WireTask } from '../../clusters/report/traffic/tasks.js';
import { isEmptyReply } from '../../clusters/report/traffic/wire-text.js';
import { serverKindOf } from '../../clusters/traffic/protocols.js';
import { type CauseMark, findCauseStatements, touchesTable } from './trial-cause.js';
import { createObserverTest, findStatementOwners, type TrialSender } from './trial-owners.js';

/**
 * What is known about the calls of a trial or a serial run, for its report. A call is one statement, command or message on the
 * wire. If the finding is that `accounts.balance` differs, then every call on `accounts` is suspect, and the last writes of that
 * column are among the causes. A worker's polls of an empty queue are not shown at all.
 */
export interface AssessedCalls {
  /** The calls of the run, in the order in which they took effect. */
  calls: WireCall[];
  /** The calls that a hold has stopped, each with its warning. */
  held: ReadonlyMap<WireCall, string>;
  /** The calls that explain the differences. */
  causes: ReadonlyMap<WireCall, CauseMark>;
  /** In a race, the request that each call has served, as far as that is known. */
  owners: ReadonlyMap<WireCall, TrialSender>;
  /** Returns whether a time falls within one of the reads that observe the state after the run. */
  isObserving(time: number): boolean;
  /** Returns whether the trial's hold or fault has hit this very call. */
  wasHit(call: WireCall): boolean;
  /** Returns whether a call was held or lost, has failed, is a cause, or uses a table that differs. */
  isSuspect(call: WireCall): boolean;
  /** Returns whether a suspect call has found nothing, although it always finds something in the serial runs. */
  isMiss(call: WireCall): boolean;
  /** Returns whether a call belongs to the run, and is more than a poll that has found nothing or a read of constant data. */
  isShown(call: WireCall, task: WireTask): boolean;
}

/** `serial` are the serial runs that the finding's trial is compared with. */
export function assessRunCalls(
  history: History,
  tasks: readonly WireTask[],
  run: ComparedRun,
  serial: ComparisonDetails['serial'],
): AssessedCalls {
  const [start, end] = run.events.map((row) => history.time[row]);
  const isInRun = ({ exchange }: WireCall) => effectTimeOf(exchange) >= start && effectTimeOf(exchange) <= end;
  const allCalls = tasks.flatMap((task) => task.calls);
  const calls = allCalls
    .filter(isInRun)
    .sort((a, b) => effectTimeOf(a.exchange) - effectTimeOf(b.exchange) || a.index - b.index);

  const faults = listTrialFaults(history, run);
  const held = new Map(faults.filter(isHoldingFault).flatMap((hold) => describeHeldCalls(history, hold, allCalls)));
  const losesRequest = faults.some(({ name }) => name === 'lose-request');
  const isHeldOrLost = (call: WireCall) => held.has(call) || (losesRequest && call.exchange.arrival === undefined);
  const firstLoss = calls.find(({ exchange }) => exchange.outcome === 'reply-lost' || exchange.arrival === undefined);

  const tables = [...new Set(serial.flatMap(({ differences }) => differences.map(({ table }) => table)))];
  const usesDifferingTable = ({ exchange }: WireCall) => tables.some((table) => touchesTable(exchange, table));
  const isUnusuallyEmpty = createUnusuallyEmptyTest(history, allCalls, serial);
  const idleTasks = findIdlePolls(tasks);
  const emptyPolls = findEmptyPolls(tasks);
  const polls = new Set([...[...idleTasks].flatMap((task) => task.calls), ...emptyPolls]);
  // Redis also answers a write with 0, which looks like a poll that has found nothing.
  const mayHaveWritten = (call: WireCall) =>
    call.exchange.role === 'write' && call.exchange.changedRows !== 0 && usesDifferingTable(call);
  const candidates = calls.filter((call) => !polls.has(call) || isUnusuallyEmpty(call) || mayHaveWritten(call));

  const owners =
    run.requests.length > 1 ? findStatementOwners(history, tasks, run, serial) : new Map<WireCall, TrialSender>();
  const isObserving = createObserverTest(history, tasks, run);
  const ofRequests = candidates.filter(({ exchange }) => !isObserving(exchange.start));
  const ofObservers = candidates.filter(({ exchange }) => isObserving(exchange.start));
  const rateRead = createReadRating([calls, ...serial.map((one) => listCallsIn(history, allCalls, one))]);
  const causes = findCauseStatements(ofRequests, serial[0]?.differences ?? [], owners, ofObservers, rateRead);

  const hasFailed = ({ exchange }: WireCall) => exchange.outcome !== 'ok' && exchange.outcome !== 'sent';
  const isSuspect = (call: WireCall) =>
    isHeldOrLost(call) || causes.has(call) || hasFailed(call) || usesDifferingTable(call);
  const isMiss = (call: WireCall) => isUnusuallyEmpty(call) && isSuspect(call);

  function isShown(call: WireCall, task: WireTask): boolean {
    if (!isInRun(call)) return false;
    // Without serial runs, nothing shows which data is constant.
    if (serial.length > 0 && isPlainRead(call) && rateRead(call) === 0 && !isSuspect(call)) return false;
    const isEmptyPoll = idleTasks.has(task) || emptyPolls.has(call);
    return (
      !isEmptyPoll || isHeldOrLost(call) || call.exchange.outcome === 'reply-lost' || causes.has(call) || isMiss(call)
    );
  }

  const wasHit = (call: WireCall) => held.has(call) || call === firstLoss;
  return { calls, held, causes, owners, isObserving, wasHit, isSuspect, isMiss, isShown };
}

function listCallsIn(history: History, calls: readonly WireCall[], { events }: ComparedRun): WireCall[] {
  const [first, last] = events.map((row) => history.time[row]);
  return calls.filter(({ exchange: { start } }) => start >= first && start <= last);
}

/** Returns a test of whether a call has found nothing, although calls of its shape always find something in the serial runs. */
function createUnusuallyEmptyTest(
  history: History,
  allCalls: readonly WireCall[],
  serial: readonly ComparedRun[],
): (call: WireCall) => boolean {
  const serialCalls = serial.flatMap((run) => listCallsIn(history, allCalls, run));
  const byShape = Map.groupBy(serialCalls, ({ shape }) => shape);
  const isEmpty = ({ exchange }: WireCall) => isEmptyReply(exchange);
  return (call) => isEmpty(call) && byShape.has(call.shape) && !byShape.get(call.shape)!.some(isEmpty);
}

/** Returns the calls that a hold has stopped, each with its warning. */
function describeHeldCalls(history: History, { begin }: FaultSpan, calls: readonly WireCall[]): [WireCall, string][] {
  const time = history.time[begin];
  const holdsReply = Object(history.body(begin).options).replied === true;
  if (!holdsReply)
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

/**
 * Returns the time at which an exchange takes effect. A statement may wait for a lock, so its reply marks that time. An
 * HTTP request or a message counts earlier, because it must precede the statements that it causes.
 */
export function effectTimeOf({
  protocol,
  from,
  outcome,
  start,
  arrival = start,
  replied = arrival,
}: TrafficExchange): number {
  if (serverKindOf(protocol) === 'service' || serverKindOf(protocol) === 'broker')
    return from === ADAPTER_NAME ? start : arrival;
  // A statement whose reply was lost must be listed before the crash that lost it.
  return outcome === 'reply-lost' ? start : replied;
}

export function listTrialFaults(history: History, { events: [first, last] }: ComparedRun): FaultSpan[] {
  return faultSpansOf(history).filter(({ begin }) => begin >= first && begin <= last);
}

export function isHoldingFault({ name }: FaultSpan): boolean {
  return name === 'hold' || name === 'delay';
}
