import { ADAPTER_NAME } from '../../../history/event.js';
import type { WireMessage } from '../../../history/traffic/conversation.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import type { PlannedFault } from '../../../runtime/faults/fault.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import { FAULTS } from '../../../runtime/faults/registry.js';
import { formatScenarioDuration } from '../../../runtime/node-api/duration.js';
import { outlineExchange } from '../model/caused-exchanges.js';
import type { WireStep } from '../model/wire-steps.js';

/**
 * Recognizes a step of a serial run when it happens again. Unlike two runs of one seed, two trials differ in their times and in
 * the polls that fall within them. So a step is the nth exchange of its kind since the request. If idle members send that kind
 * too, as they may a COMMIT, the count begins at the latest earlier step that they never send.
 */

/** Gets each message of a trial, and the trial's exchanges up to and including that one. */
export type StepMatcher = (message: WireMessage, sent: readonly TrafficExchange[]) => boolean;

export interface AimContext {
  /** All steps of the request, in order. */
  steps: readonly WireStep[];
  idle: readonly TrafficExchange[];
  /** Returns the same name for all members of a group. */
  sideOf(machine: string): string;
}

/** With `atReply`, it matches the reply to the step instead of its request. */
export function createStepMatcher(step: WireStep, atReply: boolean, { steps, idle, sideOf }: AimContext): StepMatcher {
  const kindOf = ({ from, to, label }: TrafficExchange) => `${sideOf(from)} ${sideOf(to)} ${label}`;
  const [idleKinds, idleOutlines] = [new Set(idle.map(kindOf)), new Set(idle.map(outlineExchange))];
  /** A poll that has found work differs only in its reply. */
  const isDistinct = (one: TrafficExchange) => !idleKinds.has(kindOf(one)) || !idleOutlines.has(outlineExchange(one));
  const alike = (model: TrafficExchange) => (one: TrafficExchange) => kindOf(one) === kindOf(model);
  const { exchange: target } = step;
  const isLikeTarget = alike(target);
  // A blocking read was sent before the trial.
  if (step.wasWoken) return ({ isReply, exchange }) => isReply && isLikeTarget(exchange) && isDistinct(exchange);

  const path = steps.slice(0, steps.indexOf(step) + 1).flatMap(({ exchange, wasWoken }) => (wasWoken ? [] : exchange));
  const anchor = idleKinds.has(kindOf(target)) ? path.slice(0, -1).findLast(isDistinct) : undefined;
  const listAnchors = (all: readonly TrafficExchange[]) => all.filter(alike(anchor!)).filter(isDistinct);
  const isInTransaction = anchor?.connection === target.connection && target.transaction === 'end';
  function listCandidates(all: readonly TrafficExchange[]): TrafficExchange[] {
    if (anchor === undefined) return all.filter(isLikeTarget);
    const start = listAnchors(all)[listAnchors(path).indexOf(anchor)];
    const later = start === undefined ? [] : all.slice(all.indexOf(start) + 1);
    return later.filter((one) => isLikeTarget(one) && (!isInTransaction || one.connection === start.connection));
  }
  const place = listCandidates(path).indexOf(target);
  return ({ isReply, exchange }, sent) =>
    isReply === atReply && isLikeTarget(exchange) && listCandidates(sent)[place] === exchange;
}

export interface AimedFault {
  matches: StepMatcher;
  kind: 'crash' | 'lose-reply' | 'hold' | 'delay';
  /** The end of the exchange that crashes. */
  victim?: 'from' | 'to';
  /** The length of a hold or a delay, in ns. */
  limit?: number;
}

const DOWNTIME = 1e9;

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
  if (kind === 'lose-reply') {
    const options = { nodes: [to], to: [from === ADAPTER_NAME ? ALL_CLIENTS : from], message, nth: 1 };
    return { fault: kind, options, trigger: { step: true } };
  }
  const value = kind === 'crash' ? exchange[victim] : formatScenarioDuration(limit);
  const options = FAULTS[kind].resolve(value, kind === 'hold' ? { message } : {}, { nodes: [from, to], clients: [] });
  if (kind === 'hold') return { fault: kind, options, lasts: limit, trigger: { step: true, when } };
  if (kind === 'delay') return { fault: kind, options, lasts: 1, only: when, trigger: { step: true, when } };
  const trigger = { step: true, ...(!isReply && { when: { ...when, arrived: true as const } }) } as const;
  return { fault: kind, options, lasts: DOWNTIME, trigger };
}
