import type { Conditions } from '../../../history/header.js';
import type { Draws } from './draws.js';
import type { SystemProfile } from './profile.js';

/** An entry of a scenario's `faults`. */
export type FaultEntry = Readonly<Record<string, unknown>>;

/** The faults under which a correct node must keep all its guarantees. */
export interface Tolerances extends Conditions {
  resets: boolean;
  diskFaults: boolean;
  fullDisks: boolean;
  /** Whether `power-loss` is a fault of its own. For simulated nodes, it is a part of `crash`. */
  powerLoss: boolean;
  clientCrashes: boolean;
  /** The types of request that clients may repeat. */
  retries: readonly string[];
  skew: boolean;
  /** The kinds that are off although no field above says so. The generator removes them from what ingredients create. */
  excluded: readonly string[];
}

/** What an ingredient knows about the scenario. Times are in ms from the start of the workload. */
export interface FaultContext {
  draw: Draws;
  /** The unit of fault durations. See `drawTimeScale`. */
  scale: number;
  /** About how long a message takes to arrive and be handled. */
  hop: number;
  /** Outages begin between `start` and `end`. Other faults apply from `earliest` on, which may be before the nodes work. */
  earliest: number;
  start: number;
  end: number;
  /** How much rarer than usual each outage must be, for the nodes to get something done. */
  sparseness: number;
  nodes: readonly string[];
  clients: readonly string[];
  /** The targets that stand for a leader. A sharded system has one per cluster. */
  leaders: readonly string[];
  /** The signs of a new leader: an event that it reports, or else a message that it may receive last. */
  elections: readonly { event?: string; message?: string }[];
  tolerates: Tolerances;
  profile: SystemProfile;
}

/** One way to disturb a system. A generated scenario combines a few of them. */
export interface Ingredient {
  /** It appears in the scenario's title. */
  name: string;
  /** How often it is chosen. The default is 1. */
  weight?: number;
  applies?(context: FaultContext): boolean;
  create(context: FaultContext): FaultEntry[];
}

/** Picks a name from a profile's counts. Frequent names are picked less often, because every run exercises them anyway. */
export function pickRare(draw: Draws, counts: Readonly<Record<string, number>>): string {
  return draw.sample(Object.keys(counts), 1, (name) => 1 / Math.sqrt(counts[name]!))[0]!;
}

export function isNonEmpty(counts: object): boolean {
  return Object.keys(counts).length > 0;
}

/** Picks a pattern for one type of request to one service. */
export function pickServiceRequest({ draw, profile }: FaultContext): { message: string; to: string } {
  const [to, ...type] = pickRare(draw, profile.serviceRequests).split(' ');
  return { message: type.join(' '), to: to! };
}
