import type { PartitionResult, PartitionSearch, SearchProgress } from './partition.js';

/** The second search is dropped from a race when it holds this much, so that the other search can go on. */
const MAX_RACING_BYTES = 128 * 2 ** 20;

/** Gives both searches the same number of steps. Returns the first verdict, or else the result of the first search. */
export function* raceSearches<Result>(
  first: PartitionSearch<Result>,
  second: PartitionSearch,
): PartitionSearch<Result | PartitionResult> {
  let lead = 0;
  const held = { first: 0, second: 0 };
  const combined = (progress: SearchProgress) => ({ ...progress, bytes: held.first + held.second });
  while (held.second < MAX_RACING_BYTES) {
    if (lead <= 0) {
      const { done, value } = first.next();
      if (done) return value;
      lead += value.steps + 1;
      held.first = value.bytes;
      yield combined(value);
    } else {
      const { done, value } = second.next();
      if (done && value.is !== 'undecided') return value;
      if (done) break;
      lead -= value.steps + 1;
      held.second = value.bytes;
      yield combined(value);
    }
  }
  second.return({ is: 'undecided', reason: 'budget', why: 'dropped from the race' });
  return yield* first;
}
