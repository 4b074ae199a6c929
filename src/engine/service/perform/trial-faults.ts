import { ADAPTER_NAME } from '../../../history/event.js';
import type { WireMessage } from '../../../history/traffic/conversation.js';
import type { PlannedFault } from '../../../runtime/faults/fault.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import { FAULTS } from '../../../runtime/faults/registry.js';
import { formatScenarioDuration } from '../../../runtime/node-api/duration.js';
import type { StepMatcher } from '../plan/aim.js';
import { serviceWaitsOf } from '../waits.js';

/** A trial waits for its step on the wire, and only then adds a fault to the run. */

export interface AimedFault {
  matches: StepMatcher;
  kind: 'crash' | 'lose-reply' | 'lose-request' | 'hold' | 'delay';
  /** The end of the exchange that crashes. */
  victim?: 'from' | 'to';
  /** The length of a hold or a delay, in ns. */
  limit?: number;
}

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
  if (isReply && kind !== 'crash')
    return {
      fault: kind,
      options: { ...(options as object), replied: true },
      lasts: kind === 'hold' ? limit : 1,
      trigger: { step: true, when: { ...when, replied: true } },
    };
  if (kind === 'hold') return { fault: kind, options, lasts: limit, trigger: { step: true, when } };
  if (kind === 'delay') return { fault: kind, options, lasts: 1, only: when, trigger: { step: true, when } };
  const trigger = { step: true, ...(!isReply && { when: { ...when, arrived: true as const } }) } as const;
  return { fault: kind, options, lasts: serviceWaitsOf().downtime, trigger };
}
