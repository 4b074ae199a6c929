import type { DataModel } from '../log.js';
import type { SimulatedTransaction } from '../transaction.js';
import type { VersionChain } from '../version-chain.js';

/** A simulated database decides what reads return and whether a transaction commits. */
export interface SimulatedDatabase {
  /** Called some time after the transaction is invoked. */
  begin(tx: SimulatedTransaction): void;
  /** Tries to commit. On success, fills in `tx.results` and returns true. Otherwise the transaction has no effect. */
  commit(tx: SimulatedTransaction): boolean;
  /** Makes all committed writes visible, for the final reads. */
  settle(): void;
}

export interface DatabaseConfig {
  readonly model: DataModel;
  readonly clients: number;
  /** Returns a new random number in [0, 1) on each call. */
  random(): number;
}

export type DatabaseFactory = (config: DatabaseConfig) => SimulatedDatabase;

export function chainsWrittenBy({ steps }: SimulatedTransaction): Set<VersionChain> {
  return new Set(steps.flatMap(({ isWrite, chain }) => (isWrite ? [chain] : [])));
}
