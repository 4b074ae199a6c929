import type { WorkloadOperation } from '../../../src/history/workload-log.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { formatWorkloadValue, type WorkloadObject } from '../../evidence/workloads/objects.js';
import { type ElementIndex, type SetElement, wasAddedBefore } from '../../evidence/workloads/set-elements.js';

/** Reports elements that a read must not contain, however stale it is. Each element is reported once. */
export function checkReadContents(
  { log, ofKey }: WorkloadObject,
  reads: readonly WorkloadOperation[],
  { byValue }: ElementIndex,
  findings: FindingsBuilder,
): void {
  const reported = new Set<SetElement>();
  const clientOf = ({ invoke }: WorkloadOperation) => nodeAt(findings.history, invoke);
  for (const read of reads) {
    const occurrences = new Map<SetElement, number>();
    for (const value of read.elements ?? []) {
      const element = byValue.get(value)!;
      occurrences.set(element, (occurrences.get(element) ?? 0) + 1);
    }
    for (const [element, times] of occurrences) {
      const isExpected = log.isPreloaded || wasAddedBefore(element, read.end);
      // Some systems keep one entry for each add, so an element that was added twice may appear twice.
      if ((isExpected && times <= Math.max(1, element.adds.length)) || reported.has(element)) continue;
      reported.add(element);
      const name = formatWorkloadValue(log, element.value);
      const observed = `${clientOf(read)}'s read${ofKey} returned element ${name}`;
      const readStep = step(`${clientOf(read)} reads ${name}`, read.invoke, read.end);
      const { failedAdd, adds } = element;
      if (isExpected) {
        findings.violation('duplicate', `${observed} more often than it was added (${times} times).`, readStep);
      } else if (failedAdd !== undefined && failedAdd.invoke < read.end) {
        const addStep = step(`${clientOf(failedAdd)}'s add of ${name} fails`, failedAdd.invoke, failedAdd.end);
        findings.violation('failed-add', `${observed}, but the add of that element failed.`, addStep, readStep);
      } else {
        const laterAdd = step(`the first add of ${name} begins only later`, adds[0]?.invoke);
        findings.violation('unexpected', `${observed}, which no client had added.`, readStep, laterAdd);
      }
    }
  }
}
