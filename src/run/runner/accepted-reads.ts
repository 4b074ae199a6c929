import { isDeepStrictEqual } from 'node:util';
import type { RecordedOperation } from '../../../checkers/base/checker.js';
import type { ReadRound, RoundReader } from './read-in-rounds.js';

export interface Acceptance {
  /** Returns the reads that the harness has completed so far. */
  listReads(): readonly RecordedOperation[];
  accepts(round: readonly RecordedOperation[]): boolean;
  /** The reads are given up after their results have stayed the same for this many ns, or after `timeout` in all. */
  maxStandstill: number;
  timeout: number;
  pause: number;
}

/** Starts a new reader whenever the last one has finished with reads that are not accepted, as by the user's rules. */
export function readUntilAccepted(createReader: () => RoundReader, acceptance: Acceptance): RoundReader {
  const { listReads, accepts, maxStandstill, timeout, pause } = acceptance;
  let reader = createReader();
  let isRestarting = false;
  /** The index of the first read that checkers will see. */
  let first = 0;
  let rejected: unknown;
  const listResults = () =>
    listReads()
      .slice(first)
      .map(({ kind, result }) => [kind, result]);
  const supersedes = () => isRestarting || reader.supersedesEarlierRounds;

  return {
    get timeout() {
      return Math.max(reader.timeout, rejected === undefined ? 0 : timeout);
    },
    get supersedesEarlierRounds() {
      return supersedes();
    },
    round(standstill) {
      if (supersedes()) first = listReads().length;
      if (isRestarting) reader = createReader();
      isRestarting = false;
      // A new reader takes every result for progress.
      return withProgressTest(reader.round(standstill), () => !isDeepStrictEqual(listResults(), rejected));
    },
    pauseAfterRound(standstill) {
      const own = reader.pauseAfterRound(standstill);
      if (own !== undefined || standstill >= maxStandstill || accepts(listReads().slice(first))) return own;
      rejected = listResults();
      isRestarting = true;
      return pause;
    },
  };
}

function* withProgressTest(round: ReadRound, hasChanged: () => boolean): ReadRound {
  return (yield* round) && hasChanged();
}
