import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { matchesExchange } from '../../../history/traffic/protocols.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import type { CausedExchange, TracedTraffic } from '../model/caused-exchanges.js';
import type { StepBreak } from './step-breaks.js';

/** Starting again takes a real member long enough. */
const DOWNTIME = '100ms';

/**
 * Writes the faults of a step for a scenario in real time. Two such runs differ in their times, in the number of polls, and in which
 * member of a group does the work. So a trigger names only groups. If idle members send its request too, it counts from an earlier one
 * that they never send.
 */
export function createRealTimeAim(
  trace: TracedTraffic,
  idle: TracedTraffic,
  groupOf: (member: string) => string | undefined,
) {
  const nameOf = (machine: string) => (machine === ADAPTER_NAME ? ALL_CLIENTS : groupOf(machine));
  const sent = trace.exchanges.filter(({ start, message }) => start >= trace.start && message !== undefined);
  const patternOf = ({ message, from, to }: TrafficExchange) => ({ message, from: nameOf(from), to: nameOf(to) });
  const alike = (model: TrafficExchange) => (one: TrafficExchange) =>
    (['from', 'to'] as const).every((end) => [undefined, nameOf(one[end])].includes(nameOf(model[end]))) &&
    matchesExchange(model.message!, one);
  const isRoutine = (one: TrafficExchange) => idle.exchanges.some(alike(one));
  const countAmong = (all: readonly TrafficExchange[], one: TrafficExchange) => ({
    ...patternOf(one),
    nth: all.filter(alike(one)).indexOf(one) + 1,
  });

  /** Only one member's own requests have a certain order. */
  function findAnchor({ exchange: { from, connection, transaction }, time, wasWoken }: CausedExchange) {
    const earlier = sent.filter((one) => one.start < time && one.role !== 'housekeeping' && !isRoutine(one));
    const ofRequest = earlier.slice(earlier.findLastIndex((one) => one.from === ADAPTER_NAME));
    const isOwn = (one: TrafficExchange) => (transaction === 'end' ? one.connection === connection : one.from === from);
    return (
      (wasWoken ? undefined : ofRequest.findLast(isOwn)) ?? (transaction === 'end' ? ofRequest.at(0) : ofRequest.at(-1))
    );
  }

  /** Returns the `when` of a step that has a `message`. */
  function aimAtStep(step: CausedExchange): Record<string, unknown> {
    const { exchange, wasWoken } = step;
    const anchor = wasWoken || isRoutine(exchange) ? findAnchor(step) : undefined;
    const following = anchor && countAmong(sent, anchor);
    if (wasWoken) return { ...patternOf(exchange), nth: 1, following };
    const isInTransaction = exchange.transaction === 'end' && anchor?.connection === exchange.connection;
    const later = sent.slice(anchor ? sent.indexOf(anchor) + 1 : 0);
    const counted = later.filter(({ connection }) => !isInTransaction || connection === exchange.connection);
    return { ...countAmong(counted, exchange), following };
  }

  function aimBreak(step: CausedExchange, { kind, member, moment }: StepBreak): Record<string, unknown> {
    const { message, from } = step.exchange;
    const when = aimAtStep(step);
    if (kind === 'lose-reply') {
      const to = from === ADAPTER_NAME ? ALL_CLIENTS : 'sender';
      return {
        when: step.wasWoken ? { ...when, replied: true } : when,
        'lose-reply': 'receiver',
        to,
        only: { message },
        nth: 1,
      };
    }
    const victim = member === from ? 'sender' : 'receiver';
    return { when: { ...when, [moment === 'reply' ? 'replied' : 'arrived']: true }, for: DOWNTIME, [kind]: victim };
  }

  return { aimAtStep, aimBreak };
}
