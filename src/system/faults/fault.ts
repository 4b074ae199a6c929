import type { TrafficExchange } from '../../history/exchange.js';
import type { FaultKind, FaultKindOn } from '../../history/fault-kinds.js';
import type { SystemTraits } from '../../history/traits.js';
import type { ClockSkew, DiskCall, DiskFaults } from '../../hosts/node-api/machine-faults.js';
import { UserError } from '../../support/user-error.js';

/**
 * The interface that every fault implements. Each fault has an entry in registry.ts and a row in FAULT_KINDS. Faults are
 * pure: they return decisions and actions, and the relay applies them.
 */

/** The properties of an in-flight message that a fault can see. */
export interface MessageInfo {
  from: string;
  to: string;
  /** The body's type, or '' if the payload is not a message. */
  type: string;
  /** The message's position on its channel, from 1. It keys every random choice about the message. */
  nth: number;
  /** Set for a packet between members that opens a connection or carries data. */
  packet?: PacketKind | undefined;
  /** For data: how long the sender had sent none to this receiver, in ns. */
  silence?: number | undefined;
  /** Set for a request that was decoded from a connection of a simulated member. */
  exchange?: Pick<TrafficExchange, 'to' | 'connection' | 'transaction'>;
  /** Set with `exchange`. Returns whether the value of a `message:` names the request, which depends on its protocol. */
  isNamedBy?(text: string): boolean;
  /** Set if a broker delivers it, so that it has been seen before as a publication. */
  isForwarded?: boolean | undefined;
  /** Lets such a request or its reply go on, after a fault has held it. */
  release?: (() => void) | undefined;
}

export const PACKET_KINDS = ['connect', 'data'] as const;
export type PacketKind = (typeof PACKET_KINDS)[number];

/**
 * What a fault does to one message. When faults overlap, drop overrides hold, hold overrides delay, and delays add up.
 */
export interface FaultDecision {
  /** The message is never delivered. */
  drop?: boolean;
  /** The message is held until the fault ends. */
  hold?: boolean;
  /** Added latency, in ns. */
  delay?: number;
  /** The number of extra copies to deliver. */
  copies?: number;
  /** How much later than the original the copies arrive, in ns. Later messages overtake them. */
  copyDelay?: number;
  /** The message is exempt from its channel's FIFO order. */
  overtake?: boolean;
}

/** One kind of fault. `Options` is its parsed configuration, which is also recorded in the history. */
export interface Fault<Options = unknown> {
  name: FaultKind;
  /** A one-line description of the fault and its options, for `touchstone list` and the reference manual. */
  says: string;
  /** JSON Schema of the value under the fault's name in a scenario. */
  schema: object;
  /** JSON Schemas of the options that may appear next to the fault's name, by key. */
  siblings?: Record<string, object>;
  /**
   * True if the fault stays active once triggered, as a partition does. If false, a fault that is triggered by a message
   * and has no duration affects only that message.
   */
  lasting: boolean;
  /** The key that selects the decoded requests that the fault acts on. `resolve` gets its `message` as a sibling. */
  selectsRequests?: 'only' | 'when';
  /** Parses a value that has passed `schema`, converting durations to ns. Throws FaultError if it is invalid. */
  resolve(value: unknown, siblings: Record<string, unknown>, targets: FaultTargets): Options;
  /** Decides what happens to a message while the fault is active. `random` is in [0, 1), keyed by fault and message. */
  decide(options: Options, message: MessageInfo, random: (purpose: string) => number): FaultDecision | undefined;
  /** Resolves roles and random choices when the fault begins. Returns undefined if no node holds a named role. */
  bind?(options: Options, context: FaultStartContext): Options | undefined;
  /** Returns the actions to apply to nodes when the fault begins and when it ends. */
  actions?(options: Options): { begin: NodeAction[]; end: NodeAction[] };
  /** What the history says of a fault whose hits were counted, if it had none. By default it affected no packet, data or process. */
  whyMissed?: string;
  /** Returns whether the fault cuts a channel. It is asked for the members of a cluster, whose traffic bypasses the relay. */
  cuts?(options: Options, from: string, to: string): boolean;
  /** Returns the hosts that cannot inject the fault, beyond those that its row in FAULT_KINDS rules out. */
  unsupported?(options: Options): UnsupportedHosts;
  /** Returns further such hosts, if `random` or `nemesis` has generated the fault. */
  unsupportedIfGenerated?(options: Options): UnsupportedHosts;
  /** Returns a random instance as a scenario entry, such as `{crash: 'n2'}`. `random` and `nemesis` require this. */
  sample?(targets: FaultTargets, random: (purpose: string) => number): Record<string, unknown>;
  /** Set if the fault generates other faults while it is active. */
  generator?: FaultGenerator<Options>;
  /** Set if the fault may act on a system outside the run, whose names the scenario's section `outside` defines. */
  actsOutside?: true;
}

/**
 * Why a host cannot inject a fault, as a lowercase clause. `sim` is the simulator, `nats` is any broker, and `server`
 * is any broker other than the embedded one.
 */
export type UnsupportedHosts = Partial<Record<'sim' | 'nats' | 'server', string>>;

/** What a fault can look up at the moment it begins. */
export interface FaultStartContext {
  /** Returns the node itself or, for a role, the node that currently holds it. */
  resolveNode(nodeOrRole: string): string | undefined;
  /** Returns the nodes that can hold a role: those of its cluster, or else all. */
  candidatesOf(nodeOrRole: string): readonly string[];
  /** Returns a number in [0, 1), keyed by the fault and by the number of times it has begun. */
  random(purpose: string): number;
}

export interface FaultGenerator<Options> {
  /** Returns the time from the start of the `previous` generated fault, if there is one, until the next, in ns. */
  interval(options: Options, random: (purpose: string) => number, previous?: GeneratedFault): number;
  /** Generates the next fault. */
  next(options: Options, targets: FaultTargets, random: (purpose: string) => number): GeneratedFault;
}

export interface GeneratedFault {
  /** The fault as a scenario entry. */
  entry: Record<string, unknown>;
  fault: string;
  options: unknown;
  /** Duration in ns. */
  lasts: number;
}

/**
 * An action on a node or its machine. A killed node keeps only its disk, and a paused node keeps all its state. `kill`
 * and `start` also apply to clients.
 */
export type NodeAction =
  /** `losesPower` decides whether the disk loses unsynced writes, whatever the system tolerates. `stream` selects which a member loses. */
  | { do: 'kill' | 'start' | 'pause' | 'resume'; node: string; losesPower?: boolean; stream?: number }
  | ({ do: 'machine' } & MachineChange)
  /** An undefined `skew` restores the correct time. */
  | { do: 'clock'; node: string; skew: ClockSkew | undefined }
  | { do: 'disk'; node: string; faults: DiskFaults }
  /** Closes every node's connection to the broker. */
  | { do: 'cut' };

/** The beginning or the end of a fault on the simulated machine of one server. */
export interface MachineChange {
  node: string;
  kind: FaultKindOn<'machine'>;
  phase: 'begin' | 'end';
  options: Record<string, unknown>;
}

/** The names that a fault may refer to. */
export interface FaultTargets {
  /** In a cluster, these include the members that serve no clients. */
  nodes: readonly string[];
  clients: readonly string[];
  /** The system's roles, such as `leader`, and the other targets that are resolved when a fault begins. */
  roles?: readonly string[];
  /** Names that earlier steps have given to nodes. They are replaced by those nodes before the fault begins. */
  aliases?: readonly string[];
  /** The members of each entry of `members.groups`. */
  groups?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The names under `outside.faults` and `outside.proxies`. */
  outside?: { faults: readonly string[]; proxies: readonly string[] } | undefined;
  /** The default is the traits of a system with nodes. */
  traits?: Pick<SystemTraits, 'faultHosts' | 'mayDeclareShards' | 'repliesOnConnections'> | undefined;
  /** Why the system, or one group, cannot have a kind of fault that it would have to declare. */
  undeclared?: Partial<Record<FaultKind | `failover ${string}`, string | undefined>> | undefined;
  /** Whether a partition drops messages by default, as Maelstrom's do. */
  partitionsDrop?: boolean | undefined;
}

/** A fault entry is invalid for this scenario. The message states what was expected. */
export class FaultError extends UserError {
  constructor(
    message: string,
    /** Path of the offending value, relative to the fault's entry. */
    readonly path: readonly (string | number)[] = [],
    /** The unknown name and the valid ones, for a "did you mean" suggestion. */
    readonly unknown?: { name: string; known: readonly string[] },
  ) {
    super(message);
    this.name = 'FaultError';
  }
}

/** A fault entry of a scenario, parsed and validated. */
export interface PlannedFault {
  /** Position among the scenario's faults, from 1. */
  number: number;
  /** Selects the fault's random choices. The default is `number`. */
  stream?: number;
  fault: string;
  options: unknown;
  trigger: FaultTrigger;
  /**
   * Duration in ns. If omitted, the fault is active until the workload ends, or affects one message (see `lasting`).
   */
  lasts?: number;
  /** Ends the fault before `lasts` has passed, at the next local event or message that matches. */
  until?: TriggerPattern;
  /** Restricts the fault to matching messages. The default is all messages between nodes. */
  only?: MessagePattern;
  /** The scenario entry that reproduces the fault at a fixed time. Set if its start time is not known in advance. */
  entry?: Record<string, unknown>;
}

/** A part of the schedule, in ns. It has the faults whose `at` or `since` lies within it, excluding `to`. */
export interface Episode {
  from: number;
  to: number;
}

/**
 * When a fault begins. `at` is in ns from the start of the workload. `when` fires on something that a node does.
 * `step` means that a scenario step begins the fault, at once or at the next match of `when`, and another may end it.
 */
export type FaultTrigger = { at: number } | { when: FaultCondition } | { step: true; when?: FaultCondition };

/**
 * The value of `when`. The fault begins `after` ns later, and by default at once. Matches in the first `since` ns of the
 * workload do not count.
 */
export type FaultCondition = (TrafficPattern | EventPattern | DiskPattern | PrintsPattern | StallPattern) & {
  nth?: number;
  after?: number;
  since?: number;
};

/** Matches a message, or a packet between members. */
export interface TrafficPattern extends MessagePattern {
  /** Matches a message when it is delivered, instead of when it is sent. */
  arrived?: true;
  /** Matches a decoded request when its reply begins. */
  replied?: true;
  /** Counts only the matches after this decoded request. */
  following?: MessagePattern & { nth?: number };
  packet?: PacketKind;
  /** The least `MessageInfo.silence`. */
  silence?: number;
}

/** Matches a line that a simulated program prints, by a regular expression. */
export interface PrintsPattern {
  prints: string;
  node?: string;
}

/** Matches the start of a thread's stall. */
export interface StallPattern {
  stall: true;
  node?: string;
}

export function isTrafficPattern(when: object): when is TrafficPattern {
  return !('event' in when || 'disk' in when || 'prints' in when || 'stall' in when);
}

/** Matches messages or local events. With `nth`, only that match counts. The first is 1. */
export type TriggerPattern = (MessagePattern | EventPattern) & { nth?: number };

/** What a step can wait for: that one of some nodes holds a role, or that a message is sent or an event reported. */
export type WaitCondition = { role: string; among: readonly string[] } | { pattern: TriggerPattern };

/** Matches a local event by its kind. */
export interface EventPattern {
  event: string;
  /** The default is any node. */
  node?: string;
}

/** Matches a call to a simulated disk. */
export interface DiskPattern {
  disk: DiskCall;
  /** Matches the calls before the workload begins, instead of those after. */
  startup?: boolean;
  /** Matches only the calls that a node makes while it handles a message of this type. */
  handling?: string;
  /** The default is any node. */
  node?: string;
}

/** Matches a message by its type, sender and receiver. An omitted field matches anything. */
export interface MessagePattern {
  message?: string;
  from?: string;
  to?: string;
  /** Set if `message` names decoded requests. It has the machines that `from` and `to` stand for. */
  wire?: { from?: readonly string[]; to?: readonly string[] };
}

export function isWirePattern(pattern: object | undefined): boolean {
  return pattern !== undefined && 'wire' in pattern;
}

export function listFaultPatterns({ trigger, only, until }: PlannedFault): (object | undefined)[] {
  return ['when' in trigger ? trigger.when : undefined, only, until];
}

export function aimsAtWire(fault: PlannedFault): boolean {
  return listFaultPatterns(fault).some(isWirePattern);
}

function matchesDecoded({ message, wire }: MessagePattern, { from, to, isNamedBy, isForwarded }: MessageInfo): boolean {
  if (wire === undefined || wire.from?.includes(from) === false || wire.to?.includes(to) === false) return false;
  // A subject alone counts each message once, when it is published.
  if (isForwarded && (wire.from ?? wire.to) === undefined && !message!.includes(' ')) return false;
  return isNamedBy!(message!);
}

export function matchesMessage(pattern: MessagePattern | undefined, message: MessageInfo): boolean {
  if (message.exchange !== undefined) return pattern !== undefined && matchesDecoded(pattern, message);
  if (pattern?.message !== undefined && pattern.message !== message.type) return false;
  if (pattern?.from !== undefined && pattern.from !== message.from) return false;
  return pattern?.to === undefined || pattern.to === message.to;
}

export function matchesEvent(pattern: FaultCondition, node: string, kind: string): boolean {
  return 'event' in pattern && pattern.event === kind && (pattern.node ?? node) === node;
}

/** Separates the random choices of a repeated fault from those of the other faults. */
const STREAMS_PER_ACTIVATION = 1000;

/** Returns the stream that decides what a power loss destroys, after `earlier` activations of the same fault. */
export function streamOfActivation(stream: number, earlier: number): number {
  return stream + earlier * STREAMS_PER_ACTIVATION;
}
