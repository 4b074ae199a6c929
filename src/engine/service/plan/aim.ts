import { ADAPTER_NAME } from '../../../history/event.js';
import type { WireMessage } from '../../../history/traffic/conversation.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { matchesExchange } from '../../../history/traffic/protocols.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import { type CausedExchange, outlineExchange, type TracedTraffic } from '../model/caused-exchanges.js';

/**
 * Says where a step is, so that it can be recognized when it happens again. Two runs differ in their times, in the number of polls,
 * and in which member of a group does the work. So a step is the nth exchange of its kind between two groups. If idle members send
 * that kind too, the count begins at an anchor: an earlier exchange that they never send. For example, the COMMIT of an order is
 * the first COMMIT after the first `INSERT INTO orders`, however many transactions a poller has ended meanwhile.
 *
 * A scenario file states such an address as a `when`, and a trial follows it on the wire.
 */

interface CountedExchange {
  model: TrafficExchange;
  nth: number;
}

interface StepAddress extends CountedExchange {
  anchor?: CountedExchange | undefined;
}

/** How exchanges are matched. A trial can compare more of their details than a `when` can express. */
interface Recognition {
  isAlike(model: TrafficExchange, other: TrafficExchange): boolean;
  /** Whether idle members never send it. */
  isDistinct(exchange: TrafficExchange): boolean;
  /** A `when` expects the end of a transaction on the connection of its anchor, if the two have the same server. */
  bindsConnection: boolean;
}

/** `sent` are the exchanges that count, in order. */
function locateStep(
  step: CausedExchange,
  sent: readonly TrafficExchange[],
  idle: TracedTraffic,
  how: Recognition,
): StepAddress {
  const { exchange: model, wasWoken } = step;
  const needsAnchor = wasWoken || idle.exchanges.some((one) => how.isAlike(model, one));
  const found = needsAnchor ? findAnchor(step, sent, how) : undefined;
  const anchor = found && { model: found, nth: listAnchors(found, sent, how).indexOf(found) + 1 };
  // A blocking read was sent before the request.
  const nth = wasWoken ? 1 : listCandidates({ model, anchor }, sent, how).indexOf(model) + 1;
  return { model, nth, anchor };
}

/** Only one member's own requests have a certain order. */
function findAnchor({ exchange, time, wasWoken }: CausedExchange, sent: readonly TrafficExchange[], how: Recognition) {
  const earlier = sent.filter((one) => one.start < time && one.role !== 'housekeeping' && how.isDistinct(one));
  const ofRequest = earlier.slice(
    Math.max(
      0,
      earlier.findLastIndex(({ from }) => from === ADAPTER_NAME),
    ),
  );
  const endsTransaction = exchange.transaction === 'end';
  const isOwn = (one: TrafficExchange) =>
    endsTransaction ? one.connection === exchange.connection : one.from === exchange.from;
  return (
    (wasWoken ? undefined : ofRequest.findLast(isOwn)) ?? ofRequest.at(endsTransaction && how.bindsConnection ? 0 : -1)
  );
}

function listAnchors(model: TrafficExchange, sent: readonly TrafficExchange[], how: Recognition): TrafficExchange[] {
  return sent.filter((one) => how.isAlike(model, one) && how.isDistinct(one));
}

/** A member may have several transactions open, so the end of one follows only an anchor on its own connection. */
function listCandidates(
  { model, anchor }: Omit<StepAddress, 'nth'>,
  sent: readonly TrafficExchange[],
  how: Recognition,
) {
  if (anchor === undefined) return sent.filter((one) => how.isAlike(model, one));
  const start = listAnchors(anchor.model, sent, how)[anchor.nth - 1];
  if (start === undefined) return [];
  const isInTransaction = model.transaction === 'end' && anchor.model.connection === model.connection;
  return sent
    .slice(sent.indexOf(start) + 1)
    .filter((one) => how.isAlike(model, one) && (!isInTransaction || one.connection === start.connection));
}

/** Returns the name of a member's group, or undefined for the members that serve clients. */
export type GroupLookup = (member: string) => string | undefined;

/** Returns the `when` of a step that has a `message`. */
export function aimWithTrigger(step: CausedExchange, trace: TracedTraffic, idle: TracedTraffic, groupOf: GroupLookup) {
  const nameOf = (machine: string) => (machine === ADAPTER_NAME ? ALL_CLIENTS : groupOf(machine));
  const isAlike: Recognition['isAlike'] = (model, other) =>
    (['from', 'to'] as const).every((end) => [undefined, nameOf(other[end])].includes(nameOf(model[end]))) &&
    matchesExchange(model.message!, other);
  const isDistinct = (model: TrafficExchange) => !idle.exchanges.some((one) => isAlike(model, one));
  const sent = trace.exchanges.filter(({ start, message }) => start >= trace.start && message !== undefined);
  const address = locateStep(step, sent, idle, { isAlike, isDistinct, bindsConnection: true });
  const format = ({ model: { message, from, to }, nth }: CountedExchange) => ({
    message,
    from: nameOf(from),
    to: nameOf(to),
    nth,
  });
  return { ...format(address), following: address.anchor && format(address.anchor) };
}

/** Gets each message of a trial, and the trial's exchanges up to and including that one. */
export type StepMatcher = (message: WireMessage, sent: readonly TrafficExchange[]) => boolean;

/** `path` are all steps of the request, in order. With `atReply`, the matcher fires at the reply to the step. */
export function aimWithMatcher(
  step: CausedExchange,
  atReply: boolean,
  { steps: path, idle, groupOf }: { steps: readonly CausedExchange[]; idle: TracedTraffic; groupOf: GroupLookup },
): StepMatcher {
  const sideOf = (machine: string) => (machine === ADAPTER_NAME ? machine : (groupOf(machine) ?? ''));
  const kindOf = ({ from, to, label }: TrafficExchange) => `${sideOf(from)} ${sideOf(to)} ${label}`;
  const idleKinds = new Set(idle.exchanges.map(kindOf));
  const idleOutlines = new Set(idle.exchanges.map(outlineExchange));
  const how: Recognition = {
    bindsConnection: false,
    isAlike: (model, other) => kindOf(model) === kindOf(other),
    // A poll that has found work differs only in its reply.
    isDistinct: (one) => !idleKinds.has(kindOf(one)) || !idleOutlines.has(outlineExchange(one)),
  };
  if (step.wasWoken)
    return ({ isReply, exchange }) => isReply && how.isAlike(step.exchange, exchange) && how.isDistinct(exchange);
  const address = locateStep(
    step,
    path.flatMap(({ exchange, wasWoken }) => (wasWoken ? [] : exchange)),
    idle,
    how,
  );
  return ({ isReply, exchange }, sent) =>
    isReply === atReply &&
    how.isAlike(address.model, exchange) &&
    listCandidates(address, sent, how)[address.nth - 1] === exchange;
}
