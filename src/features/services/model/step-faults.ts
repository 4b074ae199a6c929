import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import { ALL_CLIENTS } from '../../clusters/faults/lose-reply.js';
import { matchesExchange } from '../../clusters/traffic/protocols.js';
import { serviceWaitsOf } from '../waits.js';
import type { CausedExchange, TracedTraffic } from './caused-exchanges.js';

/**
 * Lists the faults that can be injected at a step, which is one statement, command or message that a request causes. Its `exchange` is
 * what the machine `from` has sent to `to` at the time `start`, with the reply that left at the time `replied`.
 *
 * There are two independent questions. The first is which faults a step gets. Its reply may be lost, and one member may stop:
 *
 *   The step                                     Who stops        When (`moment`)
 *   a member's request, such as a COMMIT         that member      'request': it is sent, and the member never sees the reply
 *   a broker's message to a subscriber           the subscriber   'delivery': it arrives
 *   a blocking read that got work (`wasWoken`)   the reader       'reply': the work leaves the server
 *   a client's request                           its receiver     'reply': the reply leaves
 *
 * The second is how an entry of a scenario's `faults` selects that step again. A simulated run is identical to the recorded one (the
 * trace) up to its fault, so a count or a time from the trace will do. A count needs the exchange's `message`, a pattern such as
 * `POST /orders/*`, which only a decoded exchange has. Real runs differ, so there the entry names groups and roles, not members or times.
 *
 *   Run         Fault                             Entry
 *   simulated   stop, decoded                     {when: {message: 'COMMIT', from: 'n1', to: 'db1', nth: 2, arrived: true}, crash: 'n1'}
 *   simulated   stop, undecoded or at a 'reply'   {at: '2004ms', crash: 'n1'}
 *   simulated   lost reply, decoded               {at: '0ms', 'lose-reply': 'db1', to: 'n1', only: {message: 'COMMIT'}, nth: 2}
 *   simulated   lost reply, undecoded             {at: '2003ms', 'lose-reply': 'db1', to: 'n1', nth: 1}
 *   real time   stop                              {when: {message: 'COMMIT', to: 'db', nth: 2, arrived: true}, crash: 'sender'}
 *   real time   lost reply                        {when: {message: 'COMMIT', to: 'db', nth: 2}, 'lose-reply': 'receiver', ...}
 *
 * In real time, the caller skips undecoded steps. `at` counts from `trace.start`, when the members are up and the workload begins.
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
  /** See the table above. A lost reply always has 'request': the loss is set up as the request passes, before there is a reply. */
  moment: 'request' | 'delivery' | 'reply';
  title: string;
  /** Returns its entry for a scenario's `faults`. That searches the whole trace, so it is only done for chosen steps. */
  toFaultEntry(): Readonly<Record<string, unknown>>;
}

type FaultChoice = Omit<StepFault, 'toFaultEntry'>;

/** A step with a `title`, such as `COMMIT #2`. `toTrigger` returns the `when` that matches only this step. */
type TitledExchange = CausedExchange & { title: string; toTrigger(): Readonly<Record<string, unknown>> };

/** What the caller knows about the members around a step. */
interface StepContext {
  trace: ConnectedTraffic;
  /** Whether the step's receiver is a member that serves clients, and not a server such as a database. */
  isToServingMember: boolean;
  /** Returns the title of a member's next step, for a title such as "crash of n1 after COMMIT and before PUBLISH". */
  findNextTitle(member: string): string | undefined;
}

export function listStepFaults(step: TitledExchange, context: StepContext): StepFault[] {
  const { trace } = context;
  function createEntry(fault: FaultChoice) {
    if (trace.isRealTime) return createRealTimeFaultEntry(step, fault);
    if (fault.kind === 'lose-reply') return createSimulatedLoss(step.exchange, trace);
    return createSimulatedStop(step.exchange, fault, trace);
  }
  // The adapter is the machine of all clients.
  const stops = step.exchange.from === ADAPTER_NAME ? crashAfterReply(step, context) : stopMember(step, context);
  return [...stops, ...loseReply(step, trace)].map((fault) => ({ ...fault, toFaultEntry: () => createEntry(fault) }));
}

/** The first three rows of the first table. In each, the member stops as soon as it has work to lose. */
function stopMember(
  { exchange, wasWoken, title }: TitledExchange,
  { trace, findNextTitle }: StepContext,
): FaultChoice[] {
  const isDelivery = isSentByServer(exchange, trace);
  const member = isDelivery ? exchange.to : exchange.from;
  const moment = wasWoken ? 'reply' : isDelivery ? 'delivery' : 'request';
  const next = findNextTitle(member);
  const thisStep = `${isDelivery ? 'at' : 'after'} ${title}${wasWoken ? ' returns' : ''}`;
  const place = next ? `${thisStep} and before ${next}` : thisStep;
  const kinds: StepFault['kind'][] = exchange.role === 'read' ? ['crash'] : ['crash', 'restart'];
  return kinds.map((kind) => ({ kind, member, moment, title: `${kind} of ${member} ${place}` }));
}

/** The last row of the first table. */
function crashAfterReply({ exchange, title }: TitledExchange, { isToServingMember }: StepContext): FaultChoice[] {
  const { to: member, replied } = exchange;
  if (!isToServingMember || replied === undefined) return [];
  return [{ kind: 'crash', member, moment: 'reply', title: `crash of ${member} after its reply to ${title}` }];
}

/** Drops the reply to the step. The receiver has then done the work, but the sender does not learn that. */
function loseReply({ exchange, title }: TitledExchange, trace: ConnectedTraffic): FaultChoice[] {
  const { to: member, message, start, replied, protocol } = exchange;
  // An undecoded exchange is selected by the time of its request, and `at` cannot precede the workload.
  const isSelectable = message !== undefined || start >= trace.start;
  if (replied === undefined || protocol === 'udp' || !isSelectable) return [];
  return [{ kind: 'lose-reply', member, moment: 'request', title: `lost reply of ${member} to ${title}` }];
}

function createSimulatedStop(
  exchange: TrafficExchange,
  { kind, member, moment }: FaultChoice,
  trace: ConnectedTraffic,
) {
  const stop = { for: formatDowntime(trace), [kind]: member };
  const justAfter = (time: number) => formatScenarioDuration(time + 1 - trace.start);
  if (moment === 'reply') return { at: justAfter(exchange.replied!), ...stop };
  if (exchange.message === undefined) return { at: justAfter(exchange.start), ...stop };
  return { when: { ...createSimulatedTrigger(exchange, trace), arrived: true }, ...stop };
}

/** Returns the `when` that matches only this decoded exchange. A `when` counts the requests that are sent during the workload. */
export function createSimulatedTrigger(exchange: TrafficExchange, trace: ConnectedTraffic) {
  const { message, from, to } = exchange;
  const sent = listAlike(exchange, trace).filter(({ start }) => start >= trace.start);
  return { message, from, to, nth: sent.indexOf(exchange) + 1 };
}

function createSimulatedLoss(exchange: TrafficExchange, trace: ConnectedTraffic) {
  const { from, to, message, start } = exchange;
  const loss = { 'lose-reply': to, to: from === ADAPTER_NAME ? ALL_CLIENTS : from };
  const justBeforeRequest = Math.max(0, start - 1 - trace.start);
  if (message === undefined) return { at: formatScenarioDuration(justBeforeRequest), ...loss, nth: 1 };
  // Unlike a `when`, a loss counts replies, in the order in which they leave. A blocking read that was sent before the workload counts
  // too, because its reply leaves during the workload. What was answered earlier is not in the traces that get entries.
  const answered = listAlike(exchange, trace).filter(({ replied }) => replied !== undefined);
  const nth = answered.sort((a, b) => a.replied! - b.replied!).indexOf(exchange) + 1;
  return { at: formatScenarioDuration(0), ...loss, only: { message }, nth };
}

/** Any member of a group may do the work, so the entry names the `sender` or `receiver` of the message that matches its `when`. */
export function createRealTimeFaultEntry(
  { exchange: { message, from }, wasWoken, toTrigger }: Omit<TitledExchange, 'title'>,
  { kind, member, moment }: Omit<FaultChoice, 'title'>,
): Record<string, unknown> {
  if (kind === 'lose-reply') {
    // A blocking read is sent before the request that wakes it, so only its reply can be recognized.
    const when = wasWoken ? { ...toTrigger(), replied: true } : toTrigger();
    const to = from === ADAPTER_NAME ? ALL_CLIENTS : 'sender';
    return { when, 'lose-reply': 'receiver', to, only: { message }, nth: 1 };
  }
  return {
    when: { ...toTrigger(), [moment === 'reply' ? 'replied' : 'arrived']: true },
    for: formatDowntime({ isRealTime: true }),
    [kind]: member === from ? 'sender' : 'receiver',
  };
}

function formatDowntime({ isRealTime }: Pick<TracedTraffic, 'isRealTime'>): string {
  return formatScenarioDuration(serviceWaitsOf(isRealTime).downtime);
}

/** Returns whether a server has sent the exchange to its client, as a broker delivers a message to a subscriber. */
export function isSentByServer({ protocol, from, to }: TrafficExchange, { connections }: ConnectedTraffic): boolean {
  return protocol !== 'udp' && !connections.some(([client, server]) => client === from && server === to);
}

/** Returns the exchanges with the same sender, receiver and `message` as this one. */
function listAlike({ from, to, message }: TrafficExchange, { exchanges }: ConnectedTraffic): TrafficExchange[] {
  return exchanges.filter((one) => one.from === from && one.to === to && matchesExchange(message!, one));
}
