import { createSimulatedDisk, type DiskOptions } from '../../../src/hosts/sim/disk.js';
import type { FileSystem } from '../../../src/hosts/sim/disk-mount.js';
import { createEventQueue } from '../../../src/hosts/sim/event-queue.js';

/** A simulated disk with its own event queue, for tests that call the file system directly. */
export function createTestDisk(seed: number, options: DiskOptions = {}) {
  const queue = createEventQueue();
  const events: Record<string, unknown>[] = [];
  const disk = createSimulatedDisk(
    'n1',
    seed,
    queue,
    (_, kind, fields) => events.push({ kind, ...fields }),
    undefined,
    options,
  );
  let incarnation = 0;

  /** Starts an incarnation that crashes instead of making more than `calls` calls. */
  function mount(calls = Number.POSITIVE_INFINITY): FileSystem & { isAlive(): boolean } {
    const number = ++incarnation;
    const isAlive = () => number === incarnation;
    let callsLeft = calls;
    const allowCall = () => {
      if (isAlive() && callsLeft-- === 0) crash();
      return isAlive();
    };
    return { ...disk.mount(number, allowCall, (action) => isAlive() && action()), isAlive };
  }

  function crash(): void {
    incarnation++;
    disk.end('anything');
  }

  /** Syncs a handle and waits. Returns false if the sync failed or the incarnation has ended. */
  function syncNow(files: FileSystem, handle: number): boolean {
    let succeeded = false;
    files.sync(handle, (error) => {
      succeeded = error === undefined;
    });
    while (queue.step());
    return succeeded;
  }

  /** Returns the text of each file by path, the target of each symbolic link, and null for each folder. */
  function read(): Record<string, string | null> {
    return Object.fromEntries(
      disk
        .listing()
        .map(({ path, inode: { contents, target = null } }) => [
          path,
          contents ? Buffer.from(contents.copy()).toString('latin1') : target,
        ]),
    );
  }

  return { disk, queue, events, mount, crash, syncNow, read };
}
