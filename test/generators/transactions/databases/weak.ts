import { applyTransaction, type SimulatedTransaction } from '../transaction.js';
import { positionAsOf, type VersionChain } from '../version-chain.js';
import { chainsWrittenBy, type DatabaseConfig, type DatabaseFactory } from './database.js';

/** How many versions a read may lag behind. */
const MAX_LAG = 4;
/** A session remembers its last write for this many keys. */
const MAX_SESSION_KEYS = 2000;

/** For each key, the position of a transaction's last write in the version chain. */
type Positions = Map<VersionChain, number>;

/**
 * Each read may be stale, but a transaction sees all writes of another or none, and always sees its session's writes.
 */
export const createReadAtomicDatabase: DatabaseFactory = (config) => {
  const sessions = Array.from({ length: config.clients + 1 }, (): Positions => new Map());
  return createWeakDatabase(config, (tx, writesOfWriter, pickStale) => {
    const sessionWrites = sessions[tx.client]!;
    const reads = tx.steps.filter((step) => !step.isWrite);
    const chosen: Positions = new Map();
    for (const { chain } of reads)
      if (!chosen.has(chain)) chosen.set(chain, pickStale(chain, sessionWrites.get(chain) ?? -1));
    for (let changed = true; changed;) {
      changed = false;
      for (const [chain, position] of chosen) {
        for (const [other, written] of position < 0 ? [] : writesOfWriter(chain, position)) {
          if ((chosen.get(other) ?? Infinity) >= written) continue;
          chosen.set(other, written);
          changed = true;
        }
      }
    }
    for (const step of reads) step.position = chosen.get(step.chain)!;
    return (positions) => {
      for (const [chain, position] of positions) {
        sessionWrites.delete(chain);
        sessionWrites.set(chain, position);
      }
      for (const chain of sessionWrites.keys()) {
        if (sessionWrites.size <= MAX_SESSION_KEYS) break;
        sessionWrites.delete(chain);
      }
    };
  });
};

/** Each read may be stale, but never older than the writes of a transaction that the reader has already read from. */
export const createReadCommittedDatabase: DatabaseFactory = (config) =>
  createWeakDatabase(config, (tx, writesOfWriter, pickStale) => {
    const oldestAllowed: Positions = new Map();
    for (const step of tx.steps) {
      if (step.isWrite) continue;
      step.position = pickStale(step.chain, oldestAllowed.get(step.chain) ?? -1);
      if (step.position < 0) continue;
      for (const [chain, position] of writesOfWriter(step.chain, step.position)) {
        oldestAllowed.set(chain, Math.max(position, oldestAllowed.get(chain) ?? -1));
      }
    }
    return () => {};
  });

/** `chooseReads` decides what a transaction's reads return. It returns a callback to run after the commit. */
function createWeakDatabase(
  { model, random }: DatabaseConfig,
  chooseReads: (
    tx: SimulatedTransaction,
    writesOfWriter: (chain: VersionChain, position: number) => Positions,
    pickStale: (chain: VersionChain, oldestAllowed: number) => number,
  ) => (positions: Positions) => void,
) {
  /** For each chain and commit, all writes of that commit. Entries are garbage-collected with their chains. */
  const writes = new WeakMap<VersionChain, Map<number, Positions>>();
  const onCommit = new WeakMap<SimulatedTransaction, (positions: Positions) => void>();
  let now = 0;
  let isQuiescent = false;

  const writesOfWriter = (chain: VersionChain, position: number) => writes.get(chain)!.get(chain.commits[position]!)!;
  const pickStale = (chain: VersionChain, oldestAllowed: number) => {
    const newest = chain.commits.length - 1;
    const lag = isQuiescent ? 0 : Math.floor(random() * (MAX_LAG + 1));
    // Never return an intermediate write.
    const position = newest < lag ? -1 : positionAsOf(chain, chain.commits[newest - lag]!);
    return Math.max(oldestAllowed, position);
  };

  return {
    begin(tx: SimulatedTransaction) {
      onCommit.set(tx, chooseReads(tx, writesOfWriter, pickStale));
    },
    commit(tx: SimulatedTransaction) {
      if (!tx.isReadOnly) now++;
      applyTransaction(tx, model, now);
      const positions: Positions = new Map();
      for (const chain of chainsWrittenBy(tx)) positions.set(chain, chain.commits.length - 1);
      for (const chain of positions.keys()) {
        if (!writes.has(chain)) writes.set(chain, new Map());
        writes.get(chain)!.set(now, positions);
      }
      onCommit.get(tx)!(positions);
      return true;
    },
    settle: () => void (isQuiescent = true),
  };
}
