import type { LogCommand } from './accept-log.js';

/** A snapshot of a node's state after it has executed the log up to slot `executed`. Stored and sent as JSON. */
export interface LogCheckpoint {
  executed: number;
  /** The prepared transactions that have no decision yet, with their slots. */
  open: readonly [number: number, prepared: LogCommand][];
  results: readonly [tx: string, result: unknown][];
  /** For each key, the slot that last changed it. */
  changedBy: readonly [key: string, number: number][];
  /** What the state machine saved. */
  state: unknown;
}
