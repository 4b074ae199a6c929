import { integerIn } from '../../../hosts/node-api/random.js';
import { FAULTS } from '../../../system/faults/registry.js';
import { type FailureTimeline, removeInterval, type TimedFault } from './timeline.js';

/** Returns the next number in [0, 1). */
type Random = () => number;

/** A way to choose a part of a failing run at random. The part may be the whole, if there is nothing to remove. */
export type Slicer = (timeline: FailureTimeline, random: Random) => FailureTimeline;

/** The ways to slice a run. The coarse ones come first. */
export const SLICERS: readonly Slicer[] = [
  removeFaultKinds,
  removeClients,
  keepWindow,
  (timeline, random) => thinOperations(keepWindow(timeline, random), random),
  (timeline, random) => removeFaultKinds(thinOperations(keepWindow(timeline, random), random), random),
  thinOperations,
  removeSomeTime,
  (timeline, random) => ({ ...timeline, faults: removeChunk(timeline.faults, random) }),
  (timeline, random) => ({ ...timeline, operations: removeChunk(timeline.operations, random) }),
];

/** Removes all faults of one kind, and often those of further kinds. */
function removeFaultKinds(timeline: FailureTimeline, random: Random): FailureTimeline {
  const kindOf = ({ entry }: TimedFault): string =>
    `${Object.keys(entry).find((key) => Object.hasOwn(FAULTS, key))} ${'when' in entry}`;
  const removed = pickSome(timeline.faults.map(kindOf), random);
  return { ...timeline, faults: timeline.faults.filter((fault) => !removed.has(kindOf(fault))) };
}

/** Removes the operations of one or more clients, except for those that the violation cites. */
function removeClients(timeline: FailureTimeline, random: Random): FailureTimeline {
  const { operations } = timeline;
  const clients = operations.filter(({ isWitness }) => !isWitness).map(({ planned }) => planned.client);
  const removed = pickSome(clients, random);
  return { ...timeline, operations: operations.filter((one) => one.isWitness || !removed.has(one.planned.client)) };
}

/** Keeps the operations that the violation cites, and none or a random share of the others. */
function thinOperations(timeline: FailureTimeline, random: Random): FailureTimeline {
  const share = pick([0, 0, 1 / 8, 1 / 4, 1 / 2], random)!;
  return { ...timeline, operations: timeline.operations.filter(({ isWitness }) => isWitness || random() < share) };
}

/**
 * Keeps only the time around the events that prove the violation, and moves it to just after the warm-up. Such runs are
 * short, so many can be tried. Each gets a new seed, because the old one may always begin with the wrong leader.
 */
function keepWindow(timeline: FailureTimeline, random: Random): FailureTimeline {
  const { witnessTimes, end, endedBy, warmUp, candidate } = timeline;
  const margin = (): number => logUniform(end / 32, end / 2, random);
  const anchor = (random() < 0.7 ? witnessTimes[0] : pick(witnessTimes, random)) ?? random() * end;
  const from = anchor - margin();
  const to = endedBy === 'settling' ? (witnessTimes.at(-1) ?? anchor) + margin() : Infinity;
  const window: FailureTimeline = {
    ...timeline,
    candidate: { ...candidate, seed: sampleSeed(random) },
    operations: timeline.operations.filter(({ planned: { after } }) => after >= from && after <= to),
    faults: timeline.faults.filter((fault) => fault.to >= from && fault.from <= to),
    end: Math.min(end, to),
  };
  return removeInterval(window, warmUp * (0.5 + random()), from);
}

/** Removes an interval of any length. If the violation shows only after the workload, that is often the last part. */
function removeSomeTime(timeline: FailureTimeline, random: Random): FailureTimeline {
  const { end, endedBy } = timeline;
  const length = logUniform(end / 8, end, random);
  const from = (end - length) * (endedBy === 'settling' && random() < 0.5 ? 1 : random());
  return removeInterval(timeline, from, from + length);
}

/** Removes one item, or up to half of them in a row. */
function removeChunk<Item>(items: readonly Item[], random: Random): Item[] {
  const length = Math.floor(logUniform(1, items.length / 2 + 1, random));
  return items.toSpliced(integerIn(random(), 0, items.length - length), length);
}

/** Returns a seed that is short enough to read. */
export function sampleSeed(random: Random): number {
  return integerIn(random(), 1, 999);
}

/** Returns one of the distinct values, or about half of them, or all. */
function pickSome(values: readonly string[], random: Random): Set<string> {
  const distinct = [...new Set(values)];
  const certain = pick(distinct, random);
  const share = pick([0, 0, 0.5, 0.5, 1], random)!;
  return new Set(distinct.filter((value) => value === certain || random() < share));
}

function pick<Item>(items: readonly Item[], random: Random): Item | undefined {
  return items[integerIn(random(), 0, items.length - 1)];
}

function logUniform(low: number, high: number, random: Random): number {
  return low > 0 ? low * (high / low) ** random() : 0;
}
