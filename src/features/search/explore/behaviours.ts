import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import type { History } from '../../../history/history.js';
import { readTrafficRoutes } from '../../../history/traffic-events.js';
import { addToOrderSample, countSampledOrders, type OrderSample } from './order-sample.js';
import type { SeedRange } from './seed-range.js';

/**
 * Returns a hash for each distinct behaviour in a run. A behaviour is what a node received (a type of message, or its
 * start), with the set of message types and event kinds that it produced before it received the next one. It leaves out
 * node names, values and repetitions, so that a node has only so many.
 */
export function hashBehaviours(history: History): number[] {
  const { kind, process, processes, ref, type } = history;
  const deliver = history.kindOf('relay', 'deliver');
  const send = history.kindOf('relay', 'send');
  // A history numbers the names in the order of their first use, which differs between runs.
  const received = history.types.map((name) => hashText(`receive ${name}`));
  const sent = history.types.map((name) => hashText(`send ${name}`));
  const reported = history.kinds.map(({ v, k }) => (v === 'node' ? hashText(`report ${k}`) : undefined));
  const steps = processes.map(({ role, life }) =>
    role === 'node' ? [hashText(life === 1 ? 'start' : 'restart')] : undefined,
  );
  const hashes = new Set(hashTrafficPatterns(history));
  const endStep = (parts: readonly number[]) => hashes.add(parts.reduce((sum, part) => (sum + part) >>> 0, 0));
  for (let row = 0; row < history.length; row++) {
    const parts = steps[process[row]!];
    if (parts === undefined) continue;
    if (kind[row] === deliver) {
      endStep(parts);
      steps[process[row]!] = [received[type[ref[row]!]!] ?? 0];
      continue;
    }
    const output = kind[row] === send ? sent[type[row]!] : reported[kind[row]!];
    if (output !== undefined && !parts.includes(output)) parts.push(output);
  }
  for (const parts of steps) if (parts !== undefined) endStep(parts);
  return [...hashes];
}

/** Servers have no message types. Their behaviour is to how many peers they sent data, connections and resets in a period. */
function hashTrafficPatterns(history: History): number[] {
  return [...rowsOfKind(history, 'run', 'traffic')].flatMap((row) =>
    Array.from(Map.groupBy(readTrafficRoutes(history, row), ({ from }) => from).values(), (routes) => {
      const counts = (['bytes', 'connects', 'resets'] as const).map(
        (key) => routes.filter((route) => route[key]).length,
      );
      return hashText(`traffic ${counts}`);
    }),
  );
}

/** FNV-1a, with a final mix so that the sums of similar names differ. */
function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

/** Behaviours as plain JSON: each hash with the lowest seed that showed it. `level` is that of an `OrderSample`. */
export interface SeenBehaviours {
  firstSeeds: [hash: number, seed: number][];
  level: number;
}

/** Behaviours in bounded memory. The content does not depend on how the seeds were ordered or split. */
export interface BehaviourSample extends OrderSample {
  firstSeeds: Map<number, number>;
}

const MAX_SAMPLED_BEHAVIOURS = 20_000;

export function createBehaviourSample(): BehaviourSample {
  return { hashes: new Set(), level: 0, firstSeeds: new Map() };
}

export function addBehaviours(sample: BehaviourSample, seen: SeenBehaviours, capacity = MAX_SAMPLED_BEHAVIOURS): void {
  const { hashes, firstSeeds, level } = sample;
  const added = seen.firstSeeds.map(([hash]) => hash);
  addToOrderSample(sample, added, seen.level, capacity);
  if (sample.level > level) for (const hash of firstSeeds.keys()) if (!hashes.has(hash)) firstSeeds.delete(hash);
  for (const [hash, seed] of seen.firstSeeds)
    if (hashes.has(hash)) firstSeeds.set(hash, Math.min(seed, firstSeeds.get(hash) ?? seed));
}

export function listBehaviours({ firstSeeds, level }: BehaviourSample): SeenBehaviours {
  return { firstSeeds: [...firstSeeds], level };
}

/** How many behaviours a search has seen, and whether it still finds new ones. */
export interface BehaviourGrowth {
  distinct: number;
  /** The size of the last quarter of the seeds that ran, and the behaviours that only those showed. */
  recentSeeds: number;
  recentlyNew: number;
  /** True if those are at least 1% of all. A few rare ones keep turning up for much longer. */
  growing: boolean;
  /** True if the counts come from a sample. */
  estimated: boolean;
}

export function measureBehaviourGrowth(sample: BehaviourSample, ran: readonly SeedRange[]): BehaviourGrowth {
  const recentSeeds = Math.ceil(ran.reduce((sum, { count }) => sum + count, 0) / 4);
  let firstRecent = Infinity;
  let left = recentSeeds;
  for (const { first, count } of ran.toReversed()) {
    if (left <= 0) break;
    firstRecent = first + Math.max(0, count - left);
    left -= count;
  }
  let recentlyNew = 0;
  for (const seed of sample.firstSeeds.values()) if (seed >= firstRecent) recentlyNew += 2 ** sample.level;
  const distinct = countSampledOrders(sample);
  const growing = recentlyNew > 0 && 100 * recentlyNew >= distinct;
  return { distinct, recentSeeds, recentlyNew, growing, estimated: sample.level > 0 };
}
