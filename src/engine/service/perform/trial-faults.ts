import { ADAPTER_NAME } from '../../../history/event.js';
import type { WireMessage } from '../../../history/traffic/conversation.js';
import type { PlannedFault } from '../../../runtime/faults/fault.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import { FAULTS } from '../../../runtime/faults/registry.js';
import { formatScenarioDuration } from '../../../runtime/node-api/duration.js';
import type { StepMatcher } from '../plan/step-address.js';
import { serviceWaitsOf } from '../waits.js';

/**
 * Describes the fault of a trial as an ordinary fault of a run. A trial watches the traffic for its step, and only then adds the fault.
 * For example, when it sees n1 send `COMMIT` to db1, it adds "lose the next reply to COMMIT from db1 to n1", which hits that very exchange.
 */

export interface AimedFault {
  /** Recognizes the message at which the fault begins. */
  matches: StepMatcher;
  kind: 'crash' | 'lose-reply' | 'lose-request' | 'hold' | 'delay';
  /** The end of the exchange that crashes. */
  victim?: 'from' | 'to';
  /** The length of a hold or a delay, in ns. */
  limit?: number;
}

/** Returns a crash that happens as soon as it is begun. */
export function planCrashOf(member: string): Omit<PlannedFault, 'number'> {
  const options = FAULTS.crash.resolve(member, {}, { nodes: [member], clients: [] });
  return { fault: 'crash', options, trigger: { step: true } };
}

/** Returns an ordinary fault of a step, which hits this message if it begins before the message goes on. */
export function planFaultAt(
  { kind, victim = 'from', limit = 0 }: Omit<AimedFault, 'matches'>,
  { exchange, isReply }: WireMessage,
): Omit<PlannedFault, 'number'> {
  const { from, to, message = '' } = exchange;
  const when = { message, wire: { from: [from], to: [to] } };
  if (kind === 'lose-reply' || kind === 'lose-request') {
    const requesters = [from === ADAPTER_NAME ? ALL_CLIENTS : from];
    const side = kind === 'lose-reply' ? { to: requesters } : { from: requesters, isRequest: true };
    return { fault: kind, options: { nodes: [to], ...side, message, nth: 1 }, trigger: { step: true } };
  }
  const value = kind === 'crash' ? exchange[victim] : formatScenarioDuration(limit);
  const options = FAULTS[kind].resolve(value, kind === 'hold' ? { message } : {}, { nodes: [from, to], clients: [] });
  // A hold lasts until its limit. A delay is active for only 1 ns, so that it hits no later message.
  if (isReply && kind !== 'crash')
    return {
      fault: kind,
      options: { ...(options as object), replied: true },
      lasts: kind === 'hold' ? limit : 1,
      trigger: { step: true, when: { ...when, replied: true } },
    };
  if (kind === 'hold') return { fault: kind, options, lasts: limit, trigger: { step: true, when } };
  if (kind === 'delay') return { fault: kind, options, lasts: 1, only: when, trigger: { step: true, when } };
  // A crash at a request waits until that has arrived. A crash at a reply happens at once.
  const trigger = { step: true, ...(!isReply && { when: { ...when, arrived: true as const } }) } as const;
  return { fault: kind, options, lasts: serviceWaitsOf().downtime, trigger };
}
