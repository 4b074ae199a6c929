import type { History } from '../../../src/history/history.js';
import type { ValueToken } from '../../../src/history/transactions/tokens.js';
import type { WorkloadOperation } from '../../../src/history/workload-log.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import { createFindings, step, unsupportedFindings } from '../../base/findings.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { formatWorkloadValue, workloadOf } from '../../evidence/workloads/objects.js';

/** Checks an ID generator. Generators with different keys may issue the same ID. */
export const uniqueIds: Checker = {
  name: 'unique-ids',
  says: 'an ID generator never issues the same ID twice',
  rules: safetyRules({ duplicate: 'no two successful requests return the same ID' }),
  needs: { comparisons: 'a generator that returned a second ID' },
  evidence: 'the history recorded the ID of every successful request',
  check,
};

function check(history: History): Findings {
  const generators = workloadOf(history, 'unique-ids');
  if (generators === undefined) return unsupportedFindings(uniqueIds, 'the history has no requests for IDs');
  const findings = createFindings(history);
  let ids = 0;
  let comparisons = 0;
  for (const { log, operations, ofKey } of generators) {
    const firstById = new Map<ValueToken, WorkloadOperation>();
    for (const request of operations) {
      if (request.outcome !== 'ok') continue;
      if (Number.isNaN(request.value)) {
        findings.unjudged('duplicate', 'ambiguous', `a successful request${ofKey} returned no ID`);
        continue;
      }
      ids++;
      if (firstById.size > 0) comparisons++;
      const first = firstById.get(request.value);
      if (first === undefined) {
        firstById.set(request.value, request);
        continue;
      }
      findings.lazyViolation('duplicate', () => {
        const id = formatWorkloadValue(log, request.value);
        const a = nodeAt(history, first.invoke);
        const b = nodeAt(history, request.invoke);
        return [
          `the ID ${id}${ofKey} was issued twice, ${a === b ? `both times to ${a}` : `to ${a} and to ${b}`}.`,
          step(`${a} receives ${id}`, first.invoke, first.end),
          step(`${b} receives ${id}`, request.invoke, request.end),
        ];
      });
    }
  }
  return findings.done({ ids, comparisons });
}
