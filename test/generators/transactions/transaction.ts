import type { DataModel, GeneratedMicroOp } from './log.js';
import type { VersionChain } from './version-chain.js';

/** A micro-operation in a simulated database. */
export interface SimulatedStep {
  readonly chain: VersionChain;
  readonly isWrite: boolean;
  /** Of a write in the models `append` and `register`. */
  readonly value: number;
  /** Of a read: the place in the chain that it found, once it has read; -1: the start. */
  position: number;
}

/** A transaction under way. */
export interface SimulatedTransaction {
  readonly client: number;
  incarnation: number;
  readonly number: number;
  readonly steps: readonly SimulatedStep[];
  readonly isReadOnly: boolean;
  /** Its commit's number; -1: it has none (yet). */
  commit: number;
  /** The last commit that its snapshot holds, where it has a snapshot. */
  snapshot: number;
  /** What its reads found, filled when it commits. */
  results: GeneratedMicroOp[];
  /** Its completion stands in the log. */
  isCompleted: boolean;
}

/** What it asks for. */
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
 * Appends what the transaction wrote to the chains, as the commit `commit`, and fills `results`: reads find the places
 * they read, and what the transaction itself had written before.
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

/** What it wrote to the key of a step before that step. */
function ownValues({ steps }: SimulatedTransaction, at: number): number[] {
  const { chain } = steps[at]!;
  return steps.slice(0, at).flatMap((step) => (step.isWrite && step.chain === chain ? [step.value] : []));
}
