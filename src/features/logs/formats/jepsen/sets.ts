import type { History } from '../../../../history/history.js';
import {
  addDraftRead,
  addDraftWrite,
  beginTransaction,
  endTransaction,
  finishTransactionsDraft,
  type TransactionsDraft,
} from '../../../../history/transactions/draft.js';
import {
  INITIAL_VERSION,
  type Transactions,
  TX_OUTCOME,
  UNKNOWN_VERSION,
} from '../../../../history/transactions/model.js';
import { internKey, internVersion } from '../../../../history/transactions/version-table.js';
import type { WorkloadOperation } from '../../../../history/workload-log.js';

/** Returns why `convertSetToTransactions` cannot model these operations on a set, or undefined if it can. */
export function whySetIsNotTransactions(operations: readonly WorkloadOperation[]): string | undefined {
  const advice = 'to forbid stale reads, use the model set-full-linearizable';
  if (operations.some(({ key }) => !Number.isNaN(key))) return `sets with keys are not transactions; ${advice}`;
  if (operations.every(({ elements }) => elements === undefined)) return 'no read returned the elements of the set';
  if (operations.some(({ elements = [] }) => new Set(elements).size < elements.length))
    return `a read returned an element twice; ${advice}`;
  const added = operations.filter(({ f }) => f === 'add').map(({ value }) => value);
  return new Set(added).size < added.length ? `an element is added twice; ${advice}` : undefined;
}

/**
 * Models each element of a set as a register that is written once. A `:read` reads the registers of all elements whose
 * `:add` was invoked so far. `draft` is empty, and holds the tokens of the operations.
 *
 * For example, `:add 1`, `:add 2`, `:read #{1}` becomes `w 1`, `w 2`, and a transaction `r 1, r 2` whose `r 2` is
 * stale.
 */
export function convertSetToTransactions(
  history: History,
  operations: readonly WorkloadOperation[],
  draft: TransactionsDraft,
): Transactions {
  const { versions } = draft;
  const adds = operations.filter(({ f }) => f === 'add').sort((a, b) => a.invoke - b.invoke);
  const added: number[] = [];
  for (const { f, outcome, invoke, end, value, elements } of operations) {
    beginTransaction(draft, history.process[invoke]!, TX_OUTCOME[outcome], invoke, end);
    if (f === 'add') {
      const key = internKey(versions, value);
      addDraftWrite(draft, key, internVersion(versions, key, value), UNKNOWN_VERSION);
    } else if (elements !== undefined) {
      while (added.length < adds.length && adds[added.length]!.invoke < end) added.push(adds[added.length]!.value);
      const present = new Set(elements);
      for (const element of new Set([...added, ...present])) {
        const key = internKey(versions, element);
        addDraftRead(draft, key, present.has(element) ? internVersion(versions, key, element) : INITIAL_VERSION);
      }
    }
    endTransaction(draft);
  }
  return finishTransactionsDraft(draft, { hasRealTime: true, enforcesSessionOrder: false });
}
