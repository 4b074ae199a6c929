import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { ALL_CLIENTS } from '../../clusters/faults/lose-reply.js';
import { matchesExchange } from '../../clusters/traffic/protocols.js';
import type { WireMessage } from '../../simulators/network/wire.js';
import { type CausedExchange, outlineExchange, type TracedTraffic } from './caused-exchanges.js';

/**
 * Gives a step an address, so that a later run can recognize it, and inject a fault or a hold there. A step
 * is one exchange (a statement, command or message) that a request causes.
 *
 * Two runs differ in their timing, in the number of polls, and in which member of a group does the work. So a step's
 * address is "the nth exchange of its kind between two groups". If idle members send that kind too, the count begins at
 * an anchor: an earlier exchange that they never send. For example, the COMMIT of an order is the first COMMIT after
 * the first `INSERT INTO orders`, however many transactions a poller has committed meanwhile.
 *
 * A step that `wasWoken` is a blocking read, such as a worker's BLPOP. It was sent before the request, which only causes its reply.
 *
 * `locateStep` computes an address from a trace. Each of the two exported functions calls it, and gives the address another form:
 * - `createRealTimeTrigger` returns a trigger, which is the `when` of a fault in a scenario file. For a worker's COMMIT, that may be
 *   `{message: 'COMMIT', from: 'worker', to: 'db', nth: 1, following: ANCHOR}`, where the anchor has the same first four fields.
 * - `createStepMatcher` returns a matcher, a function that a trial calls for each message as it passes. It repeats the count on the
 *   trial's own traffic, and returns true at the step.
 *
 * An exchange has a pattern that matches its kind (`message`, such as `POST /orders/*`), and a short name for that kind (`label`, such
 * as `UPDATE stock`). A trigger compares patterns, and a matcher compares labels. `idle` is the traffic of a run without requests.
 * The requests of all clients come from the machine `ADAPTER_NAME`.
 */

/** The nth exchange, from 1, that is like `example`. */
interface CountedExchange {
  example: TrafficExchange;
  nth: number;
}

interface StepAddress extends CountedExchange {
  anchor?: CountedExchange | undefined;
}

/** How exchanges are matched. A trial can compare more of their details than a `when` can express. */
interface Recognition {
  isAlike(example: TrafficExchange, other: TrafficExchange): boolean;
  /** Whether idle members never send such an exchange. Only a distinct exchange can be an anchor. */
  isDistinct(exchange: TrafficExchange): boolean;
  /** A trigger expects a COMMIT on the connection of its anchor, if both go to the same server. A matcher does not. */
  isTrigger: boolean;
}

/** Returns the address of `step`. `sent` are the exchanges of the trace among which it is counted, in order. */
function locateStep(
  step: CausedExchange,
  sent: readonly TrafficExchange[],
  idle: TracedTraffic,
  recognition: Recognition,
): StepAddress {
  const { exchange: example, wasWoken } = step;
  const needsAnchor = wasWoken || idle.exchanges.some((one) => recognition.isAlike(example, one));
  const found = needsAnchor ? findAnchor(step, sent, recognition) : undefined;
  const anchor = found && { example: found, nth: listAnchors(found, sent, recognition).indexOf(found) + 1 };
  // A blocking read precedes its anchor, so it cannot be counted from there. Its reply is the first one after the anchor.
  const nth = wasWoken ? 1 : listCandidates({ example, anchor }, sent, recognition).indexOf(example) + 1;
  return { example, nth, anchor };
}

/**
 * Chooses the anchor among the distinct exchanges between the client's request and the step. It prefers the latest one from the step's
 * own sender, or for a COMMIT from its own connection, because only those precede the step in every run.
 */
function findAnchor(
  { exchange, time, wasWoken }: CausedExchange,
  sent: readonly TrafficExchange[],
  recognition: Recognition,
) {
  const earlier = sent.filter((one) => one.start < time && one.role !== 'housekeeping' && recognition.isDistinct(one));
  const requestIndex = earlier.findLastIndex(({ from }) => from === ADAPTER_NAME);
  const ofRequest = earlier.slice(Math.max(0, requestIndex));
  const endsTransaction = exchange.transaction === 'end';
  const isOwn = (one: TrafficExchange) =>
    endsTransaction ? one.connection === exchange.connection : one.from === exchange.from;
  const ownAnchor = wasWoken ? undefined : ofRequest.findLast(isOwn);
  if (ownAnchor !== undefined) return ownAnchor;
  // The latest exchange may be on another connection to the same server, where a trigger would wait in vain for the COMMIT.
  // The first is usually the client's request, which goes to another server.
  if (endsTransaction && recognition.isTrigger) return ofRequest.at(0);
  return ofRequest.at(-1);
}

/** Returns the exchanges among which an anchor's `nth` counts: the distinct ones of its kind. */
function listAnchors(
  example: TrafficExchange,
  sent: readonly TrafficExchange[],
  recognition: Recognition,
): TrafficExchange[] {
  return sent.filter((one) => recognition.isAlike(example, one) && recognition.isDistinct(one));
}

/**
 * Returns the exchanges that an address counts. A member may have several transactions open, so if the anchor is in the
 * step's transaction, only an end on the anchor's connection counts.
 */
function listCandidates(
  { example, anchor }: Omit<StepAddress, 'nth'>,
  sent: readonly TrafficExchange[],
  recognition: Recognition,
) {
  if (anchor === undefined) return sent.filter((one) => recognition.isAlike(example, one));
  const start = listAnchors(anchor.example, sent, recognition)[anchor.nth - 1];
  if (start === undefined) return [];
  const isInTransaction = example.transaction === 'end' && anchor.example.connection === example.connection;
  return sent
    .slice(sent.indexOf(start) + 1)
    .filter((one) => recognition.isAlike(example, one) && (!isInTransaction || one.connection === start.connection));
}

/** Returns the name of a member's group, or undefined for the members that serve clients. */
export type GroupLookup = (member: string) => string | undefined;

/** Returns the trigger of a step for a run in real time. Its exchange must have a `message`. */
export function createRealTimeTrigger(
  step: CausedExchange,
  trace: TracedTraffic,
  idle: TracedTraffic,
  groupOf: GroupLookup,
) {
  const nameOf = (machine: string) => (machine === ADAPTER_NAME ? ALL_CLIENTS : groupOf(machine));
  // A member that serves clients has no group, so the trigger omits its `from` or `to`. An omitted field matches any machine.
  const matchesEnd = (named: string, other: string) => nameOf(named) === undefined || nameOf(named) === nameOf(other);
  const isAlike: Recognition['isAlike'] = (example, other) =>
    matchesEnd(example.from, other.from) &&
    matchesEnd(example.to, other.to) &&
    matchesExchange(example.message!, other);
  const isDistinct = (example: TrafficExchange) => !idle.exchanges.some((one) => isAlike(example, one));
  const sent = trace.exchanges.filter(({ start, message }) => start >= trace.start && message !== undefined);
  const address = locateStep(step, sent, idle, { isAlike, isDistinct, isTrigger: true });
  const format = ({ example: { message, from, to }, nth }: CountedExchange) => ({
    message,
    from: nameOf(from),
    to: nameOf(to),
    nth,
  });
  return { ...format(address), following: address.anchor && format(address.anchor) };
}

/** Gets each message of a trial, and the trial's exchanges up to and including that one. */
export type StepMatcher = (message: WireMessage, sent: readonly TrafficExchange[]) => boolean;

/** `steps` are all steps of the request, in order. With `atReply`, the matcher fires at the reply to the step. */
export function createStepMatcher(
  step: CausedExchange,
  atReply: boolean,
  { steps, idle, groupOf }: { steps: readonly CausedExchange[]; idle: TracedTraffic; groupOf: GroupLookup },
): StepMatcher {
  const sideOf = (machine: string) => (machine === ADAPTER_NAME ? machine : (groupOf(machine) ?? ''));
  const kindOf = ({ from, to, label }: TrafficExchange) => `${sideOf(from)} ${sideOf(to)} ${label}`;
  const idleKinds = new Set(idle.exchanges.map(kindOf));
  const idleOutlines = new Set(idle.exchanges.map(outlineExchange));
  const recognition: Recognition = {
    isTrigger: false,
    isAlike: (example, other) => kindOf(example) === kindOf(other),
    // A poll that has found work differs from idle ones only in its reply. An outline is the pattern with a simplified reply.
    isDistinct: (one) => !idleKinds.has(kindOf(one)) || !idleOutlines.has(outlineExchange(one)),
  };
  const sentByRequest = steps.flatMap(({ exchange, wasWoken }) => (wasWoken ? [] : exchange));
  const address = locateStep(step, sentByRequest, idle, recognition);
  if (step.wasWoken) {
    // A blocking read needs no count. The matcher fires at a reply to such a read that idle members never get. If a periodic job
    // gives them the step's reply too, it fires at the first such reply after the anchor.
    const { anchor } = address;
    const isStepReply = (exchange: TrafficExchange, sent: readonly TrafficExchange[]) =>
      recognition.isDistinct(exchange) ||
      (outlineExchange(exchange) === outlineExchange(step.exchange) &&
        anchor !== undefined &&
        listAnchors(anchor.example, sent, recognition).length >= anchor.nth);
    return ({ isReply, exchange }, sent) =>
      isReply && recognition.isAlike(step.exchange, exchange) && isStepReply(exchange, sent);
  }
  return ({ isReply, exchange }, sent) =>
    isReply === atReply &&
    recognition.isAlike(address.example, exchange) &&
    listCandidates(address, sent, recognition)[address.nth - 1] === exchange;
}
