import type { History } from '../../../src/history/history.js';
import type { WorkloadOperation } from '../../../src/history/workload-log.js';
import { sum } from '../../../src/support/numbers.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import {
  createFindings,
  type Explanation,
  type FindingsBuilder,
  step,
  unsupportedFindings,
} from '../../base/findings.js';
import type { UncheckedCode } from '../../base/verdict.js';
import { findReachableSums, type SumRange } from '../../engines/sums/reachable-sums.js';
import { nodeAt, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { finalReadsOf } from '../../evidence/replicas/final-reads.js';
import {
  type FinalPhase,
  findFinalPhase,
  formatServingNode,
  hasMarkedFinalRead,
} from '../../evidence/workloads/final-phase.js';
import { type WorkloadObject, workloadOf } from '../../evidence/workloads/objects.js';
import { createReadBounds, isInRange } from './bounds.js';

/**
 * Checks counters that start at 0. With strong consistency it bounds every read, as Jepsen's `counter` does. With
 * eventual consistency only the final reads must be current, as in Maelstrom's `g-counter` and `pn-counter`.
 */
export const counter: Checker = {
  name: 'counter',
  says: 'a counter reflects every acknowledged add exactly once, and no failed add',
  rules: safetyRules({
    'impossible-value': 'a read lies between the sums of the negative and of the positive adds that have begun',
    'stale-read': 'with strong consistency, a read reflects every add that was acknowledged before it began',
    'final-value': 'a final read is the sum of all acknowledged adds and some of the indefinite ones',
    diverged: 'the final reads of all clients return the same value',
  }),
  needs: { reads: 'a read that follows an acknowledged add other than 0' },
  evidence: 'the test waited for the system to converge, and then every client read the counter',
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      consistency: {
        description:
          'Whether reads before the final ones may be stale (eventual) or not (strong). The default is eventual if the history marks its final reads.',
        enum: ['eventual', 'strong'],
      },
    },
  },
  check,
};

/** A counter with the adds that may have taken effect. */
interface Counter extends WorkloadObject {
  adds: WorkloadOperation[];
  isStrong: boolean;
}

function check(history: History, { consistency }: Record<string, unknown>): Findings {
  const objects = workloadOf(history, 'counter');
  if (objects === undefined) return unsupportedFindings(counter, 'the history has no operations on a counter');
  const findings = createFindings(history);
  const isStrong = consistency === undefined ? !isMeantToConverge(history, objects) : consistency === 'strong';
  const counts = { counters: objects.length, adds: 0, reads: 0, 'final reads': 0 };
  for (const object of objects) {
    const adds = object.operations.filter(({ f, outcome }) => f === 'add' && outcome !== 'fail');
    const obstacle = whyUncheckable(object, adds);
    if (obstacle !== undefined) {
      findings.unjudged(Object.keys(counter.rules), 'ambiguous', obstacle);
      continue;
    }
    const phase = findFinalPhase(history, object);
    const wrongFinalReads = checkFinalReads({ ...object, adds, isStrong }, phase, findings);
    counts.reads += checkBounds({ ...object, adds, isStrong }, wrongFinalReads, findings);
    counts.adds += adds.length;
    counts['final reads'] += phase.reads.length;
  }
  return findings.done(counts);
}

/** A run's final reads are not marked after an untolerated fault, and may be missing if it did not settle. */
function isMeantToConverge(history: History, objects: readonly WorkloadObject[]): boolean {
  if (objects.some(({ operations }) => hasMarkedFinalRead(operations))) return true;
  if (history.header.host === 'import') return false;
  return finalReadsOf(history).operations.length > 0 || runMilestonesOf(history).settled < 0;
}

function whyUncheckable({ log, ofKey }: WorkloadObject, adds: readonly WorkloadOperation[]): string | undefined {
  if (log.isPreloaded) return 'only counters that start at 0 can be checked';
  if (adds.some(({ value }) => !Number.isInteger(value))) return `an add${ofKey} has no integer amount below 2^53`;
  const magnitude = sum(adds.map(({ value }) => Math.abs(value)));
  return Number.isSafeInteger(magnitude) ? undefined : `the adds${ofKey} sum to 2^53 or more`;
}

/** Checks the reads that are not yet reported. Returns the number of reads that follow an acknowledged add. */
function checkBounds(object: Counter, reported: ReadonlySet<WorkloadOperation>, findings: FindingsBuilder): number {
  const { adds, operations, ofKey, isStrong } = object;
  const boundsOf = createReadBounds(adds);
  const firstAck = adds.reduce(
    (first, { outcome, end, value }) => (outcome === 'ok' && value !== 0 ? Math.min(first, end) : first),
    Infinity,
  );
  let count = 0;
  for (const read of operations) {
    if (read.f !== 'read' || read.outcome !== 'ok') continue;
    const { possible, current } = boundsOf(read);
    const expected = isStrong ? current : possible;
    if (!Number.isInteger(read.value)) {
      // A database returns nil for a counter that does not exist yet.
      if (!Number.isNaN(read.value) || !isInRange(expected, 0))
        findings.unjudged('impossible-value', 'incomplete-history', `a read${ofKey} did not return an integer`);
      continue;
    }
    if (read.invoke > firstAck) count++;
    if (isInRange(expected, read.value) || reported.has(read)) continue;
    const rule = isInRange(possible, read.value) ? 'stale-read' : 'impossible-value';
    findings.lazyViolation(rule, () => explainRead(findings.history, object, 'read', read, [expected]));
  }
  return count;
}

/**
 * Checks that the counter converged to a possible sum. Returns the reads that it reported.
 *
 * An add is indefinite (`info`) if its outcome is unknown. With acknowledged adds of 1 and 2 and an indefinite one of 10, a final
 * read must return 3 or 13. `phase.hadTime` says whether the history shows that the system had time to converge. With eventual
 * consistency, a wrong sum is excused if that is `no`. Two possible sums that differ are a violation only if it is `yes`.
 */
function checkFinalReads(object: Counter, phase: FinalPhase, findings: FindingsBuilder): Set<WorkloadOperation> {
  const { history } = findings;
  const { adds, ofKey, isStrong } = object;
  const wrong = new Set<WorkloadOperation>();
  // With strong consistency every read is bounded, so the verdict does not depend on final reads.
  const markUnconverged = (why: string, code?: UncheckedCode) => {
    if (!isStrong && adds.length > 0) findings.unjudged('final-value', 'ambiguous', why, code);
  };
  if (phase.gap !== undefined) markUnconverged(phase.gap, phase.gapCode);
  const reads = phase.reads.filter(({ value }) => Number.isInteger(value));
  if (reads.length < phase.reads.length) markUnconverged(`a final read${ofKey} did not return an integer`);
  if (reads.length === 0) return wrong;

  const amountsOf = (outcome: string) => adds.filter((add) => add.outcome === outcome).map(({ value }) => value);
  const sums = findReachableSums(sum(amountsOf('ok')), amountsOf('info'));
  if (sums === undefined)
    findings.unjudged('final-value', 'precondition', `the indefinite adds${ofKey} have too many possible sums`);
  const tooEarly = `the last reads${ofKey} are not settled, but the log does not show that the system had time to converge`;
  for (const read of reads) {
    if (sums === undefined || sums.some((range) => isInRange(range, read.value))) continue;
    if (phase.hadTime === 'no' && !isStrong) {
      markUnconverged(tooEarly);
      continue;
    }
    wrong.add(read);
    findings.lazyViolation('final-value', () => explainRead(history, object, 'final read', read, sums));
  }

  const [first, ...others] = reads.filter((read) => !wrong.has(read));
  const other = others.find(({ value }) => value !== first.value);
  if (other !== undefined && phase.hadTime !== 'yes') markUnconverged(tooEarly);
  else if (other !== undefined) {
    const a = nodeAt(history, first.invoke);
    const b = nodeAt(history, other.invoke);
    const summary = `the final reads${ofKey} disagree: ${a} read ${first.value}, and ${b} read ${other.value}.`;
    findings.violation('diverged', summary, readStep(history, first), readStep(history, other));
  }
  return wrong;
}

const MAX_LISTED_RANGES = 4;
const MAX_LISTED_ADDS = 30;

function explainRead(
  history: History,
  { adds, ofKey, isStrong }: Counter,
  noun: string,
  read: WorkloadOperation,
  expected: readonly SumRange[],
): Explanation {
  const ranges = expected.slice(0, MAX_LISTED_RANGES).map(({ min, max }) => (min === max ? min : `${min} to ${max}`));
  const more = expected.length > ranges.length ? ', or one of the larger possible sums' : '';
  const acknowledged = adds.filter(({ outcome, end }) => outcome === 'ok' && end < read.invoke);
  const open = adds.filter(({ invoke }) => invoke < read.end).length - acknowledged.length;
  const total = sum(acknowledged.map(({ value }) => value));
  const openText = open === 0 ? '' : `, and ${pluralize(open, 'other add')} may have taken effect`;
  const staleText = isStrong || noun !== 'read' ? '' : ' The range allows for a stale read that lacks any of them.';
  const terms = acknowledged.filter(({ value }) => value !== 0);
  const last = terms.at(-1) ?? acknowledged.at(-1);
  const isListed = terms.length > 1 && terms.length <= MAX_LISTED_ADDS;
  const sumText = isListed
    ? `. The acknowledged adds are ${terms.map(({ value }) => value).join(' + ')} = ${total}`
    : '';
  return [
    `${nodeAt(history, read.invoke)}'s ${noun}${ofKey}${formatServingNode(history, read)} returned ${read.value}. Expected ${ranges.join(' or ')}${more}. The adds acknowledged before it sum to ${total}${openText}.${staleText}${describeError(adds, read, expected)}`,
    step(
      `${last && nodeAt(history, last.invoke)} adds ${last?.value}, which is acknowledged before the read begins${sumText}`,
      last?.invoke,
      last?.end,
    ),
    readStep(history, read),
  ];
}

/** With negative adds, a low value may as well come from an add that counted twice. */
function describeError(
  adds: readonly WorkloadOperation[],
  { value }: WorkloadOperation,
  expected: readonly SumRange[],
): string {
  if (value < 0 || adds.some((add) => add.value < 0)) return '';
  const { min } = expected[0];
  const { max } = expected.at(-1)!;
  if (value < min) return ` The counter is at least ${min - value} too low, so it lacks an acknowledged add.`;
  return value > max
    ? ` The counter is at least ${value - max} too high, as if an add counted twice or a failed one counted.`
    : '';
}

function readStep(history: History, { invoke, end, value }: WorkloadOperation) {
  return step(`${nodeAt(history, invoke)} reads ${value}`, invoke, end);
}
