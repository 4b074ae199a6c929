import type { History } from '../../../src/history/history.js';
import type { WorkloadOperation } from '../../../src/history/workload-log.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import {
  createFindings,
  type Explanation,
  type FindingsBuilder,
  step,
  unsupportedFindings,
} from '../../base/findings.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { findFinalPhase, formatServingNode } from '../../evidence/workloads/final-phase.js';
import { formatWorkloadValue, type WorkloadObject, workloadOf } from '../../evidence/workloads/objects.js';
import {
  type ElementIndex,
  findMissingElements,
  indexElements,
  type MissingElements,
} from '../../evidence/workloads/set-elements.js';
import { checkReadContents } from './contents.js';

/**
 * Checks grow-only sets and broadcasts, element by element. It covers Jepsen's `set` and `set-full`, with one
 * difference: the final read of every client counts, not only the one that was invoked last.
 */
export const growOnlySet: Checker = {
  name: 'set',
  says: 'a grow-only set or a broadcast keeps every acknowledged element and invents none',
  rules: safetyRules({
    lost: 'every final read contains each element that was acknowledged or read before it began',
    diverged: 'the final reads of all clients return the same elements',
    unexpected: 'a read returns only elements that a client has added',
    'failed-add': 'no read returns an element whose add failed',
    duplicate: 'a read returns an element at most as often as it was added',
    'stale-read': 'with strong consistency, every read contains each element that was acknowledged or read before it',
  }),
  needs: { elements: 'an added element, followed by a read' },
  evidence: 'the test waited for the system to converge, and then every client read the set',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      consistency: {
        description: 'Whether reads before the final ones may be stale (eventual) or not (strong).',
        enum: ['eventual', 'strong'],
        default: 'eventual',
      },
    },
  },
  check,
};

function check(history: History, { consistency }: Record<string, unknown>): Findings {
  const sets = workloadOf(history, 'set');
  if (sets === undefined) return unsupportedFindings(growOnlySet, 'the history has no operations on a set');
  const findings = createFindings(history);
  const isStrong = consistency === 'strong';
  const counts = { sets: sets.length, elements: 0, reads: 0, 'final reads': 0, 'stale reads': 0 };
  for (const set of sets) {
    const reads = set.operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
    // A successful read of a set has a `value` only if it returned something else than a collection.
    if (reads.some(({ value }) => !Number.isNaN(value))) {
      findings.unjudged('lost', 'incomplete-history', `a read${set.ofKey} did not return a list of elements`);
      continue;
    }
    const index = indexElements(set.operations, set.log.isPreloaded);
    checkReadContents(set, reads, index, findings);
    const finalReads = checkFinalReads(set, index, isStrong, findings);
    for (const read of reads) {
      if (finalReads.has(read)) continue;
      const missing = findMissingElements(index, read, read.invoke);
      if (missing.count === 0) continue;
      counts['stale reads']++;
      if (isStrong) findings.lazyViolation('stale-read', () => explainMissing(history, set, 'read', read, missing));
    }
    const lastReadEnd = reads.reduce((last, { end }) => Math.max(last, end), -1);
    counts.elements += index.provenAt.filter((event) => event <= lastReadEnd).length;
    counts.reads += reads.length;
    counts['final reads'] += finalReads.size;
  }
  if (!isStrong && counts['stale reads'] > 0)
    findings.warn(
      `eventual consistency allows the ${pluralize(counts['stale reads'], 'stale read')} in this history; the model set-full-linearizable does not`,
    );
  return findings.done(counts);
}

/**
 * Checks that the set converged, and returns its final reads.
 *
 * `hadTime` says whether the history shows that the system had time to converge. If it is `no`, and consistency is eventual, only
 * the very last read can prove that an element is lost. Reads that merely differ are a violation only if it is `yes`.
 */
function checkFinalReads(
  set: WorkloadObject,
  index: ElementIndex,
  isStrong: boolean,
  findings: FindingsBuilder,
): Set<WorkloadOperation> {
  const { history } = findings;
  const { reads, hadTime, gap, gapCode } = findFinalPhase(history, set);
  // With strong consistency every read is checked in full, so the verdict does not depend on final reads.
  if (gap !== undefined && !isStrong && index.proven.length > 0) findings.unjudged('lost', 'ambiguous', gap, gapCode);
  const lastRead = reads.at(-1);
  for (const read of reads) {
    const lost = findMissingElements(index, read, read.invoke);
    // These also include the elements of indefinite adds that only a concurrent or later read returned.
    const missing = findMissingElements(index, read, history.length);
    if (lost.count > 0 && (isStrong || hadTime !== 'no' || read === lastRead)) {
      findings.lazyViolation('lost', () => explainMissing(history, set, 'final read', read, lost));
    } else if (missing.count > 0 && hadTime === 'yes') {
      findings.lazyViolation('diverged', () => explainMissing(history, set, 'final read', read, missing));
    } else if (missing.count > 0 && !isStrong) {
      const why = `the last reads${set.ofKey} differ, but the log does not show that the system had time to converge`;
      findings.unjudged('diverged', 'ambiguous', why);
    }
  }
  return new Set(reads);
}

function explainMissing(
  history: History,
  { log, ofKey }: WorkloadObject,
  noun: string,
  read: WorkloadOperation,
  { count, examples }: MissingElements,
): Explanation {
  const names = examples.map(({ value }) => formatWorkloadValue(log, value));
  const more = count > names.length ? ` and ${count - names.length} more` : '';
  const proof = examples[0].proof!;
  const reader = nodeAt(history, read.invoke);
  const witness = nodeAt(history, proof.invoke);
  const when = proof.end < read.invoke ? ' before that read began' : '';
  const atNode = formatServingNode(history, read);
  const isAdd = proof.f === 'add';
  const fact = isAdd ? `The add of ${names[0]} was acknowledged` : `${witness} read element ${names[0]}`;
  const proofText = isAdd ? `${witness} adds ${names[0]}` : `${witness} reads ${names[0]}`;
  return [
    `${reader}'s ${noun}${ofKey}${atNode} lacks ${count === 1 ? 'element' : 'elements'} ${names.join(', ')}${more}. ${fact}${when}.`,
    step(proofText, proof.invoke, proof.end),
    step(
      `${reader} reads ${pluralize(read.elements?.length ?? 0, 'element')}${atNode}, without ${names[0]}`,
      read.invoke,
      read.end,
    ),
  ];
}
