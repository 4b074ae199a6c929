import { keyedRandom } from '../../../hosts/node-api/random.js';
import type { LinkStalls } from '../../../hosts/node-api/stalls.js';

/**
 * Chooses stalls for CPython, where a stalled thread usually holds the global interpreter lock (GIL), so that no other can
 * overtake it. A handover is a pair of ordinary stalls. The first, as the thread releases one of the program's locks, lasts
 * until a waiting thread has demanded the GIL. The second keeps the thread from taking the GIL back.
 */

/** `release` frees a lock of the program. `mutex` takes one of the mutexes that implement the GIL. */
export type GilRole = 'release' | 'mutex';

export interface GilHandovers {
  /** Returns the length in ns of the stall at a site, or 0. */
  pass(role: GilRole, now: number): number;
  /** Returns whether a handover has had only its first stall. Otherwise no mutex stalls before a release does. */
  isUnderWay(): boolean;
}

/** A thread demands the GIL after waiting for 5 ms. */
const RELEASE_STALL = 6e6;
const RETAKE_STALL = 2e6;
/** `drop_gil` locks one mutex to free the GIL, and then a second to wait until another thread has it. */
const RETAKE_CALL = 2;
/** The other incarnations stall like any program. */
const SHARE_OF_INCARNATIONS = 2 / 3;
const SHARE_OF_RELEASES = 0.15;
/** Few handovers fall between two critical sections, so a short run needs many. After these, they take a third of the time. */
const BURST_HANDOVERS = 30;
const HANDOVER_INTERVAL = 3 * (RELEASE_STALL + RETAKE_STALL);

export function findGilRole(path: string, callee: string | undefined): GilRole | undefined {
  if (!/\/(lib)?python3[^/]*$/.test(path)) return undefined;
  if (callee === 'sem_post') return 'release';
  return callee === 'pthread_mutex_lock' ? 'mutex' : undefined;
}

/** Returns undefined if the incarnation has no random handovers. */
export function createGilHandovers(seed: number, { longest, listed, long }: LinkStalls): GilHandovers | undefined {
  const random = keyedRandom(seed, 'GIL handovers', '');
  if ((listed ?? long) !== undefined || longest < RELEASE_STALL || random(0) >= SHARE_OF_INCARNATIONS) return undefined;
  let releases = 0;
  let handovers = 0;
  let resumesAt = 0;
  let callsToRetake = 0;
  function pass(role: GilRole, now: number): number {
    if (now < resumesAt) return 0;
    if (role === 'mutex') return --callsToRetake === 0 ? RETAKE_STALL : 0;
    const pause = handovers < BURST_HANDOVERS ? RETAKE_STALL : HANDOVER_INTERVAL - RELEASE_STALL;
    if (random(++releases) >= SHARE_OF_RELEASES || now < resumesAt + pause) return 0;
    handovers++;
    resumesAt = now + RELEASE_STALL;
    callsToRetake = RETAKE_CALL;
    return RELEASE_STALL;
  }
  return { pass, isUnderWay: () => callsToRetake > 0 };
}
