import type { SeedBatchResult } from '../../search/explore/try-seeds.js';
import { sha256Of } from '../job/digests.js';
import { shortenCause } from './confirm-failures.js';

/** Leaves room for the rest of a refusal, whose length is limited. */
const MAX_CAUSE_LENGTH = 350;

/** Hashes the parts of one seed's result that are equal on all machines. Summaries are not, because they may hold paths. */
export function digestSeedResult({ tally, orders, stop }: SeedBatchResult): string {
  const { runs, pass, unknown, asExpected, rules, unmet, broken, covered } = tally;
  const findings = [Object.keys(rules).sort(), Object.keys(unmet).sort(), Object.keys(broken).length];
  return sha256Of(
    JSON.stringify([runs, pass, unknown, asExpected, findings, covered.operations, orders, stop?.reason]),
  );
}

/** Returns a worker's refusal if its result of the first seed is not the coordinator's. */
export function findFirstSeedDifference(result: SeedBatchResult, digest: string): string | undefined {
  if (digestSeedResult(result) === digest) return undefined;
  const outcome = shortenCause(describeOutcome(result), MAX_CAUSE_LENGTH);
  return `seed ${result.first} runs differently on this worker than on the coordinator (on this worker: ${outcome}). Compare the interpreter, the installed packages and the environment of the two machines.`;
}

function describeOutcome({ tally, stop }: SeedBatchResult): string {
  if (stop !== undefined && stop.reason !== 'failure')
    return stop.reason === 'nondeterministic' ? 'two runs of it differ' : stop.message;
  return tally.firstNonPass?.because ?? 'it passes';
}
