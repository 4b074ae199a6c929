import { applyTransaction, type SimulatedTransaction } from '../transaction.js';
import { positionAsOf } from '../version-chain.js';
import { chainsWrittenBy, type DatabaseConfig, type DatabaseFactory, type SimulatedDatabase } from './database.js';

/** How many commits an old snapshot may lag behind. */
const MAX_LAG = 12;

/** Transactions read the latest snapshot. Of two concurrent writers of a key, the first to commit wins. */
export const createStrictSnapshotDatabase: DatabaseFactory = (config) =>
  createMultiVersionDatabase(config, 'now', true);
/** The snapshot may be stale, but includes everything that the session has written or read. */
export const createStrongSessionSnapshotDatabase: DatabaseFactory = (config) =>
  createMultiVersionDatabase(config, 'session', true);
/** The snapshot may be stale. */
export const createSnapshotDatabase: DatabaseFactory = (config) => createMultiVersionDatabase(config, 'any', true);
/** Snapshots are monotonic within a session, and the last writer wins, so updates can be lost. */
export const createPrefixDatabase: DatabaseFactory = (config) => createMultiVersionDatabase(config, 'session', false);
/** Transactions read the latest snapshot, and the last writer wins. */
export const createLostUpdateDatabase: DatabaseFactory = (config) => createMultiVersionDatabase(config, 'now', false);

function createMultiVersionDatabase(
  { model, clients, random }: DatabaseConfig,
  age: 'now' | 'session' | 'any',
  firstCommitterWins: boolean,
): SimulatedDatabase {
  const seen = new Array<number>(clients + 1).fill(0);
  let now = 0;
  let isQuiescent = false;
  return {
    begin(tx) {
      const oldest = age === 'now' || isQuiescent ? now : now - Math.floor(random() * MAX_LAG);
      tx.snapshot = Math.max(0, oldest, age === 'session' ? seen[tx.client]! : 0);
      for (const step of tx.steps) if (!step.isWrite) step.position = positionAsOf(step.chain, tx.snapshot);
      seen[tx.client] = Math.max(seen[tx.client]!, tx.snapshot);
    },
    commit(tx) {
      if (firstCommitterWins && hasWriteConflict(tx)) return false;
      if (!tx.isReadOnly) now++;
      applyTransaction(tx, model, now);
      if (!tx.isReadOnly) seen[tx.client] = now;
      return true;
    },
    settle: () => void (isQuiescent = true),
  };
}

/** Whether another transaction has committed a write to one of its keys since its snapshot. */
export function hasWriteConflict(tx: SimulatedTransaction): boolean {
  for (const { commits } of chainsWrittenBy(tx)) if ((commits.at(-1) ?? 0) > tx.snapshot) return true;
  return false;
}
