import { BudgetExhaustedError } from '../../base/search-budget.js';
import type { PartitionResult, PartitionSearch, SearchPartition, SearchProgress } from './partition.js';
import { findWitnessError } from './witness.js';

/** The bounds on all searches together. Work is counted in steps, so that a history always gets the same verdict. */
export interface SearchLimits {
  steps: number;
  bytes: number;
  /** Returns true once the user's time limit has passed. */
  isTimeUp?: (() => boolean) | undefined;
}

/** About a minute of work, and a quarter of the heap that Node.js allows on a small machine. */
export const DEFAULT_SEARCH_LIMITS: SearchLimits = { steps: 1e8, bytes: 512 * 2 ** 20 };

/** Most partitions finish within their first turn. Each later round is twice as long. */
const FIRST_TURN_STEPS = 50_000;

/** The work that may go into finding more violations once the verdict is certain. */
const STEPS_AFTER_VIOLATION = 500_000;

/** `skipped`: the search was stopped because another partition has a violation. */
export type PartitionOutcome = PartitionResult | { is: 'skipped' };

interface Contender {
  partition: SearchPartition;
  search?: PartitionSearch | undefined;
  linearized: number;
  bytes: number;
}

/**
 * Searches the partitions in turns of growing length, so that a hard partition cannot hide an easy violation in
 * another. Yields every partition once, with its outcome. A witness has been replayed by then.
 */
export function* searchInTurns(
  partitions: Iterable<SearchPartition>,
  limits: SearchLimits,
): Generator<[SearchPartition, PartitionOutcome]> {
  let stepsLeft = limits.steps;
  let hasViolation = false;
  /** The memory of the searches that are waiting for their next turn. */
  let suspendedBytes = 0;
  let round: Iterable<Contender> = contendersOf(partitions);
  for (let turnSteps = FIRST_TURN_STEPS; ; turnSteps *= 2) {
    const unfinished: Contender[] = [];
    for (const contender of round) {
      suspendedBytes -= contender.bytes;
      const outcome = takeInterruptibleTurn(contender, turnSteps);
      if (outcome === undefined) {
        suspend(contender);
        unfinished.push(contender);
        continue;
      }
      contender.search = undefined;
      if (outcome.is === 'violation') {
        hasViolation = true;
        stepsLeft = Math.min(stepsLeft, STEPS_AFTER_VIOLATION);
      }
      yield [contender.partition, outcome];
    }
    if (unfinished.length === 0) return;
    round = unfinished;
  }

  /** A slow model checks the time limit itself, and throws. The violations that were already found must survive that. */
  function takeInterruptibleTurn(contender: Contender, turnSteps: number): PartitionOutcome | undefined {
    try {
      return takeTurn(contender, turnSteps);
    } catch (error) {
      if (!(error instanceof BudgetExhaustedError)) throw error;
      const why = `the search gave up on ${contender.partition.subject}: ${error.message}`;
      return hasViolation ? { is: 'skipped' } : { is: 'undecided', reason: 'budget', why };
    }
  }

  /** Returns undefined if the search needs another turn. */
  function takeTurn(contender: Contender, turnSteps: number): PartitionOutcome | undefined {
    const { partition } = contender;
    const search = (contender.search ??= partition.search());
    for (let spent = 0; spent < turnSteps;) {
      const next = search.next();
      if (next.done) return replayed(partition, next.value);
      spent += next.value.steps;
      record(contender, next.value);
      if (contender.bytes > limits.bytes)
        return { ...gaveUp(contender, 'the search reached its memory limit'), code: 'memory-limit' };
      if (stepsLeft < 0 || limits.isTimeUp?.() === true)
        return hasViolation ? { is: 'skipped' } : gaveUp(contender, 'the budget ran out');
    }
    return undefined;
  }

  function record(contender: Contender, { steps, linearized, bytes }: SearchProgress): void {
    stepsLeft -= steps;
    contender.linearized = Math.max(contender.linearized, linearized);
    contender.bytes = bytes;
  }

  /** A search that there is no room to keep starts again in its next turn. Turns double, so it still gets further. */
  function suspend(contender: Contender): void {
    if (suspendedBytes + contender.bytes > limits.bytes) {
      contender.search = undefined;
      contender.bytes = 0;
    }
    suspendedBytes += contender.bytes;
  }
}

function* contendersOf(partitions: Iterable<SearchPartition>): Generator<Contender> {
  for (const partition of partitions) yield { partition, linearized: 0, bytes: 0 };
}

/** A witness that the plain model rejects proves nothing, so the partition stays undecided. */
function replayed(partition: SearchPartition, result: PartitionResult): PartitionResult {
  if (result.is !== 'linearizable' || result.order === undefined) return result;
  const error = findWitnessError(partition, result.order);
  if (error === undefined) return result;
  const why = `the order found for ${partition.subject} is not valid on replay: ${error}. This is a bug in the search or the model.`;
  return { is: 'undecided', reason: 'unsupported', why };
}

function gaveUp(
  { partition: { subject, tasks }, linearized }: Contender,
  cause: string,
): PartitionResult & { is: 'undecided' } {
  const total = tasks.filter(({ end }) => end !== undefined).length;
  const why = `the search gave up on ${subject}: it linearized ${linearized} of ${total} operations, and then ${cause}`;
  return { is: 'undecided', reason: 'budget', why };
}
