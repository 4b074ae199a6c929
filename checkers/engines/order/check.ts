/**
 * The order engine searches for a linearization of any sequential model (model.ts). That is an order of the operations which
 * respects real time, and in which the model gives every result. The search keeps choosing an operation that may come next, and
 * backtracks when the model rejects it. For a register that starts at 0:
 *
 *     write 1 |-----------|
 *     read 1    |--|             The read of 1 needs the write before it. The read of 0 began after the read of 1 had ended,
 *     read 0          |--|       so it follows both, and the model rejects it. No other order is left: a violation.
 *
 * A history is split into partitions that can be decided alone, such as its keys (partition.ts). A partition brings its own
 * search, which is the general one (search/search.ts) unless another engine has a faster one. The searches take turns
 * (take-turns.ts), so that one hard key does not hide a violation in another. An order that is found is replayed on the plain
 * model (witness.ts), and a failure of the general search is reduced to a few operations (minimize.ts).
 */

import type { LinearizationCertificate } from '../../../src/history/certificate.js';
import type { TimeBudget } from '../../base/checker.js';
import type { FindingsBuilder } from '../../base/findings.js';
import { describeOrder } from './order-details.js';
import type { SearchPartition } from './partition.js';
import { DEFAULT_SEARCH_LIMITS, searchInTurns } from './take-turns.js';

/** For each partition, the invocation events of its operations in the order of its linearization. */
type Witnesses = readonly (readonly number[])[];

/**
 * Searches the partitions, and reports those that have a violation or stay undecided. Returns their witnesses if every
 * partition has one. A time limit replaces the limit on `steps`.
 */
export function checkPartitions(
  partitions: Iterable<SearchPartition>,
  findings: FindingsBuilder,
  timeLimit?: TimeBudget,
  steps = DEFAULT_SEARCH_LIMITS.steps,
): Witnesses | undefined {
  const limits =
    timeLimit === undefined
      ? { ...DEFAULT_SEARCH_LIMITS, steps }
      : { ...DEFAULT_SEARCH_LIMITS, steps: Number.POSITIVE_INFINITY, isTimeUp: timeLimit.isOver };
  const effort = { steps: 0 };
  const skipped: string[] = [];
  let witnesses: number[][] | undefined = [];
  for (const [partition, outcome] of searchInTurns(partitions, limits)) {
    const { subject, tasks } = partition;
    if (outcome.is === 'violation')
      findings.lazyViolation('no-order', outcome.explain, (witness) =>
        describeOrder(findings.history, partition, witness, effort),
      );
    else if (outcome.is === 'undecided') findings.unjudged('no-order', outcome.reason, outcome.why, outcome.code);
    else if (outcome.is === 'skipped') skipped.push(subject);
    if (outcome.is !== 'linearizable' || outcome.order === undefined) witnesses = undefined;
    else witnesses?.push(outcome.order.map((index) => tasks[index].invoke));
  }
  if (skipped.length > 0) {
    const others = skipped.length > 1 ? ` and ${skipped.length - 1} more` : '';
    findings.warn(`the search stopped at a violation, before it had decided ${skipped[0]}${others}`);
  }
  return witnesses;
}

/**
 * Merges the witnesses into one order, so that a verifier need not trust the partitioning. Each operation takes effect
 * at the latest invocation up to it in its own witness. That instant lies within its call, so real time is respected.
 */
export function certifyLinearization(
  model: LinearizationCertificate['model'],
  witnesses: Witnesses | undefined,
): LinearizationCertificate | undefined {
  if (witnesses === undefined) return undefined;
  if (witnesses.length === 1) return { kind: 'linearization', model, order: witnesses[0] };
  const events: number[] = [];
  const instants: number[] = [];
  for (const witness of witnesses) {
    let instant = 0;
    for (const event of witness) {
      instant = Math.max(instant, event);
      events.push(event);
      instants.push(instant);
    }
  }
  const positions = events.map((_, position) => position).sort((a, b) => instants[a] - instants[b]);
  return { kind: 'linearization', model, order: positions.map((position) => events[position]) };
}
