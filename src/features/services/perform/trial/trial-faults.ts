import { ADAPTER_NAME } from '../../../../history/event.js';
import { formatScenarioDuration } from '../../../../hosts/node-api/duration.js';
import type { PlannedFault } from '../../../../system/faults/fault.js';
import { FAULTS } from '../../../../system/faults/registry.js';
import { ALL_CLIENTS } from '../../../clusters/faults/lose-reply.js';
import type { WireMessage } from '../../../simulators/network/wire.js';
import type { StepMatcher } from '../../model/step-address.js';
import { serviceWaitsOf } from '../../waits.js';

/**
 * Describes the fault of a trial as an ordinary fault of a run. A trial watches the traffic for its step, and only then adds the fault.
 * For example, when it sees n1 send `COMMIT` to db1, it adds "lose the next reply to COMMIT from db1 to n1", which hits that very exchange.
 *
 * The trial passes its `AimedFault` and the message that it has seen to `planFaultAt`, adds the result to the run, and begins it. The
 * message is `{isReply: false, exchange: {from: 'n1', to: 'db1', message: 'COMMIT'}}`, where the inner `message` is a pattern that matches
 * the statement. The result has the form of a fault in a scenario file, after parsing:
 *
 *   {fault: 'lose-reply', options: {nodes: ['db1'], to: ['n1'], message: 'COMMIT', nth: 1}, trigger: {step: true}}
 *
 * - `options` are those of its kind. `resolve` builds them from what a user would write, such as `crash: n1` or `hold: 400ms`.
 * - `trigger.step` is unrelated to the steps of a request. It means that the caller begins the fault, and no timer does.
 * - With `trigger.when`, the begun fault waits until a matching request is sent, has `arrived`, or has been `replied` to.
 * - `only` limits the messages that the fault affects, and `lasts` is for how many ns the fault is active.
 */

export interface AimedFault {
  /** Recognizes the message at which the fault begins. */
  matches: StepMatcher;
  kind: 'crash' | 'lose-reply' | 'lose-request' | 'hold' | 'delay';
  /** Which member crashes: the one that sent the request, or the one that received it. */
  victim?: 'from' | 'to';
  /** For how many ns the message waits. A hold ends earlier if another request finishes, and a delay does not. */
  limit?: number;
}

export const isLoss = ({ kind }: AimedFault) => kind === 'lose-reply' || kind === 'lose-request';

type UnnumberedFault = Omit<PlannedFault, 'number'>;

/** Returns a crash that happens as soon as it is begun. */
export function planCrashOf(member: string): UnnumberedFault {
  const options = FAULTS.crash.resolve(member, {}, { nodes: [member], clients: [] });
  return { fault: 'crash', options, trigger: { step: true } };
}

/** Returns a fault that hits this message, provided that the trial begins it before the network passes the message on. */
export function planFaultAt(
  { kind, victim = 'from', limit = 0 }: Omit<AimedFault, 'matches'>,
  message: WireMessage,
): UnnumberedFault {
  if (kind === 'lose-reply' || kind === 'lose-request') return planLoss(kind, message);
  return kind === 'crash' ? planCrash(message.exchange[victim], message) : planPause(kind, limit, message);
}

/** A loss is described from the server's side: it is the next reply of that server to the requester, or the next request from it. */
function planLoss(kind: 'lose-reply' | 'lose-request', { exchange }: WireMessage): UnnumberedFault {
  const { from, to: server, message = '' } = exchange;
  const requesters = [from === ADAPTER_NAME ? ALL_CLIENTS : from];
  const direction = kind === 'lose-reply' ? { to: requesters } : { from: requesters, isRequest: true };
  return { fault: kind, options: { nodes: [server], ...direction, message, nth: 1 }, trigger: { step: true } };
}

/** A crash at a reply happens at once. A crash at a request waits until the request has arrived, so that the receiver gets it. */
function planCrash(victim: string, { exchange, isReply }: WireMessage): UnnumberedFault {
  const options = FAULTS.crash.resolve(victim, {}, { nodes: [exchange.from, exchange.to], clients: [] });
  const arrival = { ...describeExchange(exchange), arrived: true as const };
  const trigger = { step: true, ...(!isReply && { when: arrival }) } as const;
  return { fault: 'crash', options, lasts: serviceWaitsOf().downtime, trigger };
}

/**
 * A hold keeps the message while the fault is active, so it `lasts` until its limit. A delay adds `limit` to each message that is sent
 * while it is active. It therefore lasts only 1 ns, which spares the later messages.
 */
function planPause(kind: 'hold' | 'delay', limit: number, { exchange, isReply }: WireMessage): UnnumberedFault {
  const when = describeExchange(exchange);
  const modifiers = kind === 'hold' ? { message: when.message } : {};
  const nodes = [exchange.from, exchange.to];
  const options = FAULTS[kind].resolve(formatScenarioDuration(limit), modifiers, { nodes, clients: [] });
  const lasts = kind === 'hold' ? limit : 1;
  if (!isReply)
    return { fault: kind, options, lasts, ...(kind === 'delay' && { only: when }), trigger: { step: true, when } };
  return {
    fault: kind,
    options: { ...(options as object), replied: true },
    lasts,
    trigger: { step: true, when: { ...when, replied: true } },
  };
}

/** Returns a condition that matches exchanges with the same statement or command, between the same two members. */
function describeExchange({ from, to, message = '' }: WireMessage['exchange']) {
  return { message, wire: { from: [from], to: [to] } };
}
