import type { ClockSkew, DiskFaults } from '../node-api/machine-faults.js';

/** A fault: one file each, one literal registry. Pure: it looks at a message on its way and says what becomes of it. */

/** A message on its way, as a fault sees it. */
export interface MessageInfo {
  from: string;
  to: string;
  /** The body's type; '' where the payload is no message. */
  type: string;
  /** Ordinal of this message among all on its link, from 1: the key of every draw about it. */
  nth: number;
}

/** What becomes of a message. Decisions of several faults add up: drop beats hold, hold beats delay, delays add. */
export interface FaultDecision {
  /** Lost, and never delivered. */
  drop?: boolean;
  /** Kept until the fault ends. */
  hold?: boolean;
  /** Nanoseconds added to its way. */
  delay?: number;
  /** Further copies delivered besides the original. */
  copies?: number;
  /** It may pass messages sent before it on the same link. */
  overtake?: boolean;
}

/** One kind of fault. `Options` is what the scenario says of it, resolved. */
export interface Fault<Options = unknown> {
  name: string;
  says: string;
  /** JSON Schema of the value under the fault's name in a scenario, and of the keys it allows beside it. */
  schema: object;
  siblings?: Record<string, object>;
  /** True: once begun it lasts for a while (partition). False: aimed at a message, it strikes that message alone. */
  lasting: boolean;
  /** The scenario's value, checked against `schema`, with durations in ns; throws FaultError when it makes no sense. */
  resolve(value: unknown, siblings: Record<string, unknown>, targets: FaultTargets): Options;
  /** What the fault makes of a message while it lasts. `draw(purpose)` is in [0, 1), keyed by fault and message. */
  decide(options: Options, message: MessageInfo, random: (purpose: string) => number): FaultDecision | undefined;
  /** Fills in what is known only when it begins: who bears a role, what is drawn. Undefined: nobody bears the role. */
  bind?(options: Options, context: FaultStartContext): Options | undefined;
  /** What it does to nodes when it begins, and when it ends. */
  actions?(options: Options): { begin: NodeAction[]; end: NodeAction[] };
  /** Where it cannot be done, and why, as the rest of a sentence; absent: it can be done everywhere. */
  unsupported?(options: Options): UnsupportedHosts;
  /** One of its kind at random, as a scenario would say it (`{crash: 'n2'}`); absent: `random` cannot draw it. */
  sample?(targets: FaultTargets, random: (purpose: string) => number): Record<string, unknown>;
  /** Brings forth other faults while it lasts. */
  generator?: FaultGenerator<Options>;
  /** What guarantees of the network and of the nodes it breaks. */
  breaks(options: Options): BrokenGuarantees;
}

/** By host: in simulation, on any broker, on a broker that is not the embedded one. */
export type UnsupportedHosts = Partial<Record<'sim' | 'nats' | 'server', string>>;

export interface BrokenGuarantees {
  loss?: boolean;
  duplication?: boolean;
  reordering?: boolean;
  crashes?: boolean;
}

/** The moment at which a fault begins. */
export interface FaultStartContext {
  /** The node itself, or the one that bears the role now. */
  resolveNode(nodeOrRole: string): string | undefined;
  /** In [0, 1), keyed by the fault and by how often it has begun. */
  random(purpose: string): number;
}

export interface FaultGenerator<Options> {
  /** ns until the next one. */
  interval(options: Options, random: (purpose: string) => number): number;
  /** The next one: as a scenario would say it, and resolved. */
  next(options: Options, targets: FaultTargets, random: (purpose: string) => number): GeneratedFault;
}

export interface GeneratedFault {
  entry: Record<string, unknown>;
  fault: string;
  options: unknown;
  lasts: number;
}

/**
 * Something done to a node or to its machine. A killed node loses all but its disk; a paused one loses only time. Clients
 * can be killed and started, too.
 */
export type NodeAction =
  | { do: 'kill' | 'start' | 'pause' | 'resume'; node: string }
  /** Undefined: its clock is right again. */
  | { do: 'clock'; node: string; skew: ClockSkew | undefined }
  | { do: 'disk'; node: string; faults: DiskFaults }
  /** All connections break. */
  | { do: 'cut' };

export interface FaultTargets {
  nodes: readonly string[];
  clients: readonly string[];
  /** Names by which the system's nodes may be called besides: see SystemSpec. */
  roles?: readonly string[];
}

/** A fault that makes no sense in this scenario; the message says what was expected. */
export class FaultError extends Error {
  constructor(
    message: string,
    /** Path of the offending value below the fault's entry. */
    readonly path: readonly (string | number)[] = [],
    /** A name that there is not, and those that there are. */
    readonly unknown?: { name: string; known: readonly string[] },
  ) {
    super(message);
    this.name = 'FaultError';
  }
}

/** A fault as a scenario plans it, with everything resolved. */
export interface PlannedFault {
  /** Its number in the scenario, from 1. */
  number: number;
  fault: string;
  options: unknown;
  trigger: FaultTrigger;
  /** Nanoseconds it lasts; absent: until the workload is over and all faults heal (or, aimed and not lasting, one message). */
  lasts?: number;
  /** Only messages that match; absent: all between nodes. */
  only?: MessagePattern;
  /** What a scenario would have to say to plan it at a time of its own, where its time is not known beforehand. */
  entry?: Record<string, unknown>;
}

/**
 * `at` counts from the start of the workload; `nth` counts the messages or events that match the pattern, from 1. `step`: a
 * step of the scenario begins it, and another may end it.
 */
export type FaultTrigger =
  | { at: number }
  | { when: (MessagePattern | EventPattern) & { nth?: number } }
  | { step: true };

/** A local event that a node reports. */
export interface EventPattern {
  event: string;
  /** Absent: any node. */
  node?: string;
}

/** Fields that are absent match everything. */
export interface MessagePattern {
  message?: string;
  from?: string;
  to?: string;
}
