/** A row as JSON. A number that a double cannot hold is a string. */
export type StoredRow = Record<string, unknown>;

/** How one part of a store differs from its saved state. An updated row is removed and added. */
export interface StoreChange {
  /** The name of a table, a key or a stream, as `compare.ignore` matches it. */
  name: string;
  /** The rows of a table or a key are a multiset. Those of a stream are a set, because a message may be published twice. */
  kind: 'table' | 'key' | 'stream';
  /** The columns that identify a row, if they are known. */
  primaryKey?: string[] | undefined;
  added: StoredRow[];
  removed: StoredRow[];
}
