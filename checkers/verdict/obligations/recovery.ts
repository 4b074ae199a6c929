import type { History } from '../../../src/history/history.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { truncateMessage } from '../../base/findings.js';
import { isDefect, type Obligation, obligate } from '../../base/obligation.js';
import { formatErrorRow } from '../../diagnosis/error-rows.js';
import { formatWait } from '../../diagnosis/gave-up.js';
import { isSentElsewhere } from '../../evidence/availability/node-answers.js';
import { type LastingOutage, lastingOutagesOf } from '../../evidence/availability/recovery.js';
import { describeStuckKeys, stuckKeysOf } from '../../evidence/availability/stuck-keys.js';
import { MIN_ATTEMPTS, MIN_FAILURES_IN_A_ROW, NOTABLE_OUTAGES } from '../../evidence/availability/thresholds.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { isExpected } from '../../evidence/calls/operation-steps.js';
import { clientOperationsOf, ENDED_INFO, ENDED_OK } from '../../evidence/calls/operations.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { countAnsweredAfter } from '../../evidence/exercise/exercise.js';
import { describeCalm, faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { findUntoleratedFault } from '../../evidence/faults/preconditions.js';
import { addressedNodeOf } from '../../evidence/members/asked-members.js';
import { finalReadsOf, hasEndedUnsettled } from '../../evidence/replicas/final-reads.js';
import { countExpectedFailures } from './operations.js';
import { isScenarioRun, operationSourceOf, type RunFacts, systemSourceOf } from './run-facts.js';

/** Lost data shows only if the system works after its faults, and something reads its final state. */
export function listRecoveryObligations(facts: RunFacts): Obligation[] {
  const { history } = facts;
  // A run that was cut short has its own reason.
  const hasHealed = isScenarioRun(history) && runMilestonesOf(history).healed >= 0;
  return [
    ...(hasHealed ? [requireLastingService(history), ...requireAnswerAfterFaults(facts)] : []),
    ...noteUnobservedWait(facts),
    ...noteUnsettled(facts),
    ...requireFinalState(facts),
  ];
}

function requireAnswerAfterFaults({ history, exercise, author, isSelection }: RunFacts): Obligation[] {
  const { afterFaults, operations, starved } = exercise;
  if (afterFaults === undefined || operations.tookEffect + operations.declined === 0) return [];
  const obligation = obligate('recovery', 'an operation succeeds after the faults', operationSourceOf(history));
  if (afterFaults.operations + afterFaults.finalReads > 0) return [obligation.met()];
  const afterFirst = countAnsweredAfter(history, faultImpactOf(history).firstEnd);
  const required =
    afterFirst.operations + afterFirst.finalReads === 0 &&
    starved &&
    operations.unanswered + operations.neverStarted - countExpectedFailures(history) >= MIN_ATTEMPTS;
  const { invoke, end } = clientOperationsOf(history);
  const tried = invoke.findLastIndex(
    (row, i) => row > faultImpactOf(history).lastEnd && end[i] >= 0 && !isExpected(history, i),
  );
  if (!required && tried >= 0 && author === 'user' && !isSelection && findUntoleratedFault(history) === undefined) {
    const group = 'every operation after the last fault or restart failed';
    const why = `${group}, last with "${truncateMessage(history.why(end[tried]))}". If recovery takes longer, set "calm: all" in the workload, or run longer after the fault has ended`;
    return [obligation.open(why, { group, cause: 'timing' })];
  }
  const why = required
    ? 'the faults left most operations unanswered, and none succeeded after a fault had ended. End the faults earlier, or run longer'
    : 'no operation succeeded after the last fault or restart, so recovery from it was not tested';
  return [obligation.open(why, { required, cause: 'starvation' })];
}

/** The clients of followers may finish last. That is no outage if the node that served after the last fault has not failed since. */
function wasLeftToFollowers(history: History, { lastSuccess, attempts }: LastingOutage): boolean {
  const { invoke } = clientOperationsOf(history);
  const nodeOf = (i: number) => addressedNodeOf(history, invoke[i]);
  return (
    lastSuccess !== undefined &&
    invoke[lastSuccess] > faultImpactOf(history).lastEnd &&
    attempts.every((i) => nodeOf(i) !== nodeOf(lastSuccess) && isSentElsewhere(history, i))
  );
}

/**
 * An outage violates `progress` only if the scenario says how long a recovery may take.
 *
 * Otherwise it can still leave the run undecided. An outage here is a kind of operation whose last attempts all failed. A few such
 * failures may be an election, so it counts only if it is notable, by its attempts and its duration, or unprovoked, with many
 * attempts in a run without faults. The outage of a single node (`silentNode`) is left to serving.ts.
 */
function requireLastingService(history: History): Obligation {
  const obligation = obligate('recovery', 'operations keep succeeding', operationSourceOf(history));
  const { invoke, ending, at } = clientOperationsOf(history);
  const open = lastingOutagesOf(history).flatMap((outage) => {
    const { name, silentNode, since, mayBeDeclined, outlastsPatience } = outage;
    const attempts = outage.attempts.filter((i) => !isExpected(history, i));
    const length = history.time[invoke[attempts.at(-1)!]] - history.time[since];
    const isNotable = NOTABLE_OUTAGES.some((least) => attempts.length >= least.attempts && length >= least.ns);
    // A system that stops working for no reason is no election, however fast its clients are.
    const needed = attempts.every((i) => ending[i] === ENDED_INFO) ? MIN_ATTEMPTS : MIN_FAILURES_IN_A_ROW;
    const isUnprovoked = faultImpactOf(history).lastEnd < 0 && !mayBeDeclined && attempts.length >= needed;
    if (silentNode !== undefined || !(isNotable || isUnprovoked) || wasLeftToFollowers(history, outage)) return [];
    // After a success without faults, a run of failures may be chance: in some designs, only the leader serves requests.
    const isFromFault = since === faultImpactOf(history).lastEnd && !mayBeDeclined;
    if (!isFromFault && !isUnprovoked && !outlastsPatience && attempts.length < MIN_FAILURES_IN_A_ROW) return [];
    const group = `"${name}" stopped succeeding`;
    const last = attempts.at(-1)!;
    const meaning = ending.some((one, i) => one === ENDED_OK && at[i] === at[last]) ? 'refused' : 'redirect';
    const advice =
      mayBeDeclined || (isUnprovoked && !isNotable && operationClassesOf(history)[last].cause !== 'timeout')
        ? `If its error is a normal answer, add ${formatErrorRow(history, last, meaning)} to the system file`
        : 'A workload with "calm: all" waits for a recovery';
    const why = `${group}: its last ${attempts.length} attempts failed, over ${formatWait(length)} ${describeCalm(history)}. ${advice}`;
    return obligation.open(why, { group, cause: outlastsPatience && mayBeDeclined ? 'defect' : 'starvation' });
  });
  return open.find(isDefect) ?? open[0] ?? requireWorkingKeys(history, obligation);
}

function requireWorkingKeys(history: History, obligation: ReturnType<typeof obligate>): Obligation {
  // Without faults, a key has no reason to fail for long, however fast its clients are.
  const isUnprovoked = faultImpactOf(history).lastEnd < 0;
  const stuck = stuckKeysOf(history).filter(
    ({ attempts, length }) =>
      NOTABLE_OUTAGES.some((least) => attempts.length >= least.attempts && length >= least.ns) ||
      (isUnprovoked && attempts.length >= MIN_FAILURES_IN_A_ROW),
  );
  if (stuck.length === 0 || findUntoleratedFault(history) !== undefined) return obligation.met();
  const [{ name, attempts, length, mayBeFull }] = stuck;
  const advice = mayBeFull
    ? `If that status is a regular refusal, such as "sold out", add ${formatErrorRow(history, attempts.at(-1)!, 'refused')} to the system file`
    : 'A workload with "calm: all" waits for a recovery';
  const cause = mayBeFull && length >= (history.header.patience ?? Infinity) ? 'defect' : 'starvation';
  const why = `${describeStuckKeys(stuck)}. Its last ${attempts.length} attempts failed, over ${formatWait(length)} ${describeCalm(history)}. ${advice}`;
  return obligation.open(why, { group: `"${name}" stopped succeeding for some keys`, cause });
}

function noteUnobservedWait({ exercise: { afterRecovery, finalReads } }: RunFacts): Obligation[] {
  if (afterRecovery === undefined) return [];
  const obligation = obligate('recovery', 'something is read after the recovery time', 'limits', false);
  const why =
    'nothing was read after "limits.recovery", so data lost in that time would go unnoticed. Give the system a "finalRead"';
  return [afterRecovery.finalReads > 0 || finalReads?.by === 'harness' ? obligation.met() : obligation.note(why)];
}

function noteUnsettled({ history, exercise: { operations } }: RunFacts): Obligation[] {
  const { unsettled } = runMilestonesOf(history);
  if (unsettled < 0 || operations.due === operations.neverStarted) return [];
  const cause = history.why(unsettled) === '' ? 'the system never settled' : 'the run ended early';
  const obligation = obligate('final-state', 'the system settles', systemSourceOf(history));
  return [obligation.note(`${cause}, so its final state could not be fully checked`)];
}

const FINAL_READ_ADVICE = 'A "finalRead" in the system file would show lost data';

function requireFinalState({ history, exercise: { afterRecovery, finalReads } }: RunFacts): Obligation[] {
  if (finalReads === undefined) return [];
  const { unit, by, total, read, firstUnread } = finalReads;
  const source = systemSourceOf(history, 'finalRead');
  const obligation = obligate('final-state', 'the final state is read', source, by === 'harness');
  if (read === total) return [obligation.met()];
  const unread = `${total - read} of ${pluralize(total, 'written key')}, such as ${truncateMessage(firstUnread ?? '')}`;
  if (by === 'clients') {
    const group = `some keys were not read after the last fault. ${FINAL_READ_ADVICE}`;
    // No client runs after the recovery time, which has its own note.
    const isQuiet = afterRecovery !== undefined;
    return [obligation.note(`after the last fault, nothing read ${unread}. ${FINAL_READ_ADVICE}`, { group, isQuiet })];
  }
  const cause = history.header.patience === undefined ? 'starvation' : 'defect';
  const leaveOpen = (why: string, group?: string) => [obligation.open(why, { group, cause })];
  if (unit === 'key') return leaveOpen(`no final read returned ${unread}`, 'the final reads did not cover every key');
  if (unit === 'state') return leaveOpen('no node answered a request at the end of the run');
  const lacking = `no node returned the final balance of account ${firstUnread}`;
  if (hasEndedUnsettled(history)) return leaveOpen(`the system did not settle, and ${lacking}`);
  if (finalReadsOf(history).dumps.length === 0) return leaveOpen('no node returned its balances at the end of the run');
  // In a settled bank, the checks that need the final balances are unknown. A scenario without those did not ask for them.
  return [obligation.note(lacking, { isQuiet: true })];
}
