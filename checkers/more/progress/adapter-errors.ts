import { isUnavailableCode } from '../../../src/history/error-codes.js';
import { TIMED_OUT } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import type { FindingsBuilder } from '../../base/findings.js';
import { formatWait } from '../../diagnosis/gave-up.js';
import { MIN_RECOVERY_ATTEMPTS } from '../../evidence/availability/thresholds.js';
import { lastErrorsOf } from '../../evidence/calls/last-errors.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { clientOperationsOf, ENDED_INFO } from '../../evidence/calls/operations.js';
import { describeCalm, faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { faultLookupOf } from '../../evidence/faults/fault-lookup.js';
import { addressedNodeOf } from '../../evidence/members/asked-members.js';

/**
 * An adapter replies with an error when its member does not, so such a reply shows no progress. It is no violation either,
 * because the mistake may be the adapter's, unless the member has stayed silent for long.
 */

/** Returns the operations that an adapter ended with such an error. */
export function findAdapterErrorReplies(history: History): Set<number> {
  if (!traitsOf(history.header.spec).hasAdapterErrors) return new Set();
  return new Set(
    [...lastErrorsOf(history)].flatMap(([operation, { code }]) =>
      isUnavailableCode(code) && operationClassesOf(history)[operation].cause !== 'own' ? operation : [],
    ),
  );
}

/** Leaves a rule unchecked if the clients, or the final reads, got only such errors in the end. */
export function checkAdapterErrors({ history, unjudged }: FindingsBuilder, errors: ReadonlySet<number>): void {
  if (errors.size === 0) return;
  const { invoke, end, ending, at, isHarness } = clientOperationsOf(history);
  const own = [...invoke.keys()].filter((i) => !isHarness(i));
  const finalReads = [...invoke.keys()].filter((i) => isHarness(i) && i > (own.at(-1) ?? -1));
  const leaveUnchecked = (rule: string, what: string, last: number, reason: 'ambiguous' | 'vacuous' = 'ambiguous') =>
    unjudged(rule, reason, `${what} ended with an error or a timeout, last: ${history.why(end[last])}`, 'only-errors');

  // If the members serve the final reads, a fault that has hit the only request leaves nothing in doubt, and nothing to check.
  const isStarved =
    own.length === 1 && faultLookupOf(history)(invoke[own[0]], end[own[0]]) && finalReads.some((i) => !errors.has(i));
  if (own.length > 0 && own.every((i) => errors.has(i)))
    return leaveUnchecked('unanswered', 'every operation', own.at(-1)!, isStarved ? 'vacuous' : 'ambiguous');
  if (finalReads.length > 0) {
    if (finalReads.every((i) => errors.has(i))) leaveUnchecked('silent', 'every final read', finalReads.at(-1)!);
    return;
  }
  const { lastEnd } = faultImpactOf(history);
  // Without final reads, look at the clients' last unbroken series of errors, after the last fault has ended.
  const failed = own.slice(own.findLastIndex((i) => !errors.has(i)) + 1).filter((i) => invoke[i] > lastEnd);
  // A follower may refuse every request, and an adapter may report a refusal such as "sold out" as a definite error.
  const countMembers = (operations: number[]) => new Set(operations.map((i) => at[i])).size;
  const isOutage = countMembers(failed) === countMembers(own) && failed.some((i) => ending[i] === ENDED_INFO);
  if (isOutage && failed.length >= MIN_RECOVERY_ATTEMPTS)
    leaveUnchecked('unanswered', `each of the last ${failed.length} operations`, failed.at(-1)!);
}

/** How long a member may stay silent in a run without `limits.patience`, in ns. */
const MAX_SILENCE = 10e9;

/** Leaves a rule unchecked if every request to one member timed out in the end. A follower may refuse, but must answer. */
export function checkSilentMembers({ history, unjudged }: FindingsBuilder, errors: ReadonlySet<number>): void {
  if (errors.size === 0) return;
  const { invoke, end, isHarness } = clientOperationsOf(history);
  const bodies = lastErrorsOf(history);
  const { lastEnd } = faultImpactOf(history);
  const undisturbed = [...invoke.keys()].filter((i) => invoke[i] > lastEnd && end[i] >= 0);
  for (const [member, operations] of Map.groupBy(undisturbed, (i) => addressedNodeOf(history, invoke[i]))) {
    const timeouts = operations.slice(operations.findLastIndex((i) => bodies.get(i)?.[TIMED_OUT] !== true) + 1);
    // With a long timeout, the final reads have no time for a second attempt.
    if (timeouts.length < MIN_RECOVERY_ATTEMPTS && !timeouts.some(isHarness)) continue;
    const length = history.time[end[timeouts.at(-1)!]] - history.time[invoke[timeouts[0]]];
    if (length < (history.header.patience ?? MAX_SILENCE)) continue;
    const why = `the last ${timeouts.length === 1 ? 'request' : `${timeouts.length} requests`} to ${member} timed out, in ${formatWait(length)} ${describeCalm(history)}. See its log. If it is only slow, raise limits.timeout. If a member may ignore requests, add "progress: {everyNode: false}" to the checks`;
    unjudged('unrecovered', 'ambiguous', why, 'only-errors');
  }
}
