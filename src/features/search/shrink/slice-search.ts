import { keyedRandom, randomSequence } from '../../../hosts/node-api/random.js';
import { addIfAbsent } from '../../../support/collections.js';
import { countParts, type ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';
import { SLICERS, type Slicer, sampleSeed } from './slices.js';
import { type FailureTimeline, readFailureTimeline, timelineToCandidate } from './timeline.js';

/** The search ends after this many slices in a row that do not fail, for each part that could still be removed. */
const ATTEMPTS_PER_PART = 12;
/** A slice that removes nothing but time counts as smaller if it is at most this share of the length. */
const MAX_LENGTH_SHARE = 0.8;

/**
 * Shrinks a candidate by running random slices of it, and continuing with the first that fails.
 *
 * Delta debugging would conclude from a passing run that the removed part is needed. Under many faults that is mostly
 * wrong: without one request, every later message gets another delay, and another node wins the next election. A slice
 * that has everything the bug needs fails only with some probability, so no single run rules a slice out.
 */
export async function searchSlices(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  const random = createForkableRandom(randomSequence(keyedRandom(candidate.seed, 'slices', String(tester.spent()))));
  const tried = new Set<string>();
  let skipsSettling = false;
  /** The slicers take turns across successes. Otherwise one that gains little each time would always go first. */
  const slicers = [...SLICERS];
  const lastCosts = new Map<Slicer, number>();

  async function test(
    slice: ShrinkCandidate,
    upcoming?: Iterable<ShrinkCandidate>,
  ): Promise<FailureTimeline | undefined> {
    if (skipsSettling && !(await tester.failsBeforeSettling(slice, upcoming))) return undefined;
    const run = await tester.fails(slice, skipsSettling ? [] : upcoming);
    if (run === undefined) return undefined;
    const timeline = readFailureTimeline(slice, run);
    // Some rules cite only early events, but are checked only in a complete run.
    skipsSettling = timeline.endedBy !== 'settling' && (skipsSettling || (await tester.failsBeforeSettling(slice)));
    return timeline;
  }

  /** Every slicer gets the same share of the events, so those that yield short runs get more attempts. */
  async function findSmaller(timeline: FailureTimeline): Promise<FailureTimeline | undefined> {
    const whole = timelineToCandidate(timeline);
    const cut = countParts(whole) < countParts(timeline.candidate) ? await test(whole) : undefined;
    if (cut !== undefined) return cut;
    let costs = SLICERS.map(() => 0);
    const attempts = ATTEMPTS_PER_PART * (whole.operations.length + whole.faults.length - 1);
    for (let attempt = 0; attempt < attempts && !tester.isExhausted(); attempt++) {
      const index = costs.indexOf(Math.min(...costs));
      const slicer = slicers[index];
      const slice = drawSlice(slicer, timeline, random, tried);
      const spentBefore = tester.spent();
      const found = slice && (await test(slice, predictSlices(timeline, costs, index)));
      const cost = tester.spent() - spentBefore;
      if (cost > 0) lastCosts.set(slicer, cost);
      // A violation that follows a timeout comes as late as before, however much time the slice leaves out.
      if (found !== undefined && isSmaller(found, timeline)) {
        slicers.push(...slicers.splice(0, index + 1));
        return found;
      }
      costs = chargeSlicer(costs, index, cost);
    }
    return undefined;
  }

  /** Yields the slices that follow that of slicer `current`, if none fails and each costs as much as its slicer's last. */
  function* predictSlices(timeline: FailureTimeline, known: number[], current: number): Generator<ShrinkCandidate> {
    const ahead = random.fork();
    const triedAhead = new Set(tried);
    const estimate = (index: number): number => lastCosts.get(slicers[index]) ?? 1;
    let costs = chargeSlicer(known, current, estimate(current));
    for (let attempt = 0; attempt < 2 * slicers.length; attempt++) {
      const index = costs.indexOf(Math.min(...costs));
      const slice = drawSlice(slicers[index], timeline, ahead, triedAhead);
      if (slice !== undefined) yield slice;
      costs = chargeSlicer(costs, index, slice === undefined ? 0 : estimate(index));
    }
  }

  let best = candidate;
  for (let timeline = await test(candidate); timeline !== undefined; timeline = await findSmaller(timeline))
    best = timeline.candidate;
  return best;
}

/** Adds a slice to `tried` and returns it, unless it is no smaller than the whole. */
function drawSlice(
  slicer: Slicer,
  whole: FailureTimeline,
  random: ForkableRandom,
  tried: Set<string>,
): ShrinkCandidate | undefined {
  const sliced = withSomeOperation(slicer(whole, random.next), whole);
  if (!isSmaller(sliced, whole)) return undefined;
  const slice = timelineToCandidate(sliced);
  // The old seed is the best guess, because it repeats the run up to the first removed part.
  return addIfAbsent(tried, JSON.stringify(slice)) ? slice : { ...slice, seed: sampleSeed(random.next) };
}

/** A slicer that found nothing to run goes to the back of the line. */
function chargeSlicer(costs: readonly number[], index: number, cost: number): number[] {
  return costs.with(index, cost > 0 ? costs[index] + cost : Math.max(...costs) + 1);
}

interface ForkableRandom {
  next(): number;
  /** Returns a copy that yields the same numbers from here on. */
  fork(): ForkableRandom;
}

function createForkableRandom(source: () => number, drawn: number[] = [], start = 0): ForkableRandom {
  let position = start;
  return { next: () => (drawn[position++] ??= source()), fork: () => createForkableRandom(source, drawn, position) };
}

/** A candidate needs an operation, even if the bug needs none. One at the start disturbs the least. */
function withSomeOperation(slice: FailureTimeline, whole: FailureTimeline): FailureTimeline {
  if (slice.operations.length > 0) return slice;
  return { ...slice, operations: [{ planned: { ...whole.operations[0]!.planned, after: 0 }, isWitness: false }] };
}

function isSmaller(slice: FailureTimeline, whole: FailureTimeline): boolean {
  const size = ({ operations, faults }: FailureTimeline): number => operations.length + faults.length;
  return size(slice) < size(whole) || slice.end < whole.end * MAX_LENGTH_SHARE;
}
