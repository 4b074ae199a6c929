/**
 * A store holds the data of one group of members, such as a PostgreSQL server. Touchstone saves its state once, and after each
 * trial reads what has changed and restores the state. That is much faster than starting the members again.
 *
 * Saved states form a stack, and there are two kinds. A *mark* is a state to which later scenarios return, such as the one before
 * any request. It includes the ID counters (sequences and AUTO_INCREMENT), so that returning to it is like a new start. A *plain save*
 * is the state from which the trials of one scenario start, such as that with one open booking. It first moves each counter to a
 * range of its own, such as 20,000,000 and up for bookings, so that a generated ID resembles no other value.
 */

import { isUtf8 } from 'node:buffer';
import type { StoreChange, StoredRow } from '../../../history/trial-events.js';
import type { UnmovedCounters } from '../adapter/api/adapter-protocol.js';

/** A place in a store's stack of saved states. Calls name it, rather than push and pop, so that they are safe to repeat. */
export interface SavePoint {
  /** The number of saved states below it. */
  level: number;
  /** Restoring a mark rewinds the ID counters. After a plain save, they keep counting across restores. */
  isMark: boolean;
  /** The counters that must be in their original range after this call. The others must be in the range to which they were moved. */
  unmoved?: UnmovedCounters | undefined;
  /** How far into their ranges the counters start that this call moves. */
  idOffset?: number | undefined;
}

/** A write of one row, in the form in which `read` returns rows. */
export interface RowWrite {
  /** The name of a table or a key. */
  name: string;
  /** Missing if the row does not exist yet. */
  before: StoredRow | undefined;
  after: StoredRow;
}

/** The data of one group. A store connects when it needs to, and a call that has failed may be repeated. */
export interface Store {
  /** Adds a state to the stack, or replaces the top one. Returns noun phrases for what it cannot compare. */
  save(point: SavePoint): Promise<string[]>;
  /** Returns the parts that differ from the top saved state. */
  read(): Promise<StoreChange[]>;
  /** Replaces or inserts a row, as a member could. */
  write?(write: RowWrite): Promise<void>;
  /** Forgets the saved states above `point`. */
  restore(point: SavePoint): Promise<void>;
  /** Makes a broker deliver these unacknowledged messages again, without waiting for their timeout. */
  redeliver?(receipts: readonly string[]): Promise<unknown>;
  /** Keeps the saved states. It does not wait, because the server may be gone. */
  disconnect(): void;
}

/** An error that a new connection would not fix. Its message includes the remedy. */
export class StoreError extends Error {}

/** Changes are recorded in the history, once for each trial. */
export const MAX_CHANGED_ROWS = 10_000;
/** For the stores whose saved state is a copy in this process. */
export const MAX_SAVED_BYTES = 64e6;

export function requireWithinLimit(count: number, limit: number, what: string): void {
  if (count > limit) throw new StoreError(`it has more than ${limit} ${what}. Test with less data`);
}

/** Compares two multisets. Returns no change if they are equal. */
export function diffStoredRows(
  part: Omit<StoreChange, 'added' | 'removed'>,
  saved: readonly StoredRow[],
  current: readonly StoredRow[],
): StoreChange[] {
  const added = subtractRows(current, saved);
  const removed = subtractRows(saved, current);
  return added.length + removed.length === 0 ? [] : [{ ...part, added, removed }];
}

function subtractRows(rows: readonly StoredRow[], others: readonly StoredRow[]): StoredRow[] {
  const counts = new Map<string, number>();
  for (const key of others.map(identifyRow)) counts.set(key, (counts.get(key) ?? 0) + 1);
  return rows.filter((row) => {
    const key = identifyRow(row);
    const count = counts.get(key) ?? 0;
    counts.set(key, count - 1);
    return count <= 0;
  });
}

export function isSameRow(a: StoredRow, b: StoredRow): boolean {
  return identifyRow(a) === identifyRow(b);
}

/** Returns the columns that a write changes, with their new values. */
export function pickChangedColumns({ before, after }: RowWrite): StoredRow {
  return Object.fromEntries(
    Object.entries(after).filter(([column, value]) => JSON.stringify(value) !== JSON.stringify(before?.[column])),
  );
}

export function createMissingRowError(name: string): StoreError {
  return new StoreError(`${name} does not have the row that was to be replaced`);
}

function identifyRow(row: StoredRow): string {
  return JSON.stringify(Object.entries(row).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Bytes that are not text look like PostgreSQL's `bytea`. */
export function formatStoredBytes(bytes: Uint8Array): string {
  return isUtf8(bytes) ? Buffer.from(bytes).toString() : `\\x${Buffer.from(bytes).toString('hex')}`;
}

/** Returns true if this decimal text can become a JavaScript number without losing digits. */
export function fitsDouble(number: string): boolean {
  const digitsOf = (text: string) => text.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');
  return Math.abs(Number(number)) <= Number.MAX_SAFE_INTEGER && digitsOf(String(Number(number))) === digitsOf(number);
}

const ID_RANGES = { min: 1e7, max: 1e9 };

/** Returns the value to which a plain save moves one of `count` ID counters. */
export function startOfIdRange(index: number, count: number, idOffset = 0): number {
  const { min, max } = ID_RANGES;
  return min + index * Math.min(min, Math.floor((max - min) / count)) + idOffset;
}
