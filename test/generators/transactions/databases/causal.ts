import { applyTransaction } from '../transaction.js';
import { lastVisiblePosition, type VersionChain } from '../version-chain.js';
import { chainsWrittenBy, type DatabaseConfig, type DatabaseFactory, type SimulatedDatabase } from './database.js';

const REPLICAS = 3;
/**
 * The probability of each attempt to replicate a commit. A replica makes a few attempts whenever a transaction begins.
 */
const REPLICATION_PROBABILITY = 0.25;

/** Replicas apply each other's commits in causal order. Each client uses a single replica. */
export const createCausalDatabase: DatabaseFactory = (config) => createReplicatedDatabase(config, false);
/** Like createCausalDatabase, but only one of two concurrent writers of a key commits: parallel snapshot isolation. */
export const createLongForkDatabase: DatabaseFactory = (config) => createReplicatedDatabase(config, true);

function createReplicatedDatabase({ model, random }: DatabaseConfig, firstCommitterWins: boolean): SimulatedDatabase {
  /**
   * For each commit, from 1, its replica, its sequence number at that replica, and the vector clock of its
   * dependencies.
   */
  const origin: number[] = [0];
  const ordinal: number[] = [0];
  const dependencies: number[][] = [[]];
  /** For each replica, its own commits, and the vector clock of the commits that it has applied. */
  const commitsByReplica: number[][] = Array.from({ length: REPLICAS }, () => []);
  const appliedClocks = Array.from({ length: REPLICAS }, () => new Array<number>(REPLICAS).fill(0));
  let isQuiescent = false;

  const isApplied = (applied: readonly number[], commit: number) => ordinal[commit]! <= applied[origin[commit]!]!;

  function applyWithDependencies(applied: number[], commit: number): void {
    for (let r = 0; r < REPLICAS; r++) applied[r] = Math.max(applied[r]!, dependencies[commit]![r]!);
    applied[origin[commit]!] = Math.max(applied[origin[commit]!]!, ordinal[commit]!);
  }

  function replicateOne(replica: number): void {
    const applied = appliedClocks[replica]!;
    const other = Math.floor(random() * REPLICAS);
    const next = commitsByReplica[other]![applied[other]!];
    if (next !== undefined && dependencies[next]!.every((count, r) => r === other || count <= applied[r]!))
      applyWithDependencies(applied, next);
  }

  const lastCommit = ({ commits }: VersionChain) => commits.at(-1);

  return {
    begin(tx) {
      const replica = tx.client % REPLICAS;
      const applied = appliedClocks[replica]!;
      for (let n = 0; n < REPLICAS; n++) if (random() < REPLICATION_PROBABILITY) replicateOne(replica);
      if (isQuiescent)
        for (const replicaCommits of commitsByReplica)
          if (replicaCommits.length > 0) applyWithDependencies(applied, replicaCommits.at(-1)!);
      for (const step of tx.steps) {
        if (!step.isWrite) step.position = lastVisiblePosition(step.chain, (commit) => isApplied(applied, commit));
      }
      tx.snapshot = 0;
      if (firstCommitterWins) {
        const hasUnseenWrite = [...chainsWrittenBy(tx)].some(
          (chain) => lastCommit(chain) !== undefined && !isApplied(applied, lastCommit(chain)!),
        );
        tx.snapshot = hasUnseenWrite ? -1 : origin.length - 1;
      }
    },
    commit(tx) {
      const replica = tx.client % REPLICAS;
      const applied = appliedClocks[replica]!;
      const heads = [...chainsWrittenBy(tx)].flatMap((chain) => lastCommit(chain) ?? []);
      if (firstCommitterWins && heads.some((commit) => commit > tx.snapshot)) return false;
      if (tx.isReadOnly) {
        applyTransaction(tx, model, 0);
        return true;
      }
      // A list is read in commit order, so an append must depend on the previous one.
      if (model === 'append') for (const commit of heads) applyWithDependencies(applied, commit);
      const commit = origin.length;
      dependencies.push([...applied]);
      origin.push(replica);
      ordinal.push(applied[replica]! + 1);
      commitsByReplica[replica]!.push(commit);
      applied[replica]!++;
      applyTransaction(tx, model, commit);
      return true;
    },
    settle: () => void (isQuiescent = true),
  };
}
