import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { groupByKey } from '../../../support/collections.js';
import { groupIntoTasks, type WireCall, type WireTask } from './tasks.js';
import { isEmptyReply } from './wire-text.js';

/** Background work that recurs so often with the same replies is routine. */
export const MIN_ROUTINE_COUNT = 3;

/** Returns the background tasks that found nothing to do. Such a poll may also have failed. */
export function findIdlePolls(tasks: readonly WireTask[]): Set<WireTask> {
  const statementsOf = ({ calls }: WireTask) => calls.filter(({ exchange }) => exchange.role !== 'transaction');
  const isEmpty = ({ exchange }: WireCall) => isEmptyReply(exchange);
  const background = tasks.filter(isBackground);
  const empty = background.map(statementsOf).filter((calls) => calls.every(isEmpty));
  const shapes = groupByKey(empty.flat(), ({ shape }) => shape);
  const isPoll = (call: WireCall) =>
    (shapes.get(call.shape)?.length ?? 0) >= MIN_ROUTINE_COUNT &&
    (isEmpty(call) || ['error', 'unanswered'].includes(call.exchange.outcome));
  return new Set(background.filter((task) => statementsOf(task).every(isPoll)));
}

/** Returns the polls that found nothing, including those that a worker sends while it handles a job. */
export function findEmptyPolls(tasks: readonly WireTask[], idle: ReadonlySet<WireTask>): Set<WireCall> {
  const shapes = new Set([...idle].flatMap(({ calls }) => calls.map(({ shape }) => shape)));
  const isEmptyPoll = ({ shape, exchange, transaction }: WireCall) =>
    shapes.has(shape) && transaction === undefined && exchange.outcome === 'ok' && isEmptyReply(exchange);
  return new Set(tasks.filter(isBackground).flatMap(({ calls }) => calls.filter(isEmptyPoll)));
}

function isBackground({ trigger, machine }: WireTask): boolean {
  return trigger === undefined && machine !== ADAPTER_NAME;
}

/** Returns the indexes of the handshakes, pings and idle polls, which lists of traffic hide at first. */
export function findRoutineExchanges(exchanges: readonly TrafficExchange[]): Set<number> {
  const polls = [...findIdlePolls(groupIntoTasks(exchanges, []))].flatMap(({ calls }) =>
    calls.map(({ index }) => index),
  );
  return new Set([...polls, ...exchanges.flatMap(({ role }, index) => (role === 'housekeeping' ? index : []))]);
}
