import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { matchesExchange } from '../../../history/traffic/protocols.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import { formatScenarioDuration } from '../../../runtime/node-api/duration.js';
import { serviceWaitsOf } from '../waits.js';
import type { CausedExchange, TracedTraffic } from './caused-exchanges.js';

/**
 * Lists the faults that can be injected at a step, which is one statement, command or message that a request causes. At
 * the COMMIT of a booking, for example, the member that sent it may crash or restart, or the database's reply may be
 * lost.
 *
 * Each fault can be written as an entry of a scenario's `faults`. A simulated run with one fault is identical to the
 * recorded run (the trace) up to that fault, so a count or a time from the trace selects exactly that step. In real
 * time, runs differ, and the step is recognized as step-address.ts describes.
 *
 * For example, this simulated entry crashes n1 for a second, once its second COMMIT has arrived at db1:
 *
 *     {when: {message: 'COMMIT', from: 'n1', to: 'db1', nth: 2, arrived: true}, for: '1s', crash: 'n1'}
 *
 * A step's `exchange` is what the machine `from` has sent to the machine `to` at the time `start`, with the reply that left at the time
 * `replied`. Its `message` is a pattern that matches it, such as `POST /orders/*`. An exchange that was not decoded has no pattern, so
 * its simulated entry fires at a time (`at`) instead. A step `wasWoken` if it waited at its server until there was work, as a worker's
 * blocking read of a queue does.
 *
 * The caller invokes `listStepFaults` for each step of a trace, and later `toFaultEntry` for the faults that become scenarios. The
 * helpers below write simulated entries. In real time, `listStepFaults` keeps their faults, but replaces each `toFaultEntry`.
 */

export interface ConnectedTraffic extends TracedTraffic {
  /** Who has connected to whom, as pairs of client and server. */
  connections: readonly (readonly [string, string])[];
}

/** One fault at one step. */
export interface StepFault {
  /** A `restart` is a graceful one, with work in flight. */
  kind: 'crash' | 'restart' | 'lose-reply';
  /** The member that stops, or whose reply is lost. */
  member: string;
  /** What sets it off: a request that leaves, a message that arrives, or a reply that leaves. */
  moment: 'request' | 'delivery' | 'reply';
  title: string;
  /**
   * Returns its entry for a scenario's `faults`. That searches the whole trace, so it is only done for chosen steps.
   */
  toFaultEntry(): Readonly<Record<string, unknown>>;
}

/**
 * A step with its name for the titles of faults, such as `COMMIT #2`. Its `time` is when it was sent or woken. `toTrigger` comes from the
 * caller, and returns the `when` that matches only this step. In real time, that `when` names groups instead of members.
 */
type TitledExchange = CausedExchange & { title: string; toTrigger(): Readonly<Record<string, unknown>> };

const downtimeOf = ({ isRealTime }: TracedTraffic) => formatScenarioDuration(serviceWaitsOf(isRealTime).downtime);

/**
 * Returns the faults of one step. If a member sent it, a member is stopped (see `stopCaller`). If it is a client's request, which
 * comes from the adapter, its receiver crashes after replying, provided that the receiver is a member that serves clients
 * (`isServing`). In both cases the reply may also be lost. `findNext` returns the title of a member's next step, for the title of the
 * fault.
 */
export function listStepFaults(
  step: TitledExchange,
  findNext: (member: string) => string | undefined,
  trace: ConnectedTraffic,
  isServing: boolean,
): StepFault[] {
  const faults: StepFault[] = [];
  if (step.exchange.from !== ADAPTER_NAME) faults.push(...stopCaller(step, findNext, trace));
  else if (isServing) faults.push(...planCrashAfterReply(step, trace));
  faults.push(...loseReply(step, trace));
  if (!trace.isRealTime) return faults;
  return faults.map((fault) => ({ ...fault, toFaultEntry: () => createRealTimeFaultEntry(step, fault) }));
}

/**
 * Returns the entry of a fault for a run in real time, in which any member of a group may do the work. The entry therefore names no
 * member: `crash: 'sender'` crashes whichever member has sent the message that matches `when`.
 */
export function createRealTimeFaultEntry(
  { exchange: { message, from }, wasWoken, toTrigger }: Omit<TitledExchange, 'title'>,
  { kind, member, moment }: Pick<StepFault, 'kind' | 'member' | 'moment'>,
): Record<string, unknown> {
  if (kind === 'lose-reply') {
    const when = wasWoken ? { ...toTrigger(), replied: true } : toTrigger();
    return {
      when,
      'lose-reply': 'receiver',
      to: from === ADAPTER_NAME ? ALL_CLIENTS : 'sender',
      only: { message },
      nth: 1,
    };
  }
  return {
    when: { ...toTrigger(), [moment === 'reply' ? 'replied' : 'arrived']: true },
    for: formatScenarioDuration(serviceWaitsOf(true).downtime),
    [kind]: member === from ? 'sender' : 'receiver',
  };
}

/**
 * Crashes or restarts the member that is the client on the step's connection. Usually that is the sender, such as the member that has
 * sent a COMMIT. If a broker delivers a message, it is the subscriber, which stops as the delivery arrives. The caller of a blocking read
 * stops as the reply leaves the server. Only then does either of these two have work to lose.
 */
function stopCaller(
  { exchange, wasWoken, time, title }: TitledExchange,
  findNext: (member: string) => string | undefined,
  trace: ConnectedTraffic,
): StepFault[] {
  const { from, to, message, role } = exchange;
  const isDelivery = isSentByServer(exchange, trace);
  const member = isDelivery ? to : from;
  const next = findNext(member);
  const thisStep = `${isDelivery ? 'at' : 'after'} ${title}${wasWoken ? ' returns' : ''}`;
  const place = next ? `${thisStep} and before ${next}` : thisStep;
  // The fault fires 1 ns after the step was sent or woken, or else when the matching message has arrived. `at` counts from the start
  // of the workload.
  const findTiming = () => {
    if (message === undefined || wasWoken) return { at: formatScenarioDuration(time + 1 - trace.start) };
    return { when: { ...createSimulatedTrigger(exchange, trace), arrived: true } };
  };
  // A read gets only a crash. Any other step also gets a graceful restart.
  const kinds: StepFault['kind'][] = role === 'read' ? ['crash'] : ['crash', 'restart'];
  return kinds.map((kind) => ({
    kind,
    member,
    title: `${kind} of ${member} ${place}`,
    moment: wasWoken ? 'reply' : isDelivery ? 'delivery' : 'request',
    toFaultEntry: () => ({ ...findTiming(), for: downtimeOf(trace), [kind]: member }),
  }));
}

/** Crashes a member just after it has replied to a client. */
function planCrashAfterReply({ exchange, title }: TitledExchange, trace: ConnectedTraffic): StepFault[] {
  const { to: member, replied } = exchange;
  if (replied === undefined) return [];
  const toFaultEntry = () => ({
    at: formatScenarioDuration(replied + 1 - trace.start),
    for: downtimeOf(trace),
    crash: member,
  });
  return [
    { kind: 'crash', member, moment: 'reply', title: `crash of ${member} after its reply to ${title}`, toFaultEntry },
  ];
}

/** Drops the reply to the step. The receiver has then done the work, but the sender does not learn that. */
function loseReply({ exchange, title }: TitledExchange, trace: ConnectedTraffic): StepFault[] {
  const { from, to: member, message, start, replied } = exchange;
  // An exchange that is not decoded is selected by the time of its request, so that request must not precede the workload.
  if (replied === undefined || exchange.protocol === 'udp' || (message === undefined && start < trace.start)) return [];
  // The entry `{at, 'lose-reply': 'db1', to: 'n1', only: {message: 'COMMIT'}, nth: 2}` drops db1's second reply to a COMMIT of n1 after
  // the time `at`. Replies may come in another order than their requests, so this finds the step's `nth` among the sorted replies.
  const countReplies = () =>
    listAlike(exchange, trace)
      .filter((one) => one.replied !== undefined)
      .sort((a, b) => a.replied! - b.replied!)
      .indexOf(exchange) + 1;
  const toFaultEntry = () => ({
    at: formatScenarioDuration(message === undefined ? Math.max(0, start - 1 - trace.start) : 0),
    'lose-reply': member,
    to: from === ADAPTER_NAME ? ALL_CLIENTS : from,
    ...(message === undefined ? { nth: 1 } : { only: { message }, nth: countReplies() }),
  });
  return [
    { kind: 'lose-reply', member, moment: 'request', title: `lost reply of ${member} to ${title}`, toFaultEntry },
  ];
}

/** Returns the `when` that matches only this exchange in a simulated run. The exchange must have a `message`. */
export function createSimulatedTrigger(exchange: TrafficExchange, trace: ConnectedTraffic) {
  const { message, from, to } = exchange;
  const sent = listAlike(exchange, trace).filter(({ start }) => start >= trace.start);
  return { message, from, to, nth: sent.indexOf(exchange) + 1 };
}

/** Returns whether a server has sent the exchange to its client, as a broker delivers a message to a subscriber. */
export function isSentByServer({ protocol, from, to }: TrafficExchange, { connections }: ConnectedTraffic): boolean {
  return protocol !== 'udp' && !connections.some(([client, server]) => client === from && server === to);
}

/** Returns the exchanges that match the same `when` as this one, apart from its `nth`. */
function listAlike({ from, to, message }: TrafficExchange, { exchanges }: ConnectedTraffic): TrafficExchange[] {
  return exchanges.filter((one) => one.from === from && one.to === to && matchesExchange(message!, one));
}
