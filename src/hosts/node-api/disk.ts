/**
 * A node's disk: a single file that persists across incarnations. A write is durable only after a later `sync` has
 * succeeded. A crash may keep any subset of the unsynced sectors, with zeros in place of the others.
 */
export interface Disk {
  /** Returns a copy of the contents, including this incarnation's unsynced writes. */
  contents(): Uint8Array;
  append(bytes: Uint8Array): void;
  /** Discards everything after the first `length` bytes, such as a torn record or an obsolete log. */
  truncate(length: number): void;
  /** Replaces the contents atomically: a crash leaves either the old or the new contents, never a mixture. */
  replace(bytes: Uint8Array): void;
  /**
   * Calls `done` when all earlier writes are durable. Calls made during a sync share the next one (group commit). If
   * `error` is set, the sync failed, and none of those writes may be assumed durable.
   */
  sync(done: (error?: string) => void): void;
}
