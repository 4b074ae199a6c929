/**
 * Client transactions as typed columns. This is the input of the isolation checkers, whatever the log format.
 * Transactions are numbered in completion order. The micro-operations of a transaction are contiguous and in program
 * order.
 *
 * Each (key, value) pair is a version with a dense ID that is unique across all keys. Two micro-operations therefore
 * refer to the same version exactly if their IDs are equal, and an array indexed by version can hold its writer.
 */
export interface Transactions {
  /**
   * How values identify versions:
   *
   * - `append`: a write appends an element, and a read returns all elements in order.
   * - `register`: a write sets a value that no other write to the key uses.
   * - `versioned`: each write reports the version it created and the one it replaced, so the version order is known.
   */
  readonly model: 'append' | 'register' | 'versioned';
  /** The number of transactions. */
  readonly count: number;
  /** For each transaction, its TX_OUTCOME. */
  readonly outcome: Uint8Array;
  /**
   * For each transaction, the event indexes of its invoke and its completion (-1 if it has none). Event order is
   * real-time order.
   */
  readonly invoked: Int32Array;
  readonly completed: Int32Array;
  /**
   * For each transaction, its dense session number. A session is one client incarnation, so its transactions never
   * overlap.
   */
  readonly session: Int32Array;
  /** The number of sessions. */
  readonly sessions: number;
  /** The micro-operations of transaction t are [first[t], first[t + 1]). This column has `count + 1` entries. */
  readonly first: Int32Array;

  /** For each micro-operation, its MICRO_OP. */
  readonly micro: Uint8Array;
  /** For each micro-operation, its dense key ID. */
  readonly key: Int32Array;
  /** The number of keys. */
  readonly keys: number;
  /**
   * For each micro-operation, the version that it wrote or read. In the `append` model, that is the version of the
   * appended element, or of the last element read. INITIAL_VERSION means that a read returned the key's initial state.
   *
   * UNKNOWN_VERSION marks a read in a transaction without an `ok`. It also marks an unacknowledged `versioned` write,
   * unless that write is the only one that can have created an observed version.
   */
  readonly version: Int32Array;
  /**
   * Only in the `versioned` model: the version that each write replaced. It may be INITIAL_VERSION or UNKNOWN_VERSION.
   */
  readonly replaced?: Int32Array;
  /** Only in the `append` model: read `op` returned the versions lists[list[op] .. list[op + 1]), in order. */
  readonly list?: Int32Array;
  readonly lists?: Int32Array;
  /** The number of versions. */
  readonly versions: number;
  /** For each version, its key. */
  readonly keyOf: Int32Array;

  /** Whether event order reflects real time. If not, the strict levels cannot be checked. */
  readonly hasRealTime: boolean;
  /** Whether the log's format enforces session order at every isolation level, including the weakest. */
  readonly enforcesSessionOrder: boolean;
  /**
   * Set if a value that no transaction wrote was assumed to be a key's initial value. It is an example, such as `x =
   * 700`.
   */
  readonly assumedInitialValue?: string;
  /** All such values, by key. */
  readonly assumedValues?: ReadonlyMap<number, string>;
  /** Format a key, and the value of a version, as they appear in the log. */
  keyName(key: number): string;
  valueName(version: number): string;
}

/** The reason why the operations of a history cannot be checked as transactions. */
export interface UnsupportedTransactions {
  unsupported: string;
}

/** How a transaction ended: `ok` took effect, `fail` had no effect, and `info` may or may not have taken effect. */
export const TX_OUTCOME = { ok: 0, fail: 1, info: 2 } as const;
export const MICRO_OP = { read: 0, write: 1 } as const;
/** The state of a key before any write. */
export const INITIAL_VERSION = -1;
/** The log does not show which version was read or written. */
export const UNKNOWN_VERSION = -2;
