import type { History } from '../../src/history/history.js';
import { isExactNumber, sumExact } from '../../src/support/exact-numbers.js';
import type { Findings } from '../base/checker.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { clientOperationsOf, ENDED_FAIL } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { runMilestonesOf } from '../evidence/events/incarnations.js';
import { isPrintedEvent, memberEvidenceOf, warnStillActive } from '../evidence/members/member-order.js';
import type { SnapshotContext } from './analysis.js';
import { isSnapshotRequest } from './names.js';
import { readReportedSnapshots, readReturnedSnapshots } from './shown-snapshots.js';
import { checkShownTotals } from './shown-totals.js';

/**
 * `checkSteps` checks every step of the algorithm, which takes each member's own events and messages, in their true order. Printed
 * lines need not be in that order, so for them it only explains a wrong total.
 *
 * The weaker check, `totals`, needs only the snapshots that members return to clients or report as events:
 *
 *     the reports do not show every step      the totals
 *     they do, in the event file              the steps, unless a returned snapshot has a wrong total
 *     they do, in printed lines               the totals, or the steps if those explain a wrong total
 */
export function checkMemberSnapshots(history: History, checkSteps: () => Findings): Findings {
  const { snapshots: spec, transit } = history.header.spec;
  const returned = readReturnedSnapshots(history);
  const reported = readReportedSnapshots(history);
  const { ending } = clientOperationsOf(history);
  // If no snapshot has begun, the members had nothing to report.
  const hasBegun =
    ending.some((one, i) => one !== ENDED_FAIL && isSnapshotRequest(history, i)) ||
    history.types.includes(spec!.marker ?? '');
  if (returned.length + reported.length === 0 && hasBegun && spec!.channel !== undefined) return checkSteps();
  const totals = checkShownTotals(history, returned.length > 0 ? returned : reported);
  const states = reported.flatMap((snapshot) => snapshot.states);
  const hasSteps =
    states.length > 0 &&
    reported.every(({ channels }) => channels.every(({ row }) => isPlainChannel(history, row))) &&
    states.every(({ name, place, member }) => name !== '' && place === member) &&
    [spec!.marker ?? '', transit!.message].every((type) => receivedTypesOf(history).has(history.types.indexOf(type)));
  const hasWrongTotal = totals.violations.length > 0;
  if (!hasSteps || (returned.length > 0 && hasWrongTotal)) return totals;
  if (!states.some(({ row }) => isPrintedEvent(history, row))) return checkSteps();
  const steps = hasWrongTotal && !reported.some(({ isGuessed }) => isGuessed) ? checkSteps() : totals;
  return steps.violations.length > 0 ? steps : totals;
}

function isPlainChannel(history: History, row: number): boolean {
  const { snapshot, from, amount } = memberEvidenceOf(history)!.events.get(row)!.body!;
  return snapshot !== undefined && from !== undefined && isExactNumber(amount);
}

/** The rules that compare what a node recorded with the order of its messages. */
const MESSAGE_RULES = ['cut', 'state', 'channel', 'closing', 'marker', 'initiator', 'first-marker', 'told'];

/** Leaves the problems unchecked that members may only seem to have, because of what or when they reported. */
export function setAsideUncertainProblems(context: SnapshotContext): void {
  const { analysis, problems, findings } = context;
  const doubt = memberEvidenceOf(analysis.history) && findDoubt(context);
  if (doubt === undefined) return;
  const uncertain = problems.filter(({ rule }) => MESSAGE_RULES.includes(rule));
  if (uncertain.length > 0) findings.unjudged(MESSAGE_RULES, 'ambiguous', doubt);
  problems.splice(0, problems.length, ...problems.filter((problem) => !MESSAGE_RULES.includes(problem.rule)));
}

const receivedTypesOf = oncePerHistory(
  (history) => new Set(rowsOfKind(history, 'relay', 'deliver').map((row) => history.type[history.ref[row]])),
);

function findDoubt({ analysis, snapshot, members, channelStates, isComplete }: SnapshotContext): string | undefined {
  const { history, marker, transfer } = analysis;
  if (![marker, transfer].every((type) => receivedTypesOf(history).has(type)))
    return 'the members did not report both "send" and "recv" for their markers and transfers';
  if (!isComplete)
    return warnStillActive(history, runMilestonesOf(history).settled, `snapshot ${snapshot.name} was incomplete`);
  const total = sumExact([
    ...members.map(({ record }) => record!.balance),
    ...channelStates.map(({ amount }) => amount),
  ]);
  if (total !== sumExact(members.map(({ node }) => history.header.accounts[node.name]))) return undefined;
  if (!members.some(({ record }) => isPrintedEvent(history, record!.row))) return undefined;
  return `snapshot ${snapshot.name} has the right total, but the printed lines do not show its steps in the required order. Print each line under the lock that guards its action`;
}
