import type { DataModel, GeneratedMicroOp } from './log.js';
import type { VersionChain } from './version-chain.js';

/** A micro-operation in a simulated database. */
export interface SimulatedStep {
  readonly chain: VersionChain;
  readonly isWrite: boolean;
  /** The value to write, in the models `append` and `register`. */
  readonly value: number;
  /** For a read that has run: the position in the chain that it returned, or -1 for the initial state. */
  position: number;
}

/** A transaction in progress. */
export interface SimulatedTransaction {
  readonly client: number;
  incarnation: number;
  readonly number: number;
  readonly steps: readonly SimulatedStep[];
  readonly isReadOnly: boolean;
  /** Its commit number, or -1 if it has not committed. */
  commit: number;
  /** The last commit in its snapshot, if the database uses snapshots. */
  snapshot: number;
  /** Filled in at commit. */
  results: GeneratedMicroOp[];
  /** Whether its completion event has been emitted. */
  isCompleted: boolean;
}

export function requestedMicroOps({ steps }: SimulatedTransaction, model: DataModel): GeneratedMicroOp[] {
  return steps.map(({ chain, isWrite, value }) => ({
    isWrite,
    key: chain.key,
    value: isWrite && model !== 'versioned' ? value : undefined,
  }));
}

/** Whether an earlier step of the transaction wrote the same key. */
export function followsOwnWrite(steps: readonly SimulatedStep[], at: number): boolean {
  for (let n = 0; n < at; n++) if (steps[n]!.isWrite && steps[n]!.chain === steps[at]!.chain) return true;
  return false;
}

/**
 * Appends the transaction's writes to their chains under the number `commit`, and fills in `results`. A read returns
 * the version at its position, combined with the transaction's own earlier writes.
 */
export function applyTransaction(tx: SimulatedTransaction, model: DataModel, commit: number): void {
  const { steps } = tx;
  tx.commit = commit;
  tx.results = steps.map(({ chain, isWrite, value, position }, at): GeneratedMicroOp => {
    const { key, values, commits } = chain;
    if (isWrite) {
      const replaced = values.at(-1) ?? null;
      values.push(model === 'versioned' ? values.length + 1 : value);
      commits.push(commit);
      return { isWrite, key, value: values.at(-1)!, ...(model === 'versioned' && { replaced }) };
    }
    const own = ownValues(tx, at);
    if (model === 'append') {
      const list = [...values.slice(0, position + 1), ...own];
      return { isWrite, key, value: list.at(-1) ?? null, list };
    }
    if (own.length > 0) return { isWrite, key, value: model === 'versioned' ? values.at(-1)! : own.at(-1)! };
    return { isWrite, key, value: position < 0 ? null : values[position]! };
  });
}

/** The values that the transaction wrote to a step's key before that step. */
function ownValues({ steps }: SimulatedTransaction, at: number): number[] {
  const { chain } = steps[at]!;
  return steps.slice(0, at).flatMap((step) => (step.isWrite && step.chain === chain ? [step.value] : []));
}
