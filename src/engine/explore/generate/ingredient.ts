import type { Conditions } from '../../../history/header.js';
import type { Draws } from './draws.js';
import type { SystemProfile } from './profile.js';

/** An entry of a scenario's `faults`. */
export type FaultEntry = Readonly<Record<string, unknown>>;

/** The faults under which a correct node must keep all its guarantees. */
export interface Tolerances extends Conditions {
  diskFaults: boolean;
  clientCrashes: boolean;
  /** The types of request that clients may repeat. */
  retries: readonly string[];
  skew: boolean;
}

/** What an ingredient knows about the scenario. Times are in ms from the start of the workload. */
export interface FaultContext {
  draw: Draws;
  /** See `SystemProfile.scaleMs`. */
  scale: number;
  /** About how long a message takes to arrive and be handled. */
  hop: number;
  /** Faults begin between these times. */
  start: number;
  end: number;
  /** The number of outages in the scenario. The more there are, the rarer each must be. */
  crowding: number;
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
  applies?(context: Omit<FaultContext, 'draw' | 'crowding'>): boolean;
  create(context: FaultContext): FaultEntry[];
}

/** Picks a name from a profile's counts. Frequent names are picked less often, because every run exercises them anyway. */
export function pickRare(draw: Draws, counts: Readonly<Record<string, number>>): string {
  return draw.sample(Object.keys(counts), 1, (name) => 1 / Math.sqrt(counts[name]!))[0]!;
}

export function isNonEmpty(counts: object): boolean {
  return Object.keys(counts).length > 0;
}
