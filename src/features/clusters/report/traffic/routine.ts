import { ADAPTER_NAME } from '../../../../history/event.js';
import type { TrafficExchange } from '../../../../history/exchange.js';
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
  const shapes = Map.groupBy(empty.flat(), ({ shape }) => shape);
  const isPoll = (call: WireCall) =>
    (shapes.get(call.shape)?.length ?? 0) >= MIN_ROUTINE_COUNT &&
    (isEmpty(call) || ['error', 'unanswered'].includes(call.exchange.outcome));
  return new Set(background.filter((task) => statementsOf(task).every(isPoll)));
}

/** Faster repeats may be the items of one job. */
const MIN_POLLING_NS = 1e9;

/**
 * Returns the polls that found nothing, including those amid a job, because a worker's loop may be one long task.
 * A request counts as a poll if its sender keeps repeating it after the last reply that was not empty.
 */
export function findEmptyPolls(tasks: readonly WireTask[]): Set<WireCall> {
  const calls = tasks
    .filter(isBackground)
    .flatMap((task) => task.calls)
    .sort((a, b) => a.index - b.index);
  const answered = calls.filter(({ exchange, transaction }) => exchange.outcome === 'ok' && transaction === undefined);
  const keyOf = ({ shape, exchange }: WireCall) => `${exchange.from} ${shape} ${exchange.resources}`;
  const polls = [...Map.groupBy(answered, ({ exchange }) => exchange.from).values()]
    .map((sent) => sent.slice(sent.findLastIndex(({ exchange }) => !isEmptyReply(exchange)) + 1))
    .flatMap((idle) => [...Map.groupBy(idle, keyOf).values()])
    .filter(
      (alike) =>
        alike.length >= MIN_ROUTINE_COUNT && alike.at(-1)!.exchange.start - alike[0].exchange.start >= MIN_POLLING_NS,
    );
  const keys = new Set(polls.map(([first]) => keyOf(first)));
  return new Set(answered.filter((call) => isEmptyReply(call.exchange) && keys.has(keyOf(call))));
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
