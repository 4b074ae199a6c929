import type {
  FaultDecision,
  FaultGenerator,
  FaultTargets,
  MessageInfo,
  MessagePattern,
  NodeAction,
  PlannedFault,
} from '../faults/fault.js';
import { FAULTS } from '../faults/registry.js';
import type { EventLine } from '../history/event.js';
import type { Timer } from '../node-api/program.js';
import { type KeyedRandom, keyedRandom } from '../node-api/random.js';
import type { RoleTracker } from './roles.js';

export interface FaultInjectorPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  record(event: EventLine): void;
  targets: FaultTargets;
  roles: RoleTracker;
  /** A fault has ended: what it held may go on. */
  onFaultEnd(): void;
  /** `exactly`: at this very point of what a node is doing, not somewhere about now. `forGood`: until all faults heal. */
  apply(action: NodeAction, immediately: boolean, permanent: boolean): void;
}

/** A decision and the fault it comes from. */
export type AttributedDecision = FaultDecision & { why: string };

export interface FaultInjector {
  /** Begins the scenario's faults: their times count from now. */
  start(): void;
  /** Ends all faults for good. */
  heal(): void;
  /** Begins or ends a fault that waits for a step of the scenario. */
  step(what: 'begin' | 'end', number: number): void;
  /** Whether a fault is in force now; one that only brings forth others is none. */
  isAnyActive(): boolean;
  /** What the faults make of a message that is being sent; may begin those that waited for it. */
  onSend(message: MessageInfo): AttributedDecision[];
  /** What the faults that last make of a message that is about to arrive. */
  onArrival(message: MessageInfo): AttributedDecision[];
  /** A node has reported something: may begin faults that waited for it. */
  onReport(node: string, kind: string): void;
}

/** A fault of the scenario, or one that another has brought forth. */
interface KeyedFault extends PlannedFault {
  /** Keys its draws. */
  key: string;
}

/** The scenario's faults over time: which are in force now, and what they do to a message. */
export function createFaultInjector(
  planned: readonly PlannedFault[],
  seed: number,
  ports: FaultInjectorPorts,
): FaultInjector {
  const plans: KeyedFault[] = planned.map((plan) => ({ ...plan, key: String(plan.number) }));
  /** With their options as they were cast. */
  const active = new Map<KeyedFault, unknown>();
  const matchCounts = new Map<KeyedFault, number>();
  const startCounts = new Map<KeyedFault, number>();
  /** Those whose time has come, and that wait until somebody bears the role. */
  const awaitingRole = new Set<KeyedFault>();
  const randoms = new Map<string, KeyedRandom>();
  const nodes = new Set(ports.targets.nodes);
  const clients = new Set(ports.targets.clients);
  let generatedCount = 0;
  let isHealed = false;

  function begin(plan: KeyedFault, immediately: boolean): void {
    if (isHealed || active.has(plan)) return;
    const fault = FAULTS[plan.fault]!;
    const count = (startCounts.get(plan) ?? 0) + 1;
    startCounts.set(plan, count);
    const resolveNode = (name: string) => (nodes.has(name) ? name : ports.roles.holder(name));
    const random = (purpose: string) => randomFor(plan, purpose, 'begin')(count);
    const options = fault.bind === undefined ? plan.options : fault.bind(plan.options, { resolveNode, random });
    if (options === undefined) {
      if ('when' in plan.trigger) recordMissed(plan);
      else awaitingRole.add(plan);
      return;
    }
    awaitingRole.delete(plan);
    active.set(plan, options);
    ports.record({ v: 'fault', k: 'begin', fault: plan.number, body: describe(plan, options) });
    for (const action of actionsOf(plan, options).begin) ports.apply(action, immediately, plan.lasts === undefined);
    if (plan.lasts !== undefined) ports.schedule(ports.now() + plan.lasts, () => end(plan));
    if (fault.generator !== undefined) scheduleGenerated(plan, fault.generator, count, 1);
  }

  function recordMissed(plan: KeyedFault): void {
    const why = 'nobody bears the role';
    ports.record({ v: 'fault', k: 'missed', fault: plan.number, why, body: describe(plan, plan.options) });
  }

  /** Waits for the nth fault that the plan brings forth since it began for the `count`th time. */
  function scheduleGenerated(parent: KeyedFault, generator: FaultGenerator<unknown>, count: number, nth: number): void {
    const random = (purpose: string) => randomFor(parent, purpose, `${count}`)(nth);
    ports.schedule(ports.now() + Math.max(1, generator.interval(parent.options, random)), () => {
      if (isHealed || !active.has(parent) || startCounts.get(parent) !== count) return;
      const { fault, options, lasts, entry } = generator.next(parent.options, ports.targets, random);
      const number = planned.length + ++generatedCount;
      const trigger = { at: ports.now() };
      const plan: KeyedFault = { number, fault, options, trigger, lasts, key: `${parent.key}.${count}.${nth}`, entry };
      plans.push(plan);
      begin(plan, false);
      scheduleGenerated(parent, generator, count, nth + 1);
    });
  }

  function end(plan: KeyedFault): void {
    if (!active.has(plan)) return;
    const options = active.get(plan);
    active.delete(plan);
    if (plan.entry !== undefined) plans.splice(plans.indexOf(plan), 1);
    ports.record({ v: 'fault', k: 'end', fault: plan.number });
    for (const action of actionsOf(plan, options).end) ports.apply(action, false, false);
    ports.onFaultEnd();
  }

  function randomFor(plan: KeyedFault, purpose: string, who: string): KeyedRandom {
    const key = `${plan.key} ${purpose} ${who}`;
    let cached = randoms.get(key);
    if (cached === undefined) randoms.set(key, (cached = keyedRandom(seed, `fault ${plan.key} ${purpose}`, who)));
    return cached;
  }

  function decide(plan: KeyedFault, options: unknown, message: MessageInfo): AttributedDecision[] {
    const link = `${message.from}->${message.to}`;
    const random = (purpose: string) => randomFor(plan, purpose, link)(message.nth);
    const decision = FAULTS[plan.fault]!.decide(options, message, random);
    return decision === undefined ? [] : [{ ...decision, why: plan.fault }];
  }

  /** A partition says itself whom it concerns; all others leave clients alone unless they name them, or a message of theirs. */
  function appliesTo(plan: KeyedFault, pattern: MessagePattern | undefined, message: MessageInfo): boolean {
    if (!matchesPattern(pattern, message)) return false;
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

  /** Whether this message is the one, or one of those, that an aimed fault waits for. */
  function isTriggeredBy(plan: KeyedFault, message: MessageInfo): boolean {
    if (isHealed || !('when' in plan.trigger) || 'event' in plan.trigger.when) return false;
    return appliesTo(plan, plan.trigger.when, message) && countMatch(plan, plan.trigger.when);
  }

  function countMatch(plan: KeyedFault, { nth }: { nth?: number }): boolean {
    const count = (matchCounts.get(plan) ?? 0) + 1;
    matchCounts.set(plan, count);
    return nth === undefined || nth === count;
  }

  return {
    start() {
      const startTime = ports.now();
      for (const plan of plans) {
        const { trigger } = plan;
        if (!('at' in trigger)) continue;
        // What begins at once must begin before the first request leaves.
        if (trigger.at === 0) begin(plan, false);
        else ports.schedule(startTime + trigger.at, () => begin(plan, false));
      }
    },
    heal() {
      isHealed = true;
      for (const plan of awaitingRole) recordMissed(plan);
      for (const plan of [...active.keys()]) end(plan);
    },
    step(what, number) {
      const plan = plans.find((one) => one.number === number);
      if (plan === undefined) return;
      if (what === 'begin') begin(plan, false);
      else if (awaitingRole.delete(plan)) recordMissed(plan);
      else end(plan);
    },
    isAnyActive: () => [...active.keys()].some(({ fault }) => FAULTS[fault]!.generator === undefined),
    onSend(message) {
      return plans.flatMap((plan) => {
        if (isTriggeredBy(plan, message)) {
          if (!isLasting(plan) && plan.lasts === undefined) return fireOnce(plan, message);
          begin(plan, true);
        }
        if (!active.has(plan) || !appliesTo(plan, plan.only, message)) return [];
        return decide(plan, active.get(plan), message);
      });
    },
    onArrival(message) {
      const blocking = [...active].filter(([plan]) => isLasting(plan) && matchesPattern(plan.only, message));
      return blocking.flatMap(([plan, options]) => decide(plan, options, message));
    },
    onReport(node, kind) {
      if (isHealed) return;
      for (const plan of [...awaitingRole]) begin(plan, true);
      for (const plan of plans) {
        if (!('when' in plan.trigger) || !('event' in plan.trigger.when)) continue;
        const { when } = plan.trigger;
        if (when.event !== kind || (when.node !== undefined && when.node !== node)) continue;
        if (countMatch(plan, when)) begin(plan, true);
      }
    },
  };
}

function actionsOf(plan: KeyedFault, options: unknown): { begin: NodeAction[]; end: NodeAction[] } {
  return FAULTS[plan.fault]!.actions?.(options) ?? { begin: [], end: [] };
}

function isLasting(plan: KeyedFault): boolean {
  return FAULTS[plan.fault]!.lasting;
}

function matchesPattern(pattern: MessagePattern | undefined, message: MessageInfo): boolean {
  if (pattern?.message !== undefined && pattern.message !== message.type) return false;
  if (pattern?.from !== undefined && pattern.from !== message.from) return false;
  return pattern?.to === undefined || pattern.to === message.to;
}

function describe({ fault, entry }: KeyedFault, options: unknown, message?: MessageInfo): string {
  const at = message === undefined ? {} : { message: message.type, from: message.from, to: message.to };
  return JSON.stringify({ name: fault, ...at, options, entry });
}
