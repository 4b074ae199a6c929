import { applyTransaction, type SimulatedTransaction } from '../transaction.js';
import { positionAsOf } from '../version-chain.js';
import type { DatabaseConfig, DatabaseFactory } from './database.js';

/** How many commits a stale read may lag behind. */
const MAX_LAG = 12;

/** A single global lock: each transaction runs atomically at its commit. */
export const createStrictSerializableDatabase: DatabaseFactory = (config) =>
  createLockingDatabase(config, () => Infinity);

/** Read-only transactions may read a stale state, but never an older one than their session has seen. */
export const createStrongSessionSerializableDatabase: DatabaseFactory = (config) => {
  const seen = new Array<number>(config.clients + 1).fill(0);
  return createLockingDatabase(
    config,
    ({ client }, now) => Math.max(seen[client]!, now - Math.floor(config.random() * MAX_LAG)),
    ({ client }, at) => void (seen[client] = at),
  );
};

/** Read-only transactions may read a stale state. */
export const createSerializableDatabase: DatabaseFactory = (config) =>
  createLockingDatabase(config, (_, now) => Math.max(0, now - Math.floor(config.random() * MAX_LAG)));

function createLockingDatabase(
  { model }: DatabaseConfig,
  chooseSnapshot: (tx: SimulatedTransaction, now: number) => number,
  onCommit: (tx: SimulatedTransaction, at: number) => void = () => {},
) {
  let now = 0;
  let isQuiescent = false;
  return {
    begin() {},
    commit(tx: SimulatedTransaction) {
      if (!tx.isReadOnly) now++;
      const at = tx.isReadOnly && !isQuiescent ? Math.min(now, chooseSnapshot(tx, now)) : now;
      for (const step of tx.steps) if (!step.isWrite) step.position = positionAsOf(step.chain, at);
      applyTransaction(tx, model, now);
      onCommit(tx, at);
      return true;
    },
    settle: () => void (isQuiescent = true),
  };
}
