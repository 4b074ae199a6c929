import type { EventLine } from '../../history/event.js';
import { findFaultKind } from '../../history/fault-kinds.js';
import type { Timer } from '../../hosts/node-api/program.js';
import { type NodeAliases, replaceAliases } from '../../system/faults/aliases.js';
import type { TriggerParticipants } from '../../system/faults/dynamic-targets.js';
import {
  type Episode,
  type Fault,
  type FaultGenerator,
  type FaultStartContext,
  type FaultTargets,
  type GeneratedFault,
  matchesEvent,
  type NodeAction,
  type PlannedFault,
  streamOfActivation,
} from '../../system/faults/fault.js';
import { FAULTS } from '../../system/faults/registry.js';
import { createFaultDecider, type KeyedFault } from './fault-decisions.js';
import { createFaultFilter, type FaultFilter, type RequestHolds } from './fault-filter.js';
import { createFaultRecorder } from './fault-recorder.js';
import { createFaultTriggers, type TriggerSources } from './fault-triggers.js';
import type { RoleTracker } from './roles.js';
import { type BeginSlowFault, createSlowFaults } from './slow-faults.js';
import { withFault, withoutFault } from './trigger-index.js';

/** The part of the system under test that faults reach without the relay, such as servers that talk over TCP. */
export interface FaultSurface {
  /** The processes that faults treat as nodes, although they get no messages from the relay. */
  otherNodes: readonly string[];
  outside: FaultTargets['outside'];
  /** Whether every message passes the relay, which then knows whether a fault has hit one. */
  isRelayed: boolean;
  /** Returns undefined if the fault takes no time. Otherwise it is begun, and ended, before its actions are applied. */
  planSlowFault(fault: Fault, options: unknown): BeginSlowFault | undefined;
  /** Returns undefined if only the relay holds messages. */
  followHolds(endSoon: (plan: KeyedFault) => void): RequestHolds | undefined;
}

/** Nodes have no such part. */
export const NO_FAULT_SURFACE: FaultSurface = {
  otherNodes: [],
  outside: undefined,
  isRelayed: true,
  planSlowFault: () => undefined,
  followHolds: () => undefined,
};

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
  surface?: FaultSurface;
}

export interface FaultInjector extends FaultFilter {
  /** Starts the schedule, or continues it with an episode. */
  start(episode?: Episode): void;
  /** Ends an episode. Its faults with a duration run their course, and `then` is called once all are over. */
  stop(then: () => void): void;
  /** Ends all faults and prevents new ones. */
  heal(): void;
  /** Adds a fault that is controlled by scenario steps. Its number must be new, and it may begin only once. */
  addFault(plan: PlannedFault): void;
  /** Begins or ends a fault that is controlled by scenario steps. */
  step(what: 'begin' | 'end', number: number, aliases?: NodeAliases): void;
  /** Calls `then` once no fault is beginning or ending. See `FaultSurface.planSlowFault`. */
  whenSteady(then: () => void): void;
  /** Returns whether any fault is active, or by default still beginning or ending, not counting those that only generate other faults. */
  isAnyActive(options?: { orChanging: boolean }): boolean;
  /** Returns the latest end of the active entries of `faults` that have yet to hit a message, or 0 if there is none. */
  lastPlannedEnd(): number;
  /** Ends and begins the faults that a local event triggers, and retries those that wait for a role holder. */
  onReport(node: string, kind: string): void;
  triggers: TriggerSources;
}

const WHOLE_SCHEDULE: Episode = { from: 0, to: Infinity };

/** Begins and ends a scenario's faults as their triggers fire, and applies the active ones to messages. */
export function createFaultInjector(
  planned: readonly PlannedFault[],
  seed: number,
  ports: FaultInjectorPorts,
): FaultInjector {
  const { surface = NO_FAULT_SURFACE } = ports;
  let faultCount = 0;
  const withKey = (plan: PlannedFault, key = String(plan.stream ?? plan.number)): KeyedFault => ({
    ...plan,
    key,
    order: faultCount++,
  });
  const plans = planned.map((plan) => withKey(plan));
  /** The faults that a step may name. */
  const byNumber = new Map(plans.map((plan) => [plan.number, plan]));
  /** The active faults, with their options as bound when they began. */
  const active = new Map<KeyedFault, unknown>();
  let activeInOrder: readonly KeyedFault[] = [];
  const startCounts = new Map<KeyedFault, number>();
  /** Only the starts that found a target, which are those that a history shows. */
  const activationCounts = new Map<KeyedFault, number>();
  /** Faults that are due but wait for a node to hold their role. */
  const awaitingRole = new Set<KeyedFault>();
  const nodes = new Set(ports.targets.nodes);
  const { appliesTo, decide, randomFor } = createFaultDecider(seed, ports.targets, ports.services);
  const triggers = createFaultTriggers(plans, {
    now: ports.now,
    schedule: ports.schedule,
    appliesTo,
    isActive: (plan) => active.has(plan),
    begin: (plan, participants) => begin(plan, true, participants),
    crashesSender: ({ fault, options }, { from: sender, to: receiver }) =>
      fault === 'crash' &&
      (options as { nodes: string[] }).nodes.some((name) => resolveNode(name, { sender, receiver }) === sender),
    missed: (plan, why) => recorder.missed(plan, why),
  });
  const { armed, postponed } = triggers;
  const recorder = createFaultRecorder(ports.record);
  // A duration counts from when the fault is in effect, and the fault explains timeouts until the system has recovered.
  const slowFaults = createSlowFaults({ begun: scheduleEnd, ended: recorder.end });
  const endSoon = (plan: KeyedFault) => ports.schedule(ports.now(), () => end(plan));
  const holds = surface.followHolds(endSoon);
  let generatedCount = 0;
  let isHealed = false;
  /** Set by `stop`. */
  let onAllOver: (() => void) | undefined;

  function resolveNode(name: string, participants: TriggerParticipants): string | undefined {
    if (nodes.has(name)) return name;
    const participant = name === 'sender' || name === 'receiver' ? participants[name] : undefined;
    return ports.roles.holder(name) ?? (nodes.has(participant!) ? participant : undefined);
  }

  function begin(plan: KeyedFault, immediately: boolean, participants: TriggerParticipants = {}): void {
    if (isHealed || active.has(plan) || slowFaults.has(plan)) return;
    const fault = FAULTS[plan.fault]!;
    const count = (startCounts.get(plan) ?? 0) + 1;
    startCounts.set(plan, count);
    triggers.disarm(plan);
    const context: FaultStartContext = {
      resolveNode: (name) => resolveNode(name, participants),
      candidatesOf: ports.roles.candidatesOf,
      random: (purpose) => randomFor(plan, purpose, 'begin')(count),
    };
    const options = fault.bind === undefined ? plan.options : fault.bind(plan.options, context);
    if (options === undefined) {
      if ('when' in plan.trigger) recorder.missed(plan);
      else awaitingRole.add(plan);
      return;
    }
    awaitingRole.delete(plan);
    active.set(plan, options);
    activeInOrder = withFault(activeInOrder, plan);
    recorder.begin(plan, options);
    const beginSlowly = surface.planSlowFault(fault, options);
    if (beginSlowly !== undefined) slowFaults.begin(plan, beginSlowly);
    const earlier = activationCounts.get(plan) ?? 0;
    activationCounts.set(plan, earlier + 1);
    const stream = streamOfActivation(plan.stream ?? plan.number, earlier);
    for (const action of actionsOf(plan, options, 'begin')) {
      // The process takes a moment to exit, and the next step must not find it still holding a role.
      if (action.do === 'kill' && 'step' in plan.trigger) ports.roles.nodeStopped(action.node);
      ports.apply('losesPower' in action ? { ...action, stream } : action, immediately, plan.lasts === undefined);
    }
    if (beginSlowly === undefined) scheduleEnd(plan);
    if (fault.generator !== undefined) scheduleGenerated(plan, fault.generator, count, 1);
  }

  function scheduleEnd(plan: KeyedFault): void {
    if (plan.lasts === undefined) return findFaultKind(plan.fault)?.endsByItself && end(plan);
    const count = startCounts.get(plan);
    const { actions, generator } = FAULTS[plan.fault]!;
    const hitsMessages = actions === undefined && generator === undefined && surface.isRelayed;
    if (hitsMessages && plan.entry === undefined && !('step' in plan.trigger)) plan.endsAt = ports.now() + plan.lasts;
    // `until` may have ended the fault, and its trigger may have begun it again.
    ports.schedule(ports.now() + plan.lasts, () => {
      if (startCounts.get(plan) === count) end(plan);
    });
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
      begin(withKey({ number, fault, options, trigger, lasts, entry }, `${parent.key}.${count}.${nth}`), false);
      scheduleGenerated(parent, generator, count, nth + 1, generated);
    });
  }

  function end(plan: KeyedFault): void {
    if (!active.has(plan)) return;
    const options = active.get(plan);
    active.delete(plan);
    activeInOrder = withoutFault(activeInOrder, plan);
    if (plan.entry !== undefined && byNumber.get(plan.number) === plan) byNumber.delete(plan.number);
    if (slowFaults.has(plan)) slowFaults.end(plan);
    else recorder.end(plan, plan.wireHits);
    plan.wireHits = undefined;
    holds?.release(plan);
    for (const action of actionsOf(plan, options, 'end')) ports.apply(action, false, false);
    ports.onFaultEnd();
    reportIfAllOver();
  }

  function reportIfAllOver(): void {
    if (onAllOver === undefined || active.size > 0) return;
    slowFaults.whenSteady(onAllOver);
    onAllOver = undefined;
  }

  function beginStep(plan: KeyedFault, aliases: NodeAliases): void {
    const { options, trigger, only, entry } = plan;
    Object.assign(plan, replaceAliases({ options, trigger, only, entry }, aliases));
    if ('when' in trigger) triggers.arm(plan);
    else begin(plan, false);
  }

  function cancel(plan: KeyedFault): void {
    if (triggers.disarm(plan)) recorder.missed(plan, 'nothing matched its trigger');
    else if (awaitingRole.delete(plan)) recorder.missed(plan);
    else if (postponed.has(plan)) {
      postponed.get(plan)!.cancel();
      postponed.delete(plan);
      recorder.missed(plan, 'it was healed before its delay had passed');
    } else end(plan);
  }

  const filter = createFaultFilter(active, {
    appliesTo,
    decide,
    triggers,
    fired: recorder.fired,
    listActive: () => activeInOrder,
    isHealed: () => isHealed,
    holds,
    endSoon,
  });

  return {
    ...filter,
    start(episode = WHOLE_SCHEDULE) {
      const startTime = ports.now() - episode.from;
      triggers.start(episode);
      for (const plan of plans) {
        const { trigger } = plan;
        if (!('at' in trigger) || trigger.at < episode.from || trigger.at >= episode.to) continue;
        // A fault at time 0 must be active before the first request is sent.
        if (trigger.at === episode.from) begin(plan, false);
        else ports.schedule(startTime + trigger.at, () => begin(plan, false));
      }
    },
    stop(then) {
      triggers.stop();
      for (const plan of [...awaitingRole, ...postponed.keys()]) cancel(plan);
      for (const plan of [...active.keys()]) if (plan.lasts === undefined) end(plan);
      onAllOver = then;
      reportIfAllOver();
    },
    heal() {
      isHealed = true;
      triggers.stop();
      for (const plan of [...awaitingRole, ...armed, ...postponed.keys()]) cancel(plan);
      for (const plan of [...active.keys()]) end(plan);
    },
    addFault: (plan) => void byNumber.set(plan.number, withKey(plan)),
    step(what, number, aliases = new Map()) {
      const plan = byNumber.get(number);
      if (plan === undefined) return;
      if (what === 'begin') beginStep(plan, aliases);
      else cancel(plan);
    },
    whenSteady: slowFaults.whenSteady,
    isAnyActive: ({ orChanging } = { orChanging: true }) =>
      (orChanging && slowFaults.isChanging()) ||
      [...active.keys()].some(({ fault }) => FAULTS[fault]!.generator === undefined),
    lastPlannedEnd: () => Math.max(0, ...[...active.keys()].map(({ endsAt = 0 }) => endsAt)),
    onReport(node, kind) {
      if (isHealed) return;
      for (const plan of [...active.keys()]) if (plan.until && matchesEvent(plan.until, node, kind)) end(plan);
      for (const plan of [...awaitingRole]) begin(plan, true);
      triggers.onReport(node, kind);
    },
    triggers,
  };
}

function actionsOf(plan: KeyedFault, options: unknown, when: 'begin' | 'end'): NodeAction[] {
  return FAULTS[plan.fault]!.actions?.(options)[when] ?? [];
}
