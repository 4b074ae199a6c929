import { describeEarlyStop } from '../../src/app/run/early-stop-text.js';
import { createSeedTally, mergeTally, type SeedTally } from '../../src/features/search/explore/tally.js';
import type { SeedBatchResult } from '../../src/features/search/explore/try-seeds.js';

/** A batch that stopped early must not look like a pass, so the stop counts as a broken run. */
export function tallyOfBatch({ tally, stop }: SeedBatchResult): SeedTally {
  if (stop === undefined || stop.reason === 'hang' || stop.reason === 'failure') return tally;
  const because = stop.reason === 'nondeterministic' ? describeEarlyStop(stop) : stop.message;
  const broken = { [because]: { runs: 1, seeds: [stop.seed], summary: because } };
  mergeTally(tally, { ...createSeedTally(), runs: 1, broken, firstNonPass: { seed: stop.seed, because } });
  return tally;
}
