import type { OperationKind } from '../../../report/measured-operations.js';

/** The figures of a benchmark, as `bench --json` prints them. They exclude the warm-up. */
export interface BenchmarkFigures extends OperationFigures {
  /** The operations among `ok` that were refused for insufficient funds. */
  refused: number;
  /** The operations among `failed` that timed out, were still open at the end, or never started. */
  unanswered: number;
  /** Successful operations per second. */
  tps: number;
  /** The rate of a paced workload, or null for a closed loop. */
  targetTps: number | null;
  /** The time from the end of the warm-up to the end of the workload, and at least `transactions / targetTps`. */
  durationMs: number;
  /** Whether the times are the simulator's. */
  virtualTime: boolean;
  /** Only operations that started have a kind. */
  byKind: Partial<Record<OperationKind, OperationFigures>>;
  /** The failed operations by reason, most frequent first. */
  failures: { reason: string; count: number }[];
  /** All messages sent, heartbeats included, per operation that started. Null if none started. */
  messagesPerTransaction: number | null;
  faults: FaultRecovery[];
  series: BenchmarkInterval[];
  /** Present if the workload made a resharding plan. */
  resharding?: ReshardingFigures;
}

export interface ReshardingFigures {
  /** When planning began and the last migration ended, counted from the start of the workload. */
  startMs: number;
  endMs: number;
  migrationMs: number;
  plannedMoves: number;
  /** The accounts whose migration was acknowledged. Null if the run ended first. */
  moves: number | null;
  /** The cross-shard share that the plan achieves on the transfers it was made from. Null if there were none. */
  plannedCrossShardShare: number | null;
  before: ReshardingPhase;
  during: ReshardingPhase;
  after: ReshardingPhase;
}

export const RESHARDING_PHASES = ['before', 'during', 'after'] as const;

/** The operations that ended before, during or after the migration. */
export interface ReshardingPhase extends OperationFigures {
  durationMs: number;
  /** Successful operations per second, or null if the phase is empty. */
  tps: number | null;
  transfers: number;
  /** The fraction of `transfers` whose accounts were in different clusters when it started, or null without any. */
  crossShardShare: number | null;
}

export interface OperationFigures {
  /** The sum of `ok` and `failed`. */
  transactions: number;
  ok: number;
  failed: number;
  /** Covers every operation that started, whatever its outcome. All values are null if none did. */
  latencyMs: LatencySummary;
}

export const LATENCY_KEYS = ['mean', 'min', 'max', 'p50', 'p95', 'p99', 'p999'] as const;

export type LatencySummary = Record<(typeof LATENCY_KEYS)[number], number | null>;

/** The operations that ended in one interval. Times count from the start of the workload, like a fault's `at`. */
export interface BenchmarkInterval {
  startMs: number;
  endMs: number;
  ok: number;
  failed: number;
  /** The latencies are null if no operation ended. */
  p50Ms: number | null;
  p99Ms: number | null;
  maxMs: number | null;
}

export interface FaultRecovery {
  label: string;
  startMs: number;
  /** Absent if the fault hit a single message. */
  endMs?: number;
  /**
   * The time from the start of the fault until operations were normal again. It is 0 if none was affected, and null if
   * they were not seen to recover or the effect is unknown.
   */
  recoveryMs: number | null;
  /** The latency above which an operation counted as disturbed. Absent if there was no baseline. */
  latencyLimitMs?: number;
  /** Why the effect of the fault could not be measured, if so. */
  unknown?: string;
}
