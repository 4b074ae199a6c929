import type { FaultKind } from '../../../history/fault-kinds.js';
import type { Draws } from './draws.js';
import type { SystemProfile } from './profile.js';

/** An entry of a scenario's `faults`. */
export type FaultEntry = Readonly<Record<string, unknown>>;

/** An entry of a workload's `periods`. */
export type PeriodEntry = Readonly<Record<string, unknown>>;

/** What a generated scenario may do to a system. */
export interface FaultPermissions {
  /** Returns whether a correct system must keep all its guarantees under this kind of fault. */
  allows(kind: FaultKind): boolean;
  /** Returns the members that must not get this kind of fault, although `allows` is true. */
  listSpared(kind: FaultKind): string[];
  /** Returns whether `--with-faults` names this kind. */
  isRequested(kind: FaultKind): boolean;
  /** Whether it takes `power-loss` to lose unsynced writes. For simulated nodes, that is a part of `crash`. */
  crashKeepsWrites: boolean;
  /** Whether a client's crash would interrupt an operation of several requests. */
  canCrashClients: boolean;
  /** The types of request that clients may repeat. */
  retries: readonly string[];
}

/** What an ingredient knows about the scenario. Times are in ms from the start of the workload. */
export interface FaultContext extends FaultPermissions {
  draw: Draws;
  /** The unit of fault durations. See `drawTimeScale`. */
  scale: number;
  /** About how long a message takes to arrive and be handled. */
  hop: number;
  /** Outages begin between `start` and `end`. Other faults apply from `earliest` on, which may be before the nodes work. */
  earliest: number;
  start: number;
  end: number;
  /** Set in all episodes but the first. Triggers count their matches from `start`, and not from the nodes' start. */
  isLaterEpisode?: boolean;
  /** How much rarer than usual each outage must be, for the nodes to get something done. */
  sparseness: number;
  nodes: readonly string[];
  /** Those of `nodes` that serve no clients. */
  backends: readonly string[];
  clients: readonly string[];
  /** If false, `leaders` has all nodes. */
  hasLeader: boolean;
  /** The targets that stand for a leader. A sharded system has one per cluster. */
  leaders: readonly string[];
  /** The signs of a new leader: an event that it reports, or else a message that it may receive last. */
  elections: readonly { event?: string; message?: string }[];
  profile: SystemProfile;
  /** The limit for a heavy load or a backlog, if it has one besides its cost. */
  maxOperations?: number | undefined;
}

/** One way to disturb a system. A storm combines a few of them. */
export interface Ingredient {
  /** It appears in the scenario's title. */
  name: string;
  /** It replaces `name` in the title if no node stands out as a leader. */
  leaderlessName?: string;
  /** How often it is chosen. The default is 1. */
  weight?: number;
  /** It is chosen only if the search allows all of these kinds. Those with `isAssumed` in FAULT_KINDS need no mention. */
  needs?: readonly FaultKind[];
  applies?(context: FaultContext): boolean;
  create(context: FaultContext): FaultEntry[];
  /** For an exclusive outage, returns the load that goes with its faults. It replaces the storm's bursts. */
  drawLoad?(context: FaultContext, faults: readonly FaultEntry[]): PeriodEntry[];
}

/** One thing that happens to a healthy system, with the load that goes with it. */
export interface Incident {
  name: string;
  /** When it is over, in ms from the start of the workload. */
  end: number;
  faults: FaultEntry[];
  periods: PeriodEntry[];
  /** No storm follows it, because a restart would repair its damage before the final reads. */
  isAlone?: boolean;
  /** It may leave a member that serves only reads, such as one that stays with a demoted primary. */
  mayBlockUpdates?: boolean;
  /** How much longer than usual a correct system may take to recover from it. */
  backoffMs?: number;
}

/** Picks a name from a profile's counts. Frequent names are picked less often, because every run exercises them anyway. */
export function pickRare(draw: Draws, counts: Readonly<Record<string, number>>): string {
  return draw.sample(Object.keys(counts), 1, (name) => 1 / Math.sqrt(counts[name]!))[0]!;
}

export function isNonEmpty(counts: object): boolean {
  return Object.keys(counts).length > 0;
}

export function usesDisk({ profile }: Pick<FaultContext, 'profile'>): boolean {
  return isNonEmpty(profile.diskCalls);
}

/** Picks a pattern for one type of request to one service. */
export function pickServiceRequest({ draw, profile }: FaultContext): { message: string; to: string } {
  const [to, ...type] = pickRare(draw, profile.serviceRequests).split(' ');
  return { message: type.join(' '), to: to! };
}
