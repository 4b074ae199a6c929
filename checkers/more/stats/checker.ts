/**
 * A kind of operation that never succeeded is a violation only if nothing excuses that. In a run in which writes succeed:
 *
 *     all 20 compare-and-sets found another value       no finding, because that may be chance
 *     all 300 of them did                               a violation
 *     all 5 reads timed out during a partition          not checked, because the fault may be the cause
 *
 * The other excuses are slowness, followers that refuse requests, and an aborted run.
 */

import { isFinalAnswerCode, isUnavailableCode } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Checker, type Findings, livenessRules } from '../../base/checker.js';
import { createFindings, step } from '../../base/findings.js';
import type { UnknownReason } from '../../base/verdict.js';
import { DECLINED, operationEffectsOf } from '../../evidence/calls/operation-effects.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../../evidence/calls/operations.js';
import { lastRepliesOf } from '../../evidence/calls/replies.js';
import { nodeAt, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { faultLookupOf } from '../../evidence/faults/fault-lookup.js';

/** Jepsen's `stats` checker. Without it, a node that rejects every write would be trivially consistent. */
export const stats: Checker = {
  name: 'stats',
  readsAnyOperation: true,
  says: 'every kind of operation succeeds at least once',
  rules: livenessRules({ 'never-succeeded': 'every kind of operation that clients complete succeeds at least once' }),
  needs: { operations: 'a client operation' },
  check,
};

/**
 * A correct store rejects most compare-and-sets, and all of them until something is written. Fewer rejections in a row than
 * this may be chance, so they are left to the account of what the run exercised.
 */
const MIN_FAILED_COMPARISONS = 50;
/** A search has thousands of runs, so it meets rarer coincidences. Its scenarios have `limits.patience`. */
const MIN_FAILED_COMPARISONS_IN_SEARCH = 200;

/**
 * A node may fail an operation during a fault, and for a while after it, as during an election. Once faults have hit, a kind
 * of operation must therefore have failed this often outside them.
 */
const MIN_UNDISTURBED_FAILURES = 10;

/** The completed attempts of the operations with one name. */
interface AttemptCounts {
  attempts: number;
  ok: number;
  /** Attempts that the system answered by refusing them, such as a failed compare-and-set. */
  declined: number;
  /** Attempts that overlapped no fault. */
  undisturbed: number;
  /** Undisturbed attempts that were not declined. */
  unexplained: number;
  /** The index of the last attempt among the operations. */
  last: number;
}

function check(history: History): Findings {
  const findings = createFindings(history);
  const { invoke, end } = clientOperationsOf(history);
  const kinds = countAttemptsByName(history);
  const hasWritten = (kinds.get('write')?.ok ?? 0) > 0;
  let operations = 0;
  for (const [name, counts] of kinds) {
    const { attempts, ok, declined, last } = counts;
    operations += attempts;
    if (ok > 0) continue;

    const mayDeclineByChance = declined < MIN_FAILED_COMPARISONS || !hasWritten;
    if (mayDeclineByChance && declined === attempts) continue;
    const isInSearch = history.header.patience !== undefined;
    if (isInSearch && declined > 0 && declined < MIN_FAILED_COMPARISONS_IN_SEARCH) continue;

    const excuse = findExcuse(history, name, counts, mayDeclineByChance);
    if (excuse !== undefined) {
      findings.unjudged('never-succeeded', excuse.reason, `"${name}" never succeeded, but ${excuse.clause}`);
      continue;
    }
    const why = history.why(end[last]) || 'no reason recorded';
    findings.violation(
      'never-succeeded',
      `"${name}" never succeeded in ${pluralize(attempts, 'attempt')}. The last one ended with: ${why}`,
      step(`${nodeAt(history, invoke[last])} makes the last attempt`, invoke[last], end[last]),
    );
  }
  return findings.done({ operations });
}

function countAttemptsByName(history: History): Map<string, AttemptCounts> {
  const { count, invoke, end, ending, name: nameOf, isHarness } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  const isDisturbed = faultLookupOf(history);
  const kinds = new Map<string, AttemptCounts>();
  for (let i = 0; i < count; i++) {
    if (isHarness(i) || end[i] < 0) continue;
    const kind = kinds.getOrInsertComputed(String(nameOf(i)), () => ({
      attempts: 0,
      ok: 0,
      declined: 0,
      undisturbed: 0,
      unexplained: 0,
      last: i,
    }));
    kind.attempts++;
    kind.ok += Number(ending[i] === ENDED_OK);
    kind.declined += Number(effects[i] === DECLINED);
    const isUndisturbed = !isDisturbed(invoke[i], end[i]);
    kind.undisturbed += Number(isUndisturbed);
    kind.unexplained += Number(isUndisturbed && effects[i] !== DECLINED);
    kind.last = i;
  }
  return kinds;
}

/** Returns why a correct system may never have completed an operation with this name successfully. */
function findExcuse(
  history: History,
  name: string,
  { attempts, declined, undisturbed, unexplained, last }: AttemptCounts,
  mayDeclineByChance: boolean,
): { reason: UnknownReason; clause: string } | undefined {
  // Faults and slowness explain errors and timeouts, but not that every attempt was answered and declined.
  if (declined < attempts) {
    // Declined attempts count against the system only if they are too many for chance.
    const failuresOutsideFaults = mayDeclineByChance ? unexplained : undisturbed;
    const hasHadFault = faultLookupOf(history)(-1, clientOperationsOf(history).end[last]);
    if (hasHadFault && failuresOutsideFaults < MIN_UNDISTURBED_FAILURES)
      return { reason: 'vacuous', clause: 'faults may be the cause' };
    if (isWithinPatience(history, last)) return { reason: 'vacuous', clause: 'the system may only be slow' };
  }
  if (mayDeclineByChance && declined + countRefusalsByFollowers(history, name) === attempts)
    return { reason: 'vacuous', clause: 'followers may have refused it' };

  // An adapter is the user's code that calls an unmodified server. In an aborted run, the errors may be its own.
  const { unsettled } = runMilestonesOf(history);
  const wasAborted = unsettled >= 0 && history.why(unsettled) !== '';
  if (wasAborted && traitsOf(history.header.spec).hasAdapterErrors)
    return { reason: 'incomplete-history', clause: 'the run was aborted' };
  return undefined;
}

/** A node that serves no update and says that it is unavailable may be a follower, unless all nodes do that. */
function countRefusalsByFollowers(history: History, name: string): number {
  const { count, at, end, ending, args, isHarness } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  const replies = lastRepliesOf(history);
  const addressed = Array.from({ length: count }, (_, i) => i).filter((i) => !isHarness(i) && at[i] >= 0);
  const served = addressed.filter((i) => ending[i] === ENDED_OK || effects[i] === DECLINED);
  const leaders = new Set(served.filter((i) => isUpdateIn(history.header.spec, args(i))).map((i) => at[i]));
  const refused = addressed.filter((i) => {
    const reply = ending[i] === ENDED_FAIL && !leaders.has(at[i]) ? replies.get(end[i]) : undefined;
    return reply !== undefined && isUnavailableCode(history.body(reply.row).code);
  });
  if (new Set(refused.map((i) => at[i])).size === history.header.nodes.length) return 0;
  return refused.filter((i) => args(i).do === name).length;
}

/** Whether an operation failed in a way that more time may cure, before `limits.patience` had passed since the last fault. */
function isWithinPatience(history: History, operation: number): boolean {
  const { time, header } = history;
  if (header.patience === undefined) return false;
  const row = clientOperationsOf(history).end[operation];
  const reply = lastRepliesOf(history).get(row);
  if (reply !== undefined && isFinalAnswerCode(history.body(reply.row).code)) return false;
  return time[row] - time[Math.max(0, faultImpactOf(history).lastEnd)] < header.patience;
}
