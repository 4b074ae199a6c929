import type { DataDigest } from '../../../src/support/data/data-digest.js';
import type { Diagnosis } from '../../base/findings.js';
import type { UncheckedRule } from '../../base/verdict.js';

/**
 * The sequential specification of an object. Its functions must be pure and must not modify a state. Two states are
 * equal if they hold the same data, and two operations if their JSON is equal.
 */
export interface SequentialModel<State, Op> {
  initialStates: readonly State[];
  /** Returns the possible next states. An empty list means that the operation cannot have this result in this state. */
  step(state: State, op: Op): readonly State[];
  /** Returns `digestData(state)`. A model that has just computed it saves the search from doing so again. */
  digest?(state: State): DataDigest;
  /** Whether the operation only observes. It may narrow down an unknown initial state, but changes nothing else. */
  isRead?(op: Op): boolean;
  /**
   * Whether the indeterminate operation `pending` may have to be linearized before `op` in this state, either to make
   * `op` possible or because the two do not commute. An operation that is not linearized now can still be linearized
   * later. Without this function, every indeterminate operation is tried everywhere.
   */
  precedes?(state: State, pending: Op, op: Op, isPossible: boolean): boolean;
}

/** An operation with its invocation and completion times. */
export interface TimedOp<Op> {
  /** Its index among the operations of the history. */
  operation: number;
  op: Op;
  /** Event indexes. An indeterminate operation has no `end`: it may take effect at any later time, or never. */
  invoke: number;
  end?: number;
}

/** A set of operations that can be checked independently of all others. */
export interface ObjectPartition<State, Op> {
  /** Names the object or the accounts in messages. */
  subject: string;
  model: SequentialModel<State, Op>;
  tasks: TimedOp<Op>[];
  explain(stuck: LinearizationFailure<State, Op>): Diagnosis;
  /** Returns why the failure may be the model's fault, if there is a reason. The partition then stays undecided. */
  findDoubt?(failure: LinearizationFailure<State, Op>): SearchDoubt | undefined;
  /** Without it, the details of a violation have no linearizable prefix. */
  formatState?(state: State): string;
  /** Formats an operation as a predicate, such as "reads 3". */
  format(task: TimedOp<Op>): string;
  /** Returns operations that produce the states that `explain` names, unless one in `listed` does. */
  findSources?(failure: LinearizationFailure<State, Op>, listed: readonly TimedOp<Op>[]): TimedOp<Op>[];
}

/** Why a search that found no order does not accuse the system. */
export type SearchDoubt = Pick<UncheckedRule, 'reason' | 'why' | 'code'>;

/** The first operation that cannot be linearized, and the possible states of the object when it completed. */
export interface LinearizationFailure<State, Op> {
  task: TimedOp<Op>;
  states: State[];
  /** Every state that the search reached up to that point. */
  seen: readonly State[];
  /** True if the search dropped configurations, in which case the failure is not conclusive. */
  wasPruned: boolean;
}
