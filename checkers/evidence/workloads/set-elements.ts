import type { ValueToken } from '../../../src/history/transactions/tokens.js';
import type { WorkloadOperation } from '../../../src/history/workload-log.js';
import { firstAbove } from '../../../src/support/numbers.js';

/** What a history shows about one element of a set. */
export interface SetElement {
  value: ValueToken;
  /** The adds that may have taken effect, in the order of their invokes. */
  adds: WorkloadOperation[];
  failedAdd?: WorkloadOperation;
  /** The first operation to complete that proves the element's presence: an acknowledged add, or a read. */
  proof?: WorkloadOperation;
}

export interface ElementIndex {
  byValue: ReadonlyMap<ValueToken, SetElement>;
  /** The elements that have a proof, in the order in which their proofs completed, and those completion events. */
  proven: readonly SetElement[];
  provenAt: readonly number[];
}

/** Indexes every element that was added or read. Takes time linear in the total size of the reads. */
export function indexElements(operations: readonly WorkloadOperation[], isPreloaded: boolean): ElementIndex {
  const byValue = new Map<ValueToken, SetElement>();
  const elementOf = (value: ValueToken) => byValue.getOrInsertComputed(value, (): SetElement => ({ value, adds: [] }));
  for (const add of operations) {
    if (add.f !== 'add') continue;
    if (add.outcome === 'fail') elementOf(add.value).failedAdd ??= add;
    else elementOf(add.value).adds.push(add);
  }
  const proven: SetElement[] = [];
  for (const operation of operations.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.end - b.end)) {
    for (const value of operation.f === 'add' ? [operation.value] : (operation.elements ?? [])) {
      const element = elementOf(value);
      // An element that should not exist is reported as such. Other reads are right to lack it.
      if (element.proof !== undefined || !(isPreloaded || wasAddedBefore(element, operation.end))) continue;
      element.proof = operation;
      proven.push(element);
    }
  }
  return { byValue, proven, provenAt: proven.map(({ proof }) => proof!.end) };
}

export function wasAddedBefore({ adds }: SetElement, event: number): boolean {
  return adds.length > 0 && adds[0].invoke < event;
}

/** Elements that a read lacks: how many, and the first few. */
export interface MissingElements {
  count: number;
  examples: SetElement[];
}

const MAX_EXAMPLES = 5;

/**
 * Finds the elements that were proven before `event` and that a read lacks. It counts the present ones and subtracts,
 * so the time depends on the size of the read and not on the number of missing elements.
 */
export function findMissingElements(index: ElementIndex, read: WorkloadOperation, event: number): MissingElements {
  const present = new Set(read.elements);
  let count = firstAbove(index.provenAt, event);
  for (const value of present) if ((index.byValue.get(value)!.proof?.end ?? Infinity) <= event) count--;
  const examples: SetElement[] = [];
  for (let at = 0; examples.length < Math.min(count, MAX_EXAMPLES); at++)
    if (!present.has(index.proven[at].value)) examples.push(index.proven[at]);
  return { count, examples };
}
