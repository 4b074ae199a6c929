import { addBehaviours, createBehaviourSample } from './behaviours.js';
import { type Exploration, type ExploreOptions, toSeedBatch } from './exploration.js';
import { addToOrderSample, countSampledOrders, type OrderSample } from './order-sample.js';
import type { SeedRange } from './seed-range.js';
import { createSeedTally, limitFindings, listNewFailingSeeds, mergeTally } from './tally.js';
import { countBatchSeeds, type SearchStop, type SeedBatchResult } from './try-seeds.js';

/**
 * Collects the results of an exploration, however its seeds are run. Results may arrive in any order. They are counted
 * in the order of their seeds and only up to the first early stop, so the exploration equals that of a single process.
 * Ranges must be equal or disjoint. A range counts once, with the first result or reason that arrives for it.
 */
export interface ExplorationCollector {
  /** Adds a result and reports the progress. */
  add(result: SeedBatchResult): void;
  /** Records that seeds did not run. */
  skip(range: SeedRange, reason: string): void;
  /** Records that a time limit made these seeds unnecessary. */
  omit(range: SeedRange): void;
  /** Returns false once no further range should start: after an early stop, an interrupt or the time limit. */
  wantsMore(): boolean;
  /** Returns true once no outstanding result can change the exploration. */
  isComplete(): boolean;
  /** Returns the results up to the first seed that is still outstanding. */
  current(): Exploration;
  /** Returns everything that has arrived. Adding these results to a new collector restores the state. */
  snapshot(): SeedBatchResult[];
  /** Ends the exploration. Seeds without a result or a reason are listed as not run. */
  finish(): Exploration;
}

export const INTERRUPTED_REASON = 'the exploration was interrupted';

type RangeEntry = SeedRange & { result?: SeedBatchResult };

export function createExplorationCollector(options: ExploreOptions): ExplorationCollector {
  const { firstSeed, seeds, durationMs, signal, onProgress } = options;
  const startedAt = performance.now();
  const end = firstSeed + seeds;
  const tally = createSeedTally();
  const orderSample: OrderSample = { hashes: new Set(), level: 0 };
  const behaviours = createBehaviourSample();
  const ran: SeedRange[] = [];
  const notRun: Exploration['notRun'] = [];
  let recordings: Exploration['recordings'];
  /** Entries that wait for lower seeds, by their first seed. */
  const waiting = new Map<number, RangeEntry>();
  let nextSeed = firstSeed;
  let received = 0;
  let isStopping = false;
  let stop: SearchStop | undefined;

  const isInterrupted = (): boolean => signal?.aborted === true;
  const isTimeUp = (): boolean => performance.now() - startedAt >= (durationMs ?? Infinity);

  function accept(entry: RangeEntry): void {
    if (stop !== undefined || entry.first < nextSeed || waiting.has(entry.first)) return;
    if (entry.count === 0 && entry.result?.stop === undefined) return;
    received += entry.result?.tally.runs ?? 0;
    isStopping ||= entry.result?.stop !== undefined;
    waiting.set(entry.first, entry);
    while (stop === undefined && waiting.has(nextSeed)) apply(waiting.get(nextSeed)!);
  }

  function apply({ first, count, result }: RangeEntry): void {
    waiting.delete(first);
    nextSeed = first + count;
    if (result === undefined) return;
    let from = first;
    for (const gap of result.notRun ?? []) {
      appendRange(ran, { first: from, count: gap.first - from });
      appendRange(notRun, { ...gap });
      from = gap.first + gap.count;
    }
    appendRange(ran, { first: from, count: nextSeed - from });
    mergeTally(tally, result.tally);
    limitFindings(tally);
    if (result.recordings !== undefined) {
      const listed = listNewFailingSeeds(tally);
      recordings = new Map([...(recordings ?? []), ...result.recordings].filter(([seed]) => listed.includes(seed)));
    }
    addToOrderSample(orderSample, result.orders, result.orderLevel);
    if (result.behaviours !== undefined) addBehaviours(behaviours, result.behaviours);
    stop = result.stop;
  }

  function skip({ first, count }: SeedRange, reason: string): void {
    const result = { first, tally: createSeedTally(), orders: [], notRun: [{ first, count, reason }] };
    accept({ first, count, result });
  }

  function skipUpTo(seed: number): void {
    const reason = isInterrupted() ? INTERRUPTED_REASON : 'the exploration ended early';
    skip({ first: nextSeed, count: seed - nextSeed }, reason);
  }

  const current = (): Exploration => ({
    firstSeed,
    seeds: durationMs === undefined ? seeds : tally.runs,
    tally,
    orders: countSampledOrders(orderSample),
    orderSample,
    behaviours,
    seconds: (performance.now() - startedAt) / 1000,
    interrupted: isInterrupted(),
    received,
    ran,
    notRun,
    ...(durationMs !== undefined && { durationMs }),
    ...(stop && { stop }),
    ...(recordings && { recordings }),
  });

  return {
    current,
    add(result) {
      accept({ first: result.first, count: countBatchSeeds(result), result });
      onProgress?.(current());
    },
    skip,
    omit: ({ first, count }) => accept({ first, count }),
    wantsMore: () => !isStopping && !isInterrupted() && !isTimeUp(),
    isComplete: () => stop !== undefined || nextSeed >= end,
    snapshot: () => [toSeedBatch(current()), ...[...waiting.values()].flatMap(({ result }) => result ?? [])],
    finish() {
      for (const first of [...waiting.keys()].sort((a, b) => a - b)) if (first > nextSeed) skipUpTo(first);
      // With a time limit, the number of seeds is only an upper bound.
      const isRestOptional = durationMs !== undefined && (isTimeUp() || isInterrupted());
      if (!isRestOptional && nextSeed < end) skipUpTo(end);
      return current();
    },
  };
}

/** Appends a range, or extends the last one if the new one continues it. */
function appendRange<Range extends SeedRange & { reason?: string }>(ranges: Range[], range: Range): void {
  if (range.count === 0) return;
  const last = ranges.at(-1);
  if (last !== undefined && last.first + last.count === range.first && last.reason === range.reason)
    last.count += range.count;
  else ranges.push(range);
}
