import type { DataModel } from '../log.js';
import type { SimulatedTransaction } from '../transaction.js';
import type { VersionChain } from '../version-chain.js';

/** A simulated database: decides what reads find, and whether a transaction commits. */
export interface SimulatedDatabase {
  /** The transaction begins, some time after its invoke. */
  begin(tx: SimulatedTransaction): void;
  /** It wants to commit: true when it has; its results are filled then. False: it has had no effect. */
  commit(tx: SimulatedTransaction): boolean;
  /** What its readers may find is all there is: for the reads at the end of a log. */
  settle(): void;
}

/** What a database is made from. */
export interface DatabaseConfig {
  readonly model: DataModel;
  readonly clients: number;
  /** A number in [0, 1), another each time. */
  random(): number;
}

export type DatabaseFactory = (config: DatabaseConfig) => SimulatedDatabase;

/** The chains that a transaction writes, each once. */
export function chainsWrittenBy({ steps }: SimulatedTransaction): Set<VersionChain> {
  return new Set(steps.flatMap(({ isWrite, chain }) => (isWrite ? [chain] : [])));
}
