import { type KeyedRandom, keyedRandom } from '../../hosts/node-api/random.js';
import {
  type FaultTargets,
  type MessageInfo,
  type MessagePattern,
  matchesMessage,
  type PlannedFault,
} from '../../system/faults/fault.js';
import { FAULTS } from '../../system/faults/registry.js';
import type { AttributedDecision } from './message-outcome.js';

/** A fault from the scenario, or a generated one. */
export interface KeyedFault extends PlannedFault {
  /** Seeds the fault's random choices. */
  key: string;
  /** Faults see a message in this order, which is that in which the run got them. */
  order: number;
  /** For a message fault in `faults`: when its `for` will have passed. It is 0 once the fault has hit a message. */
  endsAt?: number;
  /** How many decoded requests it has affected since it began. The history has no events for those. */
  wireHits?: number | undefined;
}

/** Decides which messages a fault applies to, and what it does to them. */
export interface FaultDecider {
  appliesTo(plan: KeyedFault, pattern: MessagePattern | undefined, message: MessageInfo): boolean;
  decide(plan: KeyedFault, options: unknown, message: MessageInfo): AttributedDecision[];
  /** Returns the random numbers of one fault for one purpose. */
  randomFor(plan: KeyedFault, purpose: string, owner: string): KeyedRandom;
}

export function createFaultDecider(
  seed: number,
  targets: FaultTargets,
  services: readonly string[] = [],
): FaultDecider {
  const randoms = new Map<string, KeyedRandom>();
  const nodes = new Set(targets.nodes);
  const clients = new Set(targets.clients);
  const isService = (name: string) => services.includes(name);

  function randomFor(plan: KeyedFault, purpose: string, owner: string): KeyedRandom {
    const key = `${plan.key} ${purpose} ${owner}`;
    let cached = randoms.get(key);
    if (cached === undefined) randoms.set(key, (cached = keyedRandom(seed, `fault ${plan.key} ${purpose}`, owner)));
    return cached;
  }

  function decide(plan: KeyedFault, options: unknown, message: MessageInfo): AttributedDecision[] {
    const random = (purpose: string) => randomFor(plan, purpose, `${message.from}->${message.to}`)(message.nth);
    const decision = FAULTS[plan.fault]!.decide(options, message, random);
    if (decision !== undefined) plan.endsAt = 0;
    if (decision !== undefined && message.exchange !== undefined) plan.wireHits = (plan.wireHits ?? 0) + 1;
    // After a leading spread, V8 would give each object a hidden class of its own.
    return decision === undefined ? [] : [{ why: plan.fault, ...decision }];
  }

  /**
   * A lasting fault, such as a partition, selects its own channels. Other faults affect a client's messages only if the
   * pattern names that client or the message type. No fault affects a service unless the pattern names it.
   */
  function appliesTo(plan: KeyedFault, pattern: MessagePattern | undefined, message: MessageInfo): boolean {
    if (!matchesMessage(pattern, message)) return false;
    if (isService(message.from)) return pattern?.from === message.from;
    if (isService(message.to)) return pattern?.to === message.to;
    if (isLasting(plan) || message.exchange !== undefined) return true;
    const isTargeted = (end: 'from' | 'to') =>
      nodes.has(message[end]) ||
      pattern?.[end] === message[end] ||
      (pattern?.message !== undefined && clients.has(message[end]));
    return isTargeted('from') && isTargeted('to');
  }

  return { appliesTo, decide, randomFor };
}

export function isLasting(plan: KeyedFault): boolean {
  return FAULTS[plan.fault]!.lasting;
}
