/**
 * After the last fault, a system may stay broken in three ways, and each violates `unrecovered`:
 *
 *     no node serves a kind of operation       an outage without `silentNode`
 *     one node never replies to it             an outage with `silentNode`, unless nodes may ignore requests
 *     it keeps failing for some keys           stuck keys
 *
 * Errors that may be regular refusals, such as "sold out", prove nothing (`mayBeDeclined`, `mayBeFull`). The calm phase is the part
 * of the workload that follows the faults.
 */

import { hasConflictStatus } from '../../../src/history/conflict-statuses.js';
import { isDefiniteError, isUnavailableCode } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import { formatErrorRow, quoteReply } from '../../diagnosis/error-rows.js';
import { formatWait } from '../../diagnosis/gave-up.js';
import { type LastingOutage, lastingOutagesOf } from '../../evidence/availability/recovery.js';
import { describeStuckKeys, type StuckKey, stuckKeysOf } from '../../evidence/availability/stuck-keys.js';
import { lastErrorsOf } from '../../evidence/calls/last-errors.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { describeCalm, faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { addressedNodeOf } from '../../evidence/members/asked-members.js';

/** Reports the outages that outlasted `limits.patience`. Without that limit, nothing says how long a recovery may take. */
export function checkRecovery(findings: FindingsBuilder, needsEveryNode: boolean): void {
  const { history } = findings;
  const { patience } = history.header;
  if (patience === undefined) return;
  const lasting = stuckKeysOf(history).filter(({ length, mayBeFull }) => length >= patience && !mayBeFull);
  const stuck = lasting.filter(({ key }) => key !== '');
  const ofStuckKeys = new Set(stuck.flatMap(({ attempts }) => attempts));
  const outages = lastingOutagesOf(history).filter(
    ({ outlastsPatience, mayBeDeclined, silentNode, attempts }) =>
      outlastsPatience &&
      (silentNode === undefined ? !mayBeDeclined : needsEveryNode) &&
      // A calm phase ends with the keys that are stuck, so that their whole kind of operation seems to fail.
      !(silentNode === undefined && attempts.every((i) => ofStuckKeys.has(i))),
  );
  for (const outage of outages) report(findings, outage);
  const others = lasting.filter(({ name }) => !outages.some((one) => one.name === name));
  if (others.length > 0) reportStuckKeys(findings, others);
}

function reportStuckKeys({ history, violation }: FindingsBuilder, stuck: readonly StuckKey[]): void {
  const { invoke, end } = clientOperationsOf(history);
  const [{ name, attempts, length }] = stuck;
  const last = attempts.at(-1)!;
  const failure = (i: number, verb: string) =>
    step(
      `${nodeAt(history, invoke[i])}'s "${name}" ${verb}: ${history.why(end[i]) || quoteReply(history, i)}`,
      invoke[i],
      end[i],
    );
  violation(
    'unrecovered',
    `${describeStuckKeys(stuck)}. ${pluralize(attempts.length, 'attempt')} failed in ${formatWait(length)} ${describeCalm(history)}. If recovery may take longer, raise limits.patience${suggestRefusal(history, last)}.`,
    step('the last fault is over', faultImpactOf(history).lastEnd),
    failure(attempts[0], 'fails'),
    failure(last, 'still fails'),
  );
}

/** A user's system may have given a code a meaning of its own, such as a full quota. */
function suggestRefusal(history: History, operation: number): string {
  if (hasConflictStatus(operationClassesOf(history)[operation].reply))
    return `. If that status is a regular refusal, add ${formatErrorRow(history, operation, 'refused')} to the system file`;
  const { code } = lastErrorsOf(history).get(operation) ?? {};
  const mayBeRefusal = history.header.spec.definedAt !== undefined && isDefiniteError(code) && !isUnavailableCode(code);
  return mayBeRefusal
    ? `. If error ${code} is a regular refusal, add "errors: {${code}: refused}" to the system file`
    : '';
}

function report({ history, violation }: FindingsBuilder, outage: LastingOutage): void {
  const { name, silentNode, since, lastSuccess, attempts } = outage;
  const { invoke, end, ending, args } = clientOperationsOf(history);
  const { lastEnd } = faultImpactOf(history);
  const first = attempts[0];
  const last = attempts.at(-1)!;
  const what =
    silentNode === undefined ? `no node serves "${name}" any more` : `${silentNode} does not reply to "${name}"`;
  const length = formatWait(history.time[end[last]] - history.time[since]);
  const describe = (i: number) => `${nodeAt(history, invoke[i])}'s "${name}" at ${addressedNodeOf(history, invoke[i])}`;
  const failure = (i: number, verb: string) =>
    step(`${describe(i)} ${verb}: ${history.why(end[i])}`, invoke[i], end[i]);
  const before = [
    ...(lastSuccess === undefined ? [] : [{ text: `${describe(lastSuccess)} is answered`, row: end[lastSuccess] }]),
    { text: 'the last fault is over', row: lastEnd },
  ].sort((a, b) => a.row - b.row);
  const isServed = ending.some((one, i) => one === ENDED_OK && args(i).do === name);
  const mayBeFollower = silentNode !== undefined && lastSuccess === undefined && isServed;
  const advice = mayBeFollower
    ? 'It has never replied to one, but another node has. If a node may ignore requests, add "progress: {everyNode: false}" to the checks'
    : `If recovery may take longer, raise limits.patience${suggestRefusal(history, last)}`;
  violation(
    'unrecovered',
    `${what}. ${pluralize(attempts.length, 'attempt')} failed in ${length} ${describeCalm(history)}. ${advice}.`,
    ...before.map(({ text, row }) => step(text, row)),
    failure(first, 'fails'),
    failure(last, 'still fails'),
  );
}
