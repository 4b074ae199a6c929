import type { EventLine } from '../../history/event.js';
import { type NodeAliases, replaceAliases } from '../faults/aliases.js';
import type { TriggerParticipants } from '../faults/dynamic-targets.js';
import {
  type FaultCondition,
  type FaultGenerator,
  type FaultStartContext,
  type FaultTargets,
  type GeneratedFault,
  type MessageInfo,
  type MessagePattern,
  matchesEvent,
  matchesMessage,
  type NodeAction,
  type PlannedFault,
} from '../faults/fault.js';
import { findMemberFault } from '../faults/member-fault.js';
import type { EndOutsideFault, MemberFaults, OutsideFaults } from '../faults/outside-plan.js';
import { FAULTS } from '../faults/registry.js';
import type { DiskCall } from '../node-api/machine-faults.js';
import type { Timer } from '../node-api/program.js';
import { type KeyedRandom, keyedRandom } from '../node-api/random.js';
import type { AttributedDecision } from './message-outcome.js';
import type { RoleTracker } from './roles.js';

export interface FaultInjectorPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: EventLine): void;
  targets: FaultTargets;
  services?: readonly string[];
  roles: RoleTracker;
  /** Called when a fault ends, so that the messages it held can be released. */
  onFaultEnd(): void;
  /** See RelayOptions.applyFault. */
  apply(action: NodeAction, immediately: boolean, permanent: boolean): void;
  /** Required if a fault acts on an outside system. */
  outside?: OutsideFaults | undefined;
  /** Required if the system has members. */
  members?: MemberFaults | undefined;
}

export interface FaultInjector {
  /** Schedules the timed faults. Their start times are relative to this call. */
  start(): void;
  /** Ends all faults and prevents new ones. */
  heal(): void;
  /** Adds a fault that is controlled by scenario steps. Its number must be new. */
  addFault(plan: PlannedFault): void;
  /** Begins or ends a fault that is controlled by scenario steps. */
  step(what: 'begin' | 'end', number: number, aliases?: NodeAliases): void;
  /** Calls `then` once no fault is beginning or ending. Only those of an outside system or a cluster take time. */
  whenSteady(then: () => void): void;
  /** Returns whether any fault is active, or by default still beginning or ending, not counting those that only generate other faults. */
  isAnyActive(options?: { orChanging: boolean }): boolean;
  /** Returns the latest end of the active entries of `faults` that have yet to hit a message, or 0 if there is none. */
  lastPlannedEnd(): number;
  /** Returns the faults' decisions on a message that is being sent. The message may also trigger faults. */
  onSend(message: MessageInfo): AttributedDecision[];
  /** Returns the decisions of active lasting faults, such as partitions, on a message that is about to arrive. */
  onArrival(message: MessageInfo): AttributedDecision[];
  /** Ends and begins the faults that a local event triggers, and retries those that wait for a role holder. */
  onReport(node: string, kind: string): void;
  /** Begins the faults that a call to a node's disk triggers. Calls before `start` do not count. */
  onDiskCall(node: string, call: DiskCall): void;
}

/** A fault from the scenario, or a generated one. */
interface KeyedFault extends PlannedFault {
  /** Seeds the fault's random choices. */
  key: string;
  /** For a message fault in `faults`: when its `for` will have passed. It is 0 once the fault has hit a message. */
  endsAt?: number;
}

/** Begins and ends a scenario's faults as their triggers fire, and applies the active ones to messages. */
export function createFaultInjector(
  planned: readonly PlannedFault[],
  seed: number,
  ports: FaultInjectorPorts,
): FaultInjector {
  const plans: KeyedFault[] = planned.map(withKey);
  /** The active faults, with their options as bound when they began. */
  const active = new Map<KeyedFault, unknown>();
  const matchCounts = new Map<KeyedFault, number>();
  const startCounts = new Map<KeyedFault, number>();
  /** Faults that are due but wait for a node to hold their role. */
  const awaitingRole = new Set<KeyedFault>();
  /** Faults whose step has run, and which wait for a match of their `when`. */
  const armed = new Set<KeyedFault>();
  /** Faults that have been triggered, and wait for the `after` of their `when`. */
  const postponed = new Map<KeyedFault, Timer>();
  /** The outside faults from their `begin` event to their `end` event. */
  const outsideEnds = new Map<KeyedFault, EndOutsideFault>();
  const steadyWaiters: (() => void)[] = [];
  /** How many outside faults are beginning or ending. */
  let changing = 0;
  const randoms = new Map<string, KeyedRandom>();
  const nodes = new Set(ports.targets.nodes);
  const clients = new Set(ports.targets.clients);
  const isService = (name: string) => ports.services?.includes(name) === true;
  let generatedCount = 0;
  let startTime: number | undefined;
  let isHealed = false;

  /** Begins a fault whose `when` has matched, now or after its delay. */
  function fire(plan: KeyedFault, { after }: FaultCondition, participants: TriggerParticipants): void {
    if (after === undefined) return begin(plan, true, participants);
    if (active.has(plan) || postponed.has(plan)) return;
    armed.delete(plan);
    const timer = ports.schedule(ports.now() + after, () => {
      postponed.delete(plan);
      begin(plan, true, participants);
    });
    postponed.set(plan, timer);
  }

  function resolveNode(name: string, participants: TriggerParticipants): string | undefined {
    if (nodes.has(name)) return name;
    const participant = name === 'sender' || name === 'receiver' ? participants[name] : undefined;
    return ports.roles.holder(name) ?? (nodes.has(participant!) ? participant : undefined);
  }

  function begin(plan: KeyedFault, immediately: boolean, participants: TriggerParticipants = {}): void {
    if (isHealed || active.has(plan) || outsideEnds.has(plan)) return;
    const fault = FAULTS[plan.fault]!;
    const count = (startCounts.get(plan) ?? 0) + 1;
    startCounts.set(plan, count);
    armed.delete(plan);
    const context: FaultStartContext = {
      resolveNode: (name) => resolveNode(name, participants),
      candidatesOf: ports.roles.candidatesOf,
      random: (purpose) => randomFor(plan, purpose, 'begin')(count),
    };
    const options = fault.bind === undefined ? plan.options : fault.bind(plan.options, context);
    if (options === undefined) {
      if ('when' in plan.trigger) recordMissed(plan);
      else awaitingRole.add(plan);
      return;
    }
    awaitingRole.delete(plan);
    active.set(plan, options);
    ports.record({ v: 'fault', k: 'begin', fault: plan.number, body: describe(plan, options) });
    const onMembers = ports.members && findMemberFault(fault, options, ports.targets.nodes);
    if (onMembers !== undefined) beginOutside(plan, (onBegun) => ports.members!.begin(onMembers, onBegun));
    for (const action of actionsOf(plan, options, 'begin')) {
      // The process takes a moment to exit, and the next step must not find it still holding a role.
      if (action.do === 'kill' && 'step' in plan.trigger) ports.roles.nodeStopped(action.node);
      ports.apply(action, immediately, plan.lasts === undefined);
    }
    const outside = fault.outside?.(options);
    if (outside !== undefined) beginOutside(plan, (onBegun) => ports.outside!.begin(outside, onBegun));
    else if (onMembers === undefined) scheduleEnd(plan);
    if (fault.generator !== undefined) scheduleGenerated(plan, fault.generator, count, 1);
  }

  function scheduleEnd(plan: KeyedFault): void {
    if (plan.lasts === undefined) return;
    const count = startCounts.get(plan);
    const { actions, generator } = FAULTS[plan.fault]!;
    const hitsMessages =
      actions === undefined && generator === undefined && (ports.outside ?? ports.members) === undefined;
    if (hitsMessages && plan.entry === undefined && !('step' in plan.trigger)) plan.endsAt = ports.now() + plan.lasts;
    // `until` may have ended the fault, and its trigger may have begun it again.
    ports.schedule(ports.now() + plan.lasts, () => {
      if (startCounts.get(plan) === count) end(plan);
    });
  }

  /** The duration counts from when the fault is in effect. */
  function beginOutside(plan: KeyedFault, start: (onBegun: () => void) => EndOutsideFault): void {
    changing++;
    const finish = start(() => {
      scheduleEnd(plan);
      finishChange();
    });
    outsideEnds.set(plan, finish);
  }

  /** The end is recorded only when the system has recovered, because the fault explains timeouts until then. */
  function endOutside(plan: KeyedFault): void {
    changing++;
    outsideEnds.get(plan)!((hits) => {
      outsideEnds.delete(plan);
      if (hits === 0)
        recordMissed(
          plan,
          FAULTS[plan.fault]!.outside ? 'it affected no connection' : 'it affected no packet, data or process',
        );
      ports.record({ v: 'fault', k: 'end', fault: plan.number, ...(hits && { body: JSON.stringify({ hits }) }) });
      finishChange();
    });
  }

  function finishChange(): void {
    if (--changing === 0) for (const then of steadyWaiters.splice(0)) then();
  }

  function recordMissed(plan: KeyedFault, why = 'no node holds the role'): void {
    ports.record({ v: 'fault', k: 'missed', fault: plan.number, why, body: describe(plan, plan.options) });
  }

  /** Schedules the `nth` generated fault of the `count`th activation of `parent`. */
  function scheduleGenerated(
    parent: KeyedFault,
    generator: FaultGenerator<unknown>,
    count: number,
    nth: number,
    previous?: GeneratedFault,
  ): void {
    const random = (purpose: string) => randomFor(parent, purpose, `${count}`)(nth);
    ports.schedule(ports.now() + Math.max(1, generator.interval(parent.options, random, previous)), () => {
      if (isHealed || !active.has(parent) || startCounts.get(parent) !== count) return;
      const generated = generator.next(parent.options, ports.targets, random);
      const { fault, options, lasts, entry } = generated;
      const number = planned.length + ++generatedCount;
      const trigger = { at: ports.now() };
      const plan: KeyedFault = { number, fault, options, trigger, lasts, key: `${parent.key}.${count}.${nth}`, entry };
      plans.push(plan);
      begin(plan, false);
      scheduleGenerated(parent, generator, count, nth + 1, generated);
    });
  }

  function end(plan: KeyedFault): void {
    if (!active.has(plan)) return;
    const options = active.get(plan);
    active.delete(plan);
    if (plan.entry !== undefined) plans.splice(plans.indexOf(plan), 1);
    if (outsideEnds.has(plan)) endOutside(plan);
    else ports.record({ v: 'fault', k: 'end', fault: plan.number });
    for (const action of actionsOf(plan, options, 'end')) ports.apply(action, false, false);
    ports.onFaultEnd();
  }

  function actionsOf(plan: KeyedFault, options: unknown, when: 'begin' | 'end'): NodeAction[] {
    return FAULTS[plan.fault]!.actions?.(options)[when] ?? [];
  }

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
    if (isLasting(plan)) return true;
    const isTargeted = (end: 'from' | 'to') =>
      nodes.has(message[end]) ||
      pattern?.[end] === message[end] ||
      (pattern?.message !== undefined && clients.has(message[end]));
    return isTargeted('from') && isTargeted('to');
  }

  function fireOnce(plan: KeyedFault, message: MessageInfo): AttributedDecision[] {
    const decisions = decide(plan, plan.options, message);
    if (decisions.length > 0) {
      ports.record({ v: 'fault', k: 'strike', fault: plan.number, body: describe(plan, plan.options, message) });
    }
    return decisions;
  }

  /** Returns whether the message matches the fault's `when`, and counts the match. */
  function isTriggeredBy(plan: KeyedFault, when: FaultCondition, message: MessageInfo): boolean {
    if (isHealed || 'event' in when || 'disk' in when) return false;
    return appliesTo(plan, when, message) && countMatch(plan, when);
  }

  /** Returns the pattern that would trigger the fault now. That of a step applies from that step until it has fired. */
  function pendingTrigger(plan: KeyedFault): FaultCondition | undefined {
    const { trigger } = plan;
    return 'at' in trigger || ('step' in trigger && !armed.has(plan)) ? undefined : trigger.when;
  }

  function beginStep(plan: KeyedFault, aliases: NodeAliases): void {
    const { options, trigger, only, entry } = plan;
    Object.assign(plan, replaceAliases({ options, trigger, only, entry }, aliases));
    if ('when' in trigger) armed.add(plan);
    else begin(plan, false);
  }

  function cancel(plan: KeyedFault): void {
    if (armed.delete(plan)) recordMissed(plan, 'nothing matched its trigger');
    else if (awaitingRole.delete(plan)) recordMissed(plan);
    else if (postponed.has(plan)) {
      postponed.get(plan)!.cancel();
      postponed.delete(plan);
      recordMissed(plan, 'it was healed before its delay had passed');
    } else end(plan);
  }

  function countMatch(plan: KeyedFault, { nth, since }: FaultCondition): boolean {
    if (since !== undefined && ports.now() < (startTime ?? Infinity) + since) return false;
    const count = (matchCounts.get(plan) ?? 0) + 1;
    matchCounts.set(plan, count);
    return nth === undefined || nth === count;
  }

  return {
    start() {
      startTime = ports.now();
      for (const plan of plans) {
        const { trigger } = plan;
        if (!('at' in trigger)) continue;
        // A fault at time 0 must be active before the first request is sent.
        if (trigger.at === 0) begin(plan, false);
        else ports.schedule(startTime + trigger.at, () => begin(plan, false));
      }
    },
    heal() {
      isHealed = true;
      for (const plan of [...awaitingRole, ...armed, ...postponed.keys()]) cancel(plan);
      for (const plan of [...active.keys()]) end(plan);
    },
    addFault: (plan) => void plans.push(withKey(plan)),
    step(what, number, aliases = new Map()) {
      const plan = plans.find((one) => one.number === number);
      if (plan === undefined) return;
      if (what === 'begin') beginStep(plan, aliases);
      else cancel(plan);
    },
    whenSteady: (then) => (changing === 0 ? then() : void steadyWaiters.push(then)),
    isAnyActive: ({ orChanging } = { orChanging: true }) =>
      (orChanging && changing > 0) || [...active.keys()].some(({ fault }) => FAULTS[fault]!.generator === undefined),
    lastPlannedEnd: () => Math.max(0, ...[...active.keys()].map(({ endsAt = 0 }) => endsAt)),
    onSend(message) {
      // These two run for every message, and flatMap is several times slower than a loop.
      const decisions: AttributedDecision[] = [];
      for (const plan of plans) {
        const when = pendingTrigger(plan);
        if (when !== undefined && isTriggeredBy(plan, when, message)) {
          if (!isLasting(plan) && plan.lasts === undefined && !armed.has(plan)) {
            decisions.push(...fireOnce(plan, message));
            continue;
          }
          fire(plan, when, { sender: message.from, receiver: message.to });
        }
        if (active.has(plan) && appliesTo(plan, plan.only, message))
          decisions.push(...decide(plan, active.get(plan), message));
        // Ending a fault releases messages and restarts nodes, which must wait until this message is on its way.
        if (plan.until && !('event' in plan.until) && active.has(plan) && appliesTo(plan, plan.until, message))
          ports.schedule(ports.now(), () => end(plan));
      }
      return decisions;
    },
    onArrival(message) {
      const decisions: AttributedDecision[] = [];
      for (const [plan, options] of active)
        if (isLasting(plan) && appliesTo(plan, plan.only, message)) decisions.push(...decide(plan, options, message));
      return decisions;
    },
    onReport(node, kind) {
      if (isHealed) return;
      for (const plan of [...active.keys()]) if (plan.until && matchesEvent(plan.until, node, kind)) end(plan);
      for (const plan of [...awaitingRole]) begin(plan, true);
      for (const plan of plans) {
        const when = pendingTrigger(plan);
        if (when !== undefined && matchesEvent(when, node, kind) && countMatch(plan, when))
          fire(plan, when, { sender: node });
      }
    },
    onDiskCall(node, call) {
      if (startTime === undefined || isHealed) return;
      for (const plan of plans) {
        const when = pendingTrigger(plan);
        const isMatch = when !== undefined && 'disk' in when && when.disk === call && (when.node ?? node) === node;
        if (isMatch && countMatch(plan, when)) fire(plan, when, { sender: node });
      }
    },
  };
}

function withKey(plan: PlannedFault): KeyedFault {
  return { ...plan, key: String(plan.stream ?? plan.number) };
}

function isLasting(plan: KeyedFault): boolean {
  return FAULTS[plan.fault]!.lasting;
}

function describe({ fault, entry }: KeyedFault, options: unknown, message?: MessageInfo): string {
  const at = message === undefined ? {} : { message: message.type, from: message.from, to: message.to };
  return JSON.stringify({ name: fault, ...at, options, entry });
}
