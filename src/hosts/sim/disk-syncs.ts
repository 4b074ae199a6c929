import { type DurationDistribution, sampleDuration } from '../node-api/duration.js';
import type { DiskFaults } from '../node-api/machine-faults.js';
import type { KeyedRandom } from '../node-api/random.js';
import type { Inode } from './disk-tree.js';
import type { EventQueue } from './event-queue.js';

export type SyncCallback = (error?: string) => void;

/** A file, a folder or the whole disk. `syncfs` may fail, but `sync` has no way to report an error, so it never does. */
export type SyncTarget = Inode | 'syncfs' | 'sync';

export const SYNC_ERROR = 'the disk reports an error';

/**
 * Decides when the syncs of a disk end, and whether they fail. A target has at most one sync in progress. The requests that
 * arrive meanwhile share the next one.
 */
export interface DiskSyncs {
  request(target: SyncTarget, done: SyncCallback): void;
  /** See SimulatedDisk.predictSync. */
  predict(skipped: number): { latency: number; fails: boolean };
  /** Abandons the syncs in progress, without calling back. */
  abandon(): void;
}

interface SyncedDisk {
  faults: Readonly<DiskFaults>;
  randomFor(purpose: string): KeyedRandom;
  /** Called when a sync starts. Returns the function that applies its outcome to the disk. */
  beginSync(target: SyncTarget): (hasFailed: boolean) => void;
}

/** Sync latency of a healthy disk. */
const SYNC_LATENCY: DurationDistribution = { uniform: [50_000, 2_000_000] };

export function createDiskSyncs(queue: EventQueue, { faults, randomFor, beginSync }: SyncedDisk): DiskSyncs {
  const latencies = randomFor('sync');
  const failures = randomFor('fail');
  /** For each target that is being synced: the callers that wait for its next sync. */
  const waiting = new Map<SyncTarget, SyncCallback[]>();
  let count = 0;

  function latencyOf(nth: number): number {
    const slow = faults.slow === undefined ? 0 : sampleDuration(faults.slow, () => randomFor('slow')(nth));
    return sampleDuration(SYNC_LATENCY, () => latencies(nth)) + slow;
  }

  const isFailure = (nth: number): boolean => failures(nth) < (faults.fail ?? 0);

  function start(target: SyncTarget, batch: readonly SyncCallback[]): void {
    const finish = beginSync(target);
    const nth = ++count;
    const next: SyncCallback[] = [];
    waiting.set(target, next);
    queue.schedule(queue.now() + latencyOf(nth), () => {
      const isAbandoned = waiting.get(target) !== next;
      if (isAbandoned) return;
      waiting.delete(target);
      const hasFailed = target !== 'sync' && isFailure(nth);
      finish(hasFailed);
      if (next.length > 0) start(target, next);
      for (const done of batch) done(hasFailed ? SYNC_ERROR : undefined);
    });
  }

  return {
    request(target, done) {
      if (waiting.has(target)) waiting.get(target)!.push(done);
      else start(target, [done]);
    },
    predict: (skipped) => ({ latency: latencyOf(count + skipped + 1), fails: isFailure(count + skipped + 1) }),
    abandon: () => waiting.clear(),
  };
}
