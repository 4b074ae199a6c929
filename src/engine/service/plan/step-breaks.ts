import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { matchesExchange } from '../../../history/traffic/protocols.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import { formatScenarioDuration } from '../../../runtime/node-api/duration.js';
import type { CausedExchange, TracedTraffic } from '../model/caused-exchanges.js';
import { serviceWaitsOf } from '../waits.js';

/**
 * Lists the ways to break a step, each with its entry for a scenario's `faults`. A simulated run with one fault is identical to the
 * traced run up to that fault, so a count or a time from the trace hits exactly that exchange. In real time, see aim.ts.
 */

export interface BreakableTrace extends TracedTraffic {
  /** The pairs of machines of which the first has connected to the second. */
  connections: readonly (readonly [string, string])[];
}

export interface StepBreak {
  /** A `restart` is a graceful one, with work in flight. */
  kind: 'crash' | 'restart' | 'lose-reply';
  /** The member that stops, or whose reply is lost. */
  member: string;
  /** What sets it off: a request that leaves, a message that arrives, or a reply that leaves. */
  moment: 'request' | 'delivery' | 'reply';
  title: string;
  /** Reads the whole trace, so it is left until the step has been chosen. */
  aim(): Readonly<Record<string, unknown>>;
}

type TitledExchange = CausedExchange & { title: string; aim(): Readonly<Record<string, unknown>> };

const downtimeOf = ({ isRealTime }: TracedTraffic) => formatScenarioDuration(serviceWaitsOf(isRealTime).downtime);

/** `findNext` returns the title of a member's next step. `isServing` is true if the receiver is a member that serves clients. */
export function listStepBreaks(
  step: TitledExchange,
  findNext: (member: string) => string | undefined,
  trace: BreakableTrace,
  isServing: boolean,
): StepBreak[] {
  const stops =
    step.exchange.from !== ADAPTER_NAME
      ? stopCaller(step, findNext, trace)
      : isServing
        ? crashAfterReply(step, trace)
        : [];
  const breaks = [...stops, ...loseReply(step, trace)];
  return trace.isRealTime ? breaks.map((one) => ({ ...one, aim: () => aimBreakInRealTime(step, one) })) : breaks;
}

/** Any member of a group may do the work, so the victim is named by its part in the exchange. */
export function aimBreakInRealTime(
  { exchange: { message, from }, wasWoken, aim }: Omit<TitledExchange, 'title'>,
  { kind, member, moment }: Pick<StepBreak, 'kind' | 'member' | 'moment'>,
): Record<string, unknown> {
  if (kind === 'lose-reply') {
    const when = wasWoken ? { ...aim(), replied: true } : aim();
    return {
      when,
      'lose-reply': 'receiver',
      to: from === ADAPTER_NAME ? ALL_CLIENTS : 'sender',
      only: { message },
      nth: 1,
    };
  }
  return {
    when: { ...aim(), [moment === 'reply' ? 'replied' : 'arrived']: true },
    for: formatScenarioDuration(serviceWaitsOf(true).downtime),
    [kind]: member === from ? 'sender' : 'receiver',
  };
}

/**
 * Stops the caller as its request leaves. A subscriber stops as a delivery arrives, and so does the caller of a blocking read
 * as its reply leaves the server, because only then is there something to lose.
 */
function stopCaller(
  { exchange, wasWoken, time, title }: TitledExchange,
  findNext: (member: string) => string | undefined,
  trace: BreakableTrace,
): StepBreak[] {
  const { from, to, message, role } = exchange;
  const isDelivery = isSentByServer(exchange, trace);
  const member = isDelivery ? to : from;
  const next = findNext(member);
  const place = `${isDelivery ? 'at' : 'after'} ${title}${wasWoken ? ' returns' : ''}${next ? ` and before ${next}` : ''}`;
  const findTiming = () => {
    if (message === undefined || wasWoken) return { at: formatScenarioDuration(time + 1 - trace.start) };
    return { when: { ...aimAtRequest(exchange, trace), arrived: true } };
  };
  return (role === 'read' ? (['crash'] as const) : (['crash', 'restart'] as const)).map((kind) => ({
    kind,
    member,
    title: `${kind} of ${member} ${place}`,
    moment: wasWoken ? 'reply' : isDelivery ? 'delivery' : 'request',
    aim: () => ({ ...findTiming(), for: downtimeOf(trace), [kind]: member }),
  }));
}

function crashAfterReply({ exchange, title }: TitledExchange, trace: BreakableTrace): StepBreak[] {
  const { to: member, replied } = exchange;
  if (replied === undefined) return [];
  const aim = () => ({ at: formatScenarioDuration(replied + 1 - trace.start), for: downtimeOf(trace), crash: member });
  return [{ kind: 'crash', member, moment: 'reply', title: `crash of ${member} after its reply to ${title}`, aim }];
}

function loseReply({ exchange, title }: TitledExchange, trace: BreakableTrace): StepBreak[] {
  const { from, to: member, message, start, replied } = exchange;
  // Without a name, a reply can be lost only if its request falls within the fault.
  if (replied === undefined || exchange.protocol === 'udp' || (message === undefined && start < trace.start)) return [];
  const countReplies = () =>
    listAlike(exchange, trace)
      .filter((one) => one.replied !== undefined)
      .sort((a, b) => a.replied! - b.replied!)
      .indexOf(exchange) + 1;
  const aim = () => ({
    at: formatScenarioDuration(message === undefined ? Math.max(0, start - 1 - trace.start) : 0),
    'lose-reply': member,
    to: from === ADAPTER_NAME ? ALL_CLIENTS : from,
    ...(message === undefined ? { nth: 1 } : { only: { message }, nth: countReplies() }),
  });
  return [{ kind: 'lose-reply', member, moment: 'request', title: `lost reply of ${member} to ${title}`, aim }];
}

/** Returns the `when` that matches only this exchange, which has a `message`. */
export function aimAtRequest(exchange: TrafficExchange, trace: BreakableTrace) {
  const { message, from, to } = exchange;
  const sent = listAlike(exchange, trace).filter(({ start }) => start >= trace.start);
  return { message, from, to, nth: sent.indexOf(exchange) + 1 };
}

/** Returns whether a server has sent the exchange to its client. */
export function isSentByServer({ protocol, from, to }: TrafficExchange, { connections }: BreakableTrace): boolean {
  return protocol !== 'udp' && !connections.some(([client, server]) => client === from && server === to);
}

/** Returns the exchanges that a fault counts if it aims at this one, which has a `message`. */
function listAlike({ from, to, message }: TrafficExchange, { exchanges }: BreakableTrace): TrafficExchange[] {
  return exchanges.filter((one) => one.from === from && one.to === to && matchesExchange(message!, one));
}
