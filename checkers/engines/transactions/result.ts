import type { Certificate } from '../../../src/history/certificate.js';
import type { UnknownReason } from '../../base/verdict.js';
import type { IsolationLevel, SelectableLevel } from './levels.js';

/**
 * The result of checking one isolation level, before it is formatted. Transactions and micro-operations are identified
 * by their indexes in `Transactions`.
 */
export interface IsolationResult {
  /** All anomalies found that the level forbids. */
  anomalies: IsolationAnomaly[];
  /** Set if the check was inconclusive. The anomalies that were found are still valid. */
  unknown?: { reason: UnknownReason; why: string };
  /** Its kind is `none` if the verdict has no proof. */
  certificate: Certificate;
  /** Coverage counts: versions, edges, components and so on. */
  counts: Record<string, number>;
  /** For each level that was decided: whether the history satisfies it. */
  holds?: Partial<Record<IsolationLevel, boolean>>;
  warnings?: string[];
}

export function noCertificate(level: SelectableLevel, why: string): Certificate {
  return { kind: 'none', level, why };
}

/** A violation of the level. `rule` is a key of ANOMALY_DESCRIPTIONS (anomalies.ts). */
export type IsolationAnomaly = DirectAnomaly | CycleAnomaly | NoOrderAnomaly;

/**
 * Micro-operations that contradict each other or the level without a cycle. The first one is the subject of the
 * message.
 */
export interface DirectAnomaly {
  rule: string;
  operations: number[];
  /**
   * Completes a sentence that starts with the first operation's transaction: "read x = 3, which no transaction wrote".
   */
  description: string;
}

export interface CycleAnomaly {
  rule: string;
  /** Each edge starts where the previous one ends, and the last ends where the first starts. */
  cycle: DependencyEdge[];
}

/** Transactions for which every order was tried and none is valid. */
export interface NoOrderAnomaly {
  rule: string;
  transactions: number[];
}

/** `from` must precede `to`. */
export interface DependencyEdge {
  from: number;
  to: number;
  /** See levels.ts for the definitions. */
  type: 'ww' | 'wr' | 'rw' | 'so' | 'rt';
  /** For ww, wr and rw: the micro-operation of `from` and that of `to`. */
  by?: [number, number];
  /** For ww and rw: the read that shows the version order, unless it is one of `by`. */
  shownBy?: number;
  /**
   * If the version order is inferred: the path that forces it. For ww, the path leads from `from` to the transaction
   * whose read `shownBy` returned the version of `to`. If `to` had written first, that read would have returned the
   * version of `from`.
   */
  because?: DependencyEdge[];
  /** For the edge of a lost update that follows a known version order: the two writes. Only reports use it. */
  orderedWrites?: [number, number];
}
