import { LinkLimitError, NotSimulableError } from '../hosts/sim/not-simulable-error.js';
import type { Divergence } from './divergence.js';
import type { RunResult } from './result.js';

/** A result after which more seeds would only waste time or mislead. */
export type EarlyStop = { seed: number } & (
  | { reason: 'hang'; message: string }
  // `linkLimit` is the reason of a LinkLimitError.
  | { reason: 'not-simulable'; message: string; runsInRealTime?: boolean; linkLimit?: string }
  | { reason: 'nondeterministic'; divergence: Divergence }
);

/** Returns a reason to stop if the run's result shows a hang, or if its error shows that it cannot be simulated. */
export function findEarlyStop(
  seed: number,
  { result, error }: { result?: RunResult; error?: unknown },
): EarlyStop | undefined {
  if (error instanceof NotSimulableError)
    return {
      seed,
      reason: 'not-simulable',
      message: error.message,
      ...(error instanceof LinkLimitError && { linkLimit: error.reason }),
      ...(!error.runsInRealTime && { runsInRealTime: false }),
    };
  return result?.hung ? { seed, reason: 'hang', message: result.broken! } : undefined;
}
