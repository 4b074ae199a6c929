import type { Diagnosis } from '../../base/findings.js';
import type { UncheckedCode, UnknownReason } from '../../base/verdict.js';
import type { SequentialModel, TimedOp } from './model.js';

/**
 * Operations that can be checked independently of all others, such as those on one key. Linearizability is local
 * (Herlihy and Wing 1990), so a history is linearizable exactly when each partition is.
 */
export interface SearchPartition<State = unknown, Op = unknown> {
  /** Names the object or the accounts in messages, such as "the register :x". */
  subject: string;
  /** The plain model, on which the witness is replayed. */
  model: Pick<SequentialModel<State, Op>, 'initialStates' | 'step'>;
  tasks: readonly TimedOp<Op>[];
  /** Formats an operation as a predicate, such as "reads 3". Without it, a violation has no details. */
  format?(task: TimedOp<Op>): string;
  /** Without it, the details of a violation have no linearizable prefix. */
  formatState?(state: State): string;
  /** Starts the search. It is called again if the search had to give up its memory to another partition. */
  search(): PartitionSearch;
}

/**
 * A search yields after every few milliseconds of work, so that partitions can take turns. It needs no budget of its
 * own: the caller stops resuming it when time or memory runs out.
 */
export type PartitionSearch<Result = PartitionResult> = Generator<SearchProgress, Result, void>;

export interface SearchProgress {
  /** The work done since the last yield. A step takes roughly half a microsecond. */
  steps: number;
  /** The largest number of completed operations that the search has put in a valid order so far. */
  linearized: number;
  /** An estimate of the memory that the search holds now. */
  bytes: number;
}

export type PartitionResult =
  /**
   * `order` is the witness: indexes into `tasks`, with every completed operation and the indeterminate ones that took
   * effect. Only a proof that constructs no order may omit it, and then there is no certificate.
   */
  | { is: 'linearizable'; order?: readonly number[] }
  /** `explain` is called only for violations that are listed, so it may do expensive work. */
  | { is: 'violation'; explain(): Diagnosis }
  | { is: 'undecided'; reason: UnknownReason; why: string; code?: UncheckedCode };

/** Returns undefined if the search needs more steps. Adds the steps that it takes to `total`. */
export function runSearchWithin<Result>(
  search: PartitionSearch<Result>,
  steps: number,
  total = { steps: 0 },
): Result | undefined {
  for (let spent = 0; spent <= steps;) {
    const next = search.next();
    if (next.done) return next.value;
    spent += next.value.steps;
    total.steps += next.value.steps;
  }
  return undefined;
}
