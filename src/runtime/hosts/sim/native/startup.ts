import { createHash } from 'node:crypto';
import { integerIn, keyedRandom } from '../../../node-api/random.js';
import type { IncarnationContext } from '../incarnation.js';
import { EPOCH_SECONDS, type Frame } from '../lockstep/frames.js';

/**
 * Makes the start-up of a member the same in many runs, and keeps the snapshots that save repeating it. See "Start-ups" in
 * links/native/README.md.
 */

/** The start-up of one incarnation. */
export interface Startup {
  /** Further settings of the link. */
  records: string[];
  /** Answers `ask snapshot` and `ask keep`. */
  answer(question: Frame): Uint8Array;
}

/** This many consecutive seeds have the same start-ups. */
const SEEDS_PER_BLOCK = 64;
const UPTIME_MS = { min: 1_000_000, max: 86_400_000, perIncarnation: 3_600_000 };
const MAX_KEPT_BYTES = 512 * 2 ** 20;
const [RECORD, START_NORMALLY] = [Buffer.alloc(0), Buffer.from('-')];

let usesSnapshots = false;
let hasUsedSnapshots = false;
/** The snapshots of one block of seeds, by the digest of their settings. */
const kept = { block: 0, bytes: 0, images: new Map<string, Uint8Array>() };

/**
 * Lets the members that `work` starts use snapshots. Their start-ups then see an earlier time of day, so a failure counts
 * only once a run without snapshots has shown it. `isExact` is true if no member was affected.
 */
export function withSnapshots<Result>(work: () => Result): { result: Result; isExact: boolean } {
  [usesSnapshots, hasUsedSnapshots] = [true, false];
  try {
    return { result: work(), isExact: !hasUsedSnapshots };
  } finally {
    usesSnapshots = false;
  }
}

/** Must be called between searches, because the programs may have changed. */
export function discardSnapshots(): void {
  kept.images.clear();
  kept.bytes = 0;
}

/** `settings` are all others that the program can see. Without `allowsSnapshot`, it starts normally. */
export function planStartup(
  { seed, node, incarnation }: Pick<IncarnationContext, 'seed' | 'node' | 'incarnation'>,
  settings: readonly string[],
  allowsSnapshot: boolean,
): Startup {
  const block = Math.floor(seed / SEEDS_PER_BLOCK);
  const draw = keyedRandom(block, 'start-up', node);
  // No two incarnations of a run share random bytes, and the monotonic clock never goes back.
  const uptime = integerIn(draw(0), UPTIME_MS.min, UPTIME_MS.max) + incarnation * UPTIME_MS.perIncarnation;
  const records = [
    `startup-seed=${integerIn(draw(incarnation), 0, 2 ** 32 - 1)}`,
    `uptime=${uptime}000000`,
    `epoch=${EPOCH_SECONDS}000000000`,
    ...(usesSnapshots && allowsSnapshot ? ['snapshots=1'] : []),
  ];
  const keyOf = () =>
    createHash('sha256')
      .update([...settings, ...records].join('\0'))
      .digest('hex');
  return {
    records,
    answer({ words, payload }) {
      if (kept.block !== block) discardSnapshots();
      kept.block = block;
      const image = words[1] === 'snapshot' ? (kept.images.get(keyOf()) ?? RECORD) : payload;
      hasUsedSnapshots ||= image.length > START_NORMALLY.length;
      if (words[1] === 'snapshot') return image;
      if (image.length === 0) kept.images.set(keyOf(), START_NORMALLY);
      else if ((kept.bytes += image.length) <= MAX_KEPT_BYTES) kept.images.set(keyOf(), Buffer.from(image));
      return Buffer.alloc(0);
    },
  };
}
