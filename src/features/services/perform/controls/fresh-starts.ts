import type { TrialTask } from '../trial/task.js';
import { type Order, RememberedError, type Round } from './round.js';
import { takeSample } from './samples.js';
import { hasKnownIds, listSeries, type Sample, type Series } from './word-series.js';

/**
 * Distinguishes a member's memory from other sources of rising values, by starting all members twice and repeating the requests after each start:
 *
 *   first start      second start
 *   1010 1020 1030   1010 1020 1030   a balance in memory, which must be compared
 *   7013 7018 7024   7341 7345 7352   a reading of the clock or of a database's sequence, which may be hidden
 *
 * A path names a column, such as `wallets.balance`. A series is one word of its values across the runs, like each line above.
 */

const RUNS_PER_START = 3;
/** Each use of this test ends a round. Columns whose names change with each start would cause one after another. */
const LAST_ROUND = 6;

/** Throws RememberedError if one of the columns comes from memory. Afterwards, trials begin from the state of the second start. */
export function* ruleOutMemory(round: Round, order: Order, paths: readonly string[]): TrialTask {
  const { runner } = round;
  if (round.number > LAST_ROUND) throw new RememberedError({ paths: [...paths] });
  runner.ports.run.notify(`Note: the members start twice more, to see whether they remember ${paths.join(', ')}.`);
  const samples: Sample[] = [];
  for (const pause of [0, runner.pace.firstRecheck]) {
    yield* runner.state.startAfresh();
    // The pause makes a member's uptime differ too.
    yield* runner.settle(pause);
    for (let count = 0; count < RUNS_PER_START; count++) samples.push(yield* takeSample(round, order));
  }
  const remembered = paths.filter((path) => isEqualInBothStarts(listSeries(samples, path)));
  if (remembered.length > 0) throw new RememberedError({ paths: remembered });
}

/** A constant column has no series. The IDs from a stub begin again with each start too, but their source is known. */
function isEqualInBothStarts(allSeries: readonly Series[]): boolean {
  function repeats(series: Series): boolean {
    const words = series.map(({ word }) => word);
    return `${words.slice(0, words.length / 2)}` === `${words.slice(words.length / 2)}`;
  }
  return allSeries.length === 0 || allSeries.some((series) => !hasKnownIds(series) && repeats(series));
}
