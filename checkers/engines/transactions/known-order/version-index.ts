import { type Transactions, TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import type { DirectAnomaly } from '../result.js';

/**
 * The writer of each version, the version that each read returned, and the version order of each key. indexListLog
 * (`append`) and indexVersionedLog (`versioned`) build it.
 *
 * `order` lists all committed versions, grouped by key: those of key k are `order[first[k] .. first[k + 1])`. The
 * versions before `orderedEnd[k]` are the key's ordered prefix, whose order is certain. The rest are unordered runs:
 * versions that were never read, or that follow a gap. A run is ordered internally and follows the ordered prefix, but
 * the order between runs is unknown.
 */
export interface VersionIndex {
  readonly transactions: Transactions;
  /** For each transaction, 1 if it committed. */
  readonly committed: Uint8Array;
  /** For each micro-operation, its transaction. */
  readonly owner: Int32Array;
  /** For each micro-operation, 1 for a write whose transaction later writes the same key again. */
  readonly overwritten: Uint8Array;
  /** For each micro-operation, the version written or read, either reported or inferred. Otherwise UNKNOWN_VERSION. */
  readonly version: Int32Array;
  /**
   * For each version, the micro-operation that wrote it, or -1. Versions from `transactions.versions` up were never
   * reported.
   */
  readonly writer: Int32Array;
  /** For each version, the committed transaction that wrote it, or -1. */
  readonly author: Int32Array;
  /** For each micro-operation, the external version that a read returned, INITIAL_VERSION, or NO_EXTERNAL_READ. */
  readonly source: Int32Array;
  readonly order: Int32Array;
  readonly first: Int32Array;
  readonly orderedEnd: Int32Array;
  /** For each position in `order`, the position at which its run starts. The ordered prefix is one run. */
  readonly run: Int32Array;
  /** For each version, its position in `order`, or -1. */
  readonly position: Int32Array;
  /** For each key, the read that shows the ordered prefix (`append`), or -1. */
  readonly shownBy: Int32Array;
  readonly anomalies: readonly DirectAnomaly[];
  /**
   * Why the writers or the version order are uncertain, or '' if they are certain. An ambiguous index cannot prove a
   * pass.
   */
  readonly ambiguity: string;
  /** For `versioned` logs: the versions without a known writer, and their candidate writers. */
  readonly orphans?: OrphanVersions;
}

export interface OrphanVersions {
  /** For each key, the observed versions that no acknowledged write created, in ascending order. */
  readonly versions: ReadonlyMap<number, readonly number[]>;
  /**
   * For each key, the indeterminate writes with an unknown version. Only a transaction's last write of the key is
   * listed.
   */
  readonly candidates: ReadonlyMap<number, readonly number[]>;
}

/** Whether version w certainly follows version v of the same key. Every version follows INITIAL_VERSION. */
export function isLaterVersion(index: VersionIndex, v: number, w: number): boolean {
  if (v < 0) return w >= 0;
  const { position, run, orderedEnd, transactions } = index;
  const i = position[v]!;
  const j = position[w]!;
  if (i < 0 || j <= i) return false;
  return i < orderedEnd[transactions.keyOf[v] ?? -1]! || run[i] === run[j];
}

/** For each transaction, 1 if its outcome is `ok`. */
export function acknowledgedFlags({ outcome }: Transactions): Uint8Array {
  return outcome.map((status) => Number(status === TX_OUTCOME.ok));
}
