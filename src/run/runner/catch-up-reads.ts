import type { CatchUpReader } from '../../system/system.js';
import type { ReadRound, RoundReader } from './read-in-rounds.js';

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
  const state = { isOver: false, pause: 0 };
  return {
    timeout: settle + maxStandstill,
    supersedesEarlierRounds: false,
    round: (standstill) => readRound(readers, state, standstill >= maxStandstill, quiet),
    pauseAfterRound: () => (state.isOver ? undefined : state.pause),
  };
}

function* readRound(
  readers: ReadonlyMap<string, CatchUpReader>,
  state: { isOver: boolean; pause: number },
  isLast: boolean,
  maxPause: number,
): ReadRound {
  const plans = [...readers].map(([node, reader]) => ({ node, reader, requests: reader.requests(isLast) }));
  state.isOver = isLast || plans.every(({ requests }) => requests.length === 0);
  let hasProgress = false;
  for (const { node, reader, requests } of plans) {
    for (const request of requests) {
      const completion = yield { node, ...request };
      if (completion?.kind === 'ok' && reader.advance(completion.result)) hasProgress = true;
      // A node that does not reply would cost one timeout for each of its remaining requests.
      if (completion?.timedOut) break;
    }
  }
  state.pause = hasProgress ? 0 : Math.min(maxPause, Math.max(FIRST_PAUSE, 2 * state.pause));
  return hasProgress;
}
