/** A row as JSON. A number that a double cannot hold is a string. */
export type StoredRow = Record<string, unknown>;

/** How one part of a store differs from its saved state. An updated row is removed and added. */
export interface StoreChange {
  /** The name of a table, a key or a stream, as `compare.ignore` matches it. */
  name: string;
  /**
   * The rows of a stream are a set, because a message may be published twice. All others are a multiset. Trials add two kinds that
   * no store has: a `call` is a request to a stub, and an `answer` is the reply to a read after the trial.
   */
  kind: 'table' | 'key' | 'stream' | 'call' | 'answer';
  /** The columns that identify a row, if they are known. */
  primaryKey?: string[] | undefined;
  added: StoredRow[];
  removed: StoredRow[];
}

/** Returns ms since 1970. Reads ISO 8601, where no zone means UTC, and seconds, ms or µs since 1970. */
export function parseStoredTime(value: unknown): number | undefined {
  const text = String(value);
  const digits = /^([12]\d{9}(?:\d{3}){0,2})(?:\.\d+)?$/.exec(text)?.[1].length;
  if (digits !== undefined) return Number(text) * 10 ** (13 - digits);
  const [, day, time, zone = 'Z'] = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d[\d:.]*) ?(Z|[+-]\d\d:?\d\d)?$/.exec(text) ?? [];
  return Date.parse(`${day}T${time}${zone}`) || undefined;
}
