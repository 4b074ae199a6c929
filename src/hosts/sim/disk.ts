import type { Disk } from '../../node-api/disk.js';
import { type DurationDistribution, sampleDuration } from '../../node-api/duration.js';
import { DEFAULT_TEAR_PROBABILITY, type DiskFaults } from '../../node-api/machine-faults.js';
import { integerIn, keyedRandom } from '../../node-api/random.js';
import { createDiskContents, type UnsyncedWrite } from './disk-contents.js';
import type { EventQueue } from './event-queue.js';

/** A node's simulated disk, which persists across its incarnations. */
export interface SimulatedDisk {
  /**
   * Returns an incarnation's handle on the disk. A write or sync is skipped if `allowCall` returns false. Sync callbacks
   * go through `runCallback`, which runs them only if the incarnation is still alive.
   */
  open(incarnation: number, allowCall: () => boolean, runCallback: (action: () => void) => void): Disk;
  /** The current faults. The caller may modify them. */
  readonly faults: DiskFaults;
  /** Simulates a power failure. Only a random prefix of the unsynced writes survives. */
  crash(): void;
  /** Simulates a process exit. The machine keeps running, so all unsynced writes eventually reach the disk. */
  close(): void;
}

export type DiskEventRecorder = (incarnation: number, kind: string, fields: Record<string, unknown>) => void;

/** Sync latency of a healthy disk. */
const SYNC_LATENCY: DurationDistribution = { uniform: [50_000, 2_000_000] };

export function createSimulatedDisk(
  node: string,
  seed: number,
  queue: EventQueue,
  record: DiskEventRecorder,
): SimulatedDisk {
  const contents = createDiskContents();
  const faults: DiskFaults = {};
  const randomFor = (purpose: string) => keyedRandom(seed, `disk ${purpose}`, node);
  const [syncs, failures, kept, torn, parts, flips] = ['sync', 'fail', 'kept', 'torn', 'part', 'flip'].map(randomFor);
  let incarnation = 0;
  let crashes = 0;
  let syncCount = 0;
  /** Callers that wait for the next sync. */
  let waiting: SyncWaiter[] = [];
  let syncing = false;

  function startSync(): void {
    const batch = waiting;
    const writes = contents.unsynced.length;
    const owner = incarnation;
    const nth = ++syncCount;
    waiting = [];
    syncing = true;
    const slow = faults.slow === undefined ? 0 : sampleDuration(faults.slow, () => randomFor('slow')(nth));
    queue.schedule(queue.now() + sampleDuration(SYNC_LATENCY, () => syncs!(nth)) + slow, () => {
      if (owner !== incarnation) return;
      syncing = false;
      const error = failures!(nth) < (faults.fail ?? 0) ? 'the disk reports an error' : undefined;
      if (error === undefined) {
        contents.markSynced(writes);
        record(incarnation, 'sync', { writes });
      } else record(incarnation, 'failed', { writes, lost: contents.markSyncFailed(writes) });
      if (waiting.length > 0) startSync();
      for (const { runCallback, done } of batch) runCallback(() => done(error));
    });
  }

  /** Chooses how many unsynced writes survive a crash whole, and how many bytes of the next one survive. */
  function survivors(writes: readonly UnsyncedWrite[]): { whole: number; part: number } {
    const tear = torn!(crashes) < (faults.tear ?? DEFAULT_TEAR_PROBABILITY);
    const canTear = (write: UnsyncedWrite | undefined) => write !== undefined && write.appended > 1;
    const whole = integerIn(
      kept!(crashes),
      0,
      tear && canTear(writes[writes.length - 1]) ? writes.length - 1 : writes.length,
    );
    const next = writes[whole];
    return { whole, part: tear && canTear(next) ? integerIn(parts!(crashes), 1, next!.appended - 1) : 0 };
  }

  function detach(): void {
    waiting = [];
    syncing = false;
    incarnation = 0;
  }

  return {
    faults,
    open(number, allowCall, runCallback) {
      incarnation = number;
      return {
        contents: () => contents.copy(),
        append(bytes) {
          if (bytes.length === 0 || !allowCall()) return;
          record(number, 'append', { at: contents.length(), bytes: bytes.length });
          contents.append(bytes);
        },
        truncate(length) {
          if (length >= contents.length() || !allowCall()) return;
          record(number, 'truncate', { at: length, bytes: contents.length() - length });
          contents.truncate(length);
        },
        replace(bytes) {
          if (!allowCall()) return;
          record(number, 'replace', { was: contents.length(), bytes: bytes.length });
          contents.replace(bytes);
        },
        sync(done) {
          if (!allowCall()) return;
          waiting.push({ runCallback, done });
          if (!syncing) startSync();
        },
      };
    },
    crash() {
      crashes++;
      const { unsynced } = contents;
      const { whole, part } = survivors(unsynced);
      const writes = unsynced.length - whole;
      const bytes = contents.rollBack(whole, part);
      if (writes > 0) record(incarnation, 'lost', { writes, bytes });
      if (part > 0) record(incarnation, 'torn', { at: contents.length() - part, bytes: part });
      for (let nth = 0; nth < (faults.flip ?? 0) && contents.length() > 0; nth++) {
        const bit = integerIn(flips!(crashes * 64 + nth), 0, contents.length() * 8 - 1);
        contents.flip(bit);
        record(incarnation, 'flipped', { at: Math.floor(bit / 8), bit: bit % 8 });
      }
      detach();
    },
    close() {
      contents.markSynced(contents.unsynced.length);
      detach();
    },
  };
}

interface SyncWaiter {
  runCallback(action: () => void): void;
  done(error?: string): void;
}
