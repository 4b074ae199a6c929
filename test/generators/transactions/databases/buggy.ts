import { followsOwnWrite, type SimulatedTransaction } from '../transaction.js';
import type { DatabaseConfig, DatabaseFactory, SimulatedDatabase } from './database.js';
import { createStrictSerializableDatabase } from './serializable.js';

/** The probability that the bug fires when it can. */
const BUG_PROBABILITY = 0.2;

/** The writes of an aborted transaction stay visible. */
export const createAbortedReadDatabase: DatabaseFactory = (config) =>
  withBuggyCommit(config, (tx, commit) => {
    const isAborted = config.random() < BUG_PROBABILITY && !tx.isReadOnly;
    return commit() && !isAborted;
  });

/** A read returns the first of two writes that one transaction made to a key. */
export const createIntermediateReadDatabase: DatabaseFactory = (config) =>
  withBuggyCommit(config, (tx, commit) => {
    const committed = commit();
    for (const [at, step] of tx.steps.entries()) {
      const { commits } = step.chain;
      if (step.isWrite || followsOwnWrite(tx.steps, at) || config.random() > BUG_PROBABILITY * 2) continue;
      const position = step.position - 1;
      if (position >= 0 && commits[position] === commits[position + 1]) redirectRead(tx, at, position, config);
    }
    return committed;
  });

/** Two concurrent transactions read each other's writes. */
export const createCircularReadDatabase: DatabaseFactory = (config) => {
  let previous: SimulatedTransaction | undefined;
  return withBuggyCommit(config, (tx, commit) => {
    const committed = commit();
    if (previous !== undefined && !previous.isCompleted && config.random() < BUG_PROBABILITY * 2) {
      const { steps } = previous;
      const writtenByPrevious = new Set(steps.flatMap(({ isWrite, chain }) => (isWrite ? [chain] : [])));
      for (const [at, { isWrite, chain }] of steps.entries()) {
        const isJustWritten = tx.steps.some((step) => step.isWrite && step.chain === chain);
        if (!isWrite && isJustWritten && !writtenByPrevious.has(chain))
          redirectRead(previous, at, chain.values.length - 1, config);
      }
    }
    previous = tx;
    return committed;
  });
};

/** Two transactions are applied in one order on one key, and in the opposite order on another. */
export const createDirtyWriteDatabase: DatabaseFactory = (config) => {
  let previous: SimulatedTransaction | undefined;
  return withBuggyCommit(config, (tx, commit) => {
    const committed = commit();
    if (previous !== undefined && !previous.isCompleted) swapWrites(previous, tx, config);
    previous = tx;
    return committed;
  });
};

/** A read misses its own transaction's write. */
export const createInternalAnomalyDatabase: DatabaseFactory = (config) =>
  withBuggyCommit(config, (tx, commit) => {
    const committed = commit();
    for (const [at, step] of tx.steps.entries()) {
      if (step.isWrite || !followsOwnWrite(tx.steps, at) || config.random() > BUG_PROBABILITY * 2) continue;
      redirectRead(tx, at, step.position, config);
    }
    return committed;
  });

/** A write is applied twice, as if the request had been duplicated. */
export const createAppliedTwiceDatabase: DatabaseFactory = (config) =>
  withBuggyCommit(config, (tx, commit) => {
    const committed = commit();
    if (tx.isReadOnly || config.random() > BUG_PROBABILITY) return committed;
    const step = tx.steps.find(({ isWrite }) => isWrite)!;
    const { values, commits } = step.chain;
    values.push(config.model === 'versioned' ? values.length + 1 : values.at(-1)!);
    commits.push(tx.commit);
    return committed;
  });

/** Committed writes disappear. */
export const createLostWriteDatabase: DatabaseFactory = (config) =>
  withBuggyCommit(config, (tx, commit) => {
    const committed = commit();
    if (tx.isReadOnly || config.random() > BUG_PROBABILITY) return committed;
    for (const { isWrite, chain } of tx.steps) {
      if (!isWrite) continue;
      chain.values.pop();
      chain.commits.pop();
    }
    return committed;
  });

/** Wraps the commit function of a strictly serializable database. */
function withBuggyCommit(
  config: DatabaseConfig,
  commit: (tx: SimulatedTransaction, commit: () => boolean) => boolean,
): SimulatedDatabase {
  const correct = createStrictSerializableDatabase(config);
  return { ...correct, commit: (tx) => commit(tx, () => correct.commit(tx)) };
}

/** Makes a read return the version at another position of its chain. */
function redirectRead(tx: SimulatedTransaction, at: number, position: number, { model }: DatabaseConfig): void {
  const { chain } = tx.steps[at]!;
  const value = position < 0 ? null : chain.values[position]!;
  const list = model === 'append' ? { list: chain.values.slice(0, position + 1) } : {};
  tx.results[at] = { isWrite: false, key: chain.key, value, ...list };
}

/** Swaps the order of the last two commits on one key. */
function swapWrites(
  first: SimulatedTransaction,
  second: SimulatedTransaction,
  { model, random }: DatabaseConfig,
): void {
  for (const { chain } of second.steps) {
    const { commits, values } = chain;
    const stepsOnKey = (tx: SimulatedTransaction) => tx.steps.filter((step) => step.chain === chain);
    const isSingleBlindWrite = [first, second].every((tx) => stepsOnKey(tx).length === 1 && stepsOnKey(tx)[0]!.isWrite);
    const end = commits.length - 1;
    if (
      !isSingleBlindWrite ||
      random() > BUG_PROBABILITY * 2 ||
      commits[end - 1] !== first.commit ||
      commits[end] !== second.commit
    )
      continue;
    [commits[end - 1], commits[end]] = [second.commit, first.commit];
    if (model !== 'versioned') [values[end - 1], values[end]] = [values[end]!, values[end - 1]!];
    const [a, b] = [first, second].map((tx) => tx.steps.findIndex((step) => step.chain === chain));
    [first.results[a!], second.results[b!]] = swapResults(first.results[a!]!, second.results[b!]!, model);
    return;
  }
}

function swapResults<Result extends SimulatedTransaction['results'][number]>(
  a: Result,
  b: Result,
  model: DatabaseConfig['model'],
) {
  return model === 'versioned' ? [b, a] : [a, b];
}
