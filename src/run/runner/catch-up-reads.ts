import type { CatchUpReader } from '../../system-api/system.js';
import type { RoundReader } from './read-in-rounds.js';

/** The pause after a round without progress starts at this many ns, and doubles up to `limits.quiet`. */
const FIRST_PAUSE = 10e6;

/**
 * Reads a state that takes many requests to read, such as a log, until the reader of each node has seen all that it
 * expects. After `maxStandstill` ns without progress it makes one last round.
 */
export function readUntilCaughtUp(
  readers: ReadonlyMap<string, CatchUpReader>,
  { quiet, settle }: { quiet: number; settle: number },
  maxStandstill: number,
): RoundReader {
  let isOver = false;
  let pause = 0;
  return {
    timeout: settle + maxStandstill,
    supersedesEarlierRounds: false,
    *round(standstill) {
      const isLast = standstill >= maxStandstill;
      const plans = [...readers].map(([node, reader]) => ({ node, reader, requests: reader.requests(isLast) }));
      isOver = isLast || plans.every(({ requests }) => requests.length === 0);
      let hasProgress = false;
      for (const { node, reader, requests } of plans) {
        for (const request of requests) {
          const completion = yield { node, ...request };
          if (completion?.kind === 'ok' && reader.advance(completion.result)) hasProgress = true;
          // A node that does not reply would cost one timeout for each of its remaining requests.
          if (completion?.timedOut) break;
        }
      }
      pause = hasProgress ? 0 : Math.min(quiet, Math.max(FIRST_PAUSE, 2 * pause));
      return hasProgress;
    },
    pauseAfterRound: () => (isOver ? undefined : pause),
  };
}
