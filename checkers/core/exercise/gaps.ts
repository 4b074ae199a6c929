import { ERROR_CODES } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { getOrCreate } from '../../../src/support/collections.js';
import { pluralize } from '../../../src/support/pluralize.js';
import { createFaultLookup } from '../../analysis/fault-lookup.js';
import { finalReadsOf, hasEndedUnsettled } from '../../analysis/final-reads.js';
import { runMilestonesOf } from '../../analysis/incarnations.js';
import { describeUnusedSections } from '../../analysis/mapping.js';
import { operationEffectsOf, TOOK_EFFECT, UNANSWERED } from '../../analysis/operation-effects.js';
import { clientOperationsOf, ENDED_OK } from '../../analysis/operations.js';
import { lastingOutagesOf } from '../../analysis/recovery.js';
import { clientRepliesOf } from '../../analysis/replies.js';
import { formatGaveUp, formatWait } from '../../diagnosis/gave-up.js';
import { warnMisspelledInvariants } from '../../invariants/events.js';
import { truncateMessage } from '../findings.js';
import { formatTimes } from '../format-times.js';
import {
  BETWEEN_CLUSTERS,
  countAnsweredAfter,
  findSkippedOperations,
  type KindExercise,
  kindOfOperation,
  type RunExercise,
} from './exercise.js';
import { warnAboutFaults } from './fault-gaps.js';
import { faultImpactOf } from './faults.js';
import { warnAboutUnreplacedLeaders } from './leaders.js';
import type { UnseenWrites } from './unseen-writes.js';

/**
 * A gap is something that the scenario asked for and that did not happen. There is one rule: a gap is a warning, unless
 * it leaves the checkers blind. It then makes the run undecided. The checkers are blind if they have almost no results, if the
 * results lack a kind of operation or everything after the faults, or if they lack part of the final state.
 *
 * Missing concurrency and faults without effect are only warnings, because a correct system can cause both: it may be
 * fast, or need no messages between its nodes.
 */
export interface ExerciseGap {
  about: 'answers' | 'effects' | 'load' | 'concurrency' | 'faults' | 'recovery' | 'final-state' | 'checks';
  isDecisive: boolean;
  text: string;
  /** What a summary of many runs counts, by a key that omits what varies between seeds. The default is the text itself. */
  groups?: Record<string, string>;
}

/** Something that did not happen in fewer attempts than this may be bad luck, and is only a warning. */
const MIN_ATTEMPTS = 10;

export function findExerciseGaps(history: History, exercise: RunExercise): ExerciseGap[] {
  const unanswered = findNoAnswers(history, exercise);
  return [
    ...unanswered,
    ...findLowLoad(history, exercise),
    ...(unanswered.length > 0 ? [] : findMissingEffects(history, exercise)),
    ...(unanswered.length > 0 ? [] : findAdapterErrors(history)),
    ...findBlindReads(history, exercise),
    ...findNoConcurrency(history, exercise),
    ...[...warnAboutFaults(history), ...warnAboutUnreplacedLeaders(history)].map((warning) => ({
      about: 'faults' as const,
      isDecisive: false,
      ...warning,
    })),
    ...findLastingOutage(history),
    ...(unanswered.length > 0 ? [] : findNoRecovery(history, exercise)),
    ...findUnobservedWait(exercise),
    ...findUnreadState(history, exercise),
    ...warnMisspelledInvariants(history).map((text) => gap('checks', false, text)),
    ...describeUnusedSections(history.header).map((text) => gap('checks', false, text)),
  ];
}

function gap(about: ExerciseGap['about'], isDecisive: boolean, text: string, group = text): ExerciseGap {
  return { about, isDecisive, text, ...(group !== text && { groups: { [group]: text } }) };
}

/**
 * Returns true if a step of the scenario has an `expect`. Such a scenario may want its operations to fail. The results
 * in a `recorded` scenario do not count, because they show only what happened once.
 */
function hasExpectations({ header: { scenario } }: History): boolean {
  if ((scenario as { recorded?: unknown } | null)?.recorded === true) return false;
  const steps = [(scenario as { steps?: unknown } | null)?.steps ?? []].flat() as { together?: []; expect?: unknown }[];
  return steps.flatMap((step) => step?.together ?? [step]).some((step) => step?.expect !== undefined);
}

/** Returns true if the history is that of a scenario which wants its operations to take effect. */
export function asksForEffects(history: History): boolean {
  return history.header.scenario !== null && history.header.host !== 'import' && !hasExpectations(history);
}

function findNoAnswers(history: History, { operations: { tookEffect, declined, unanswered } }: RunExercise) {
  const { host, scenario } = history.header;
  if (tookEffect + declined > 0 || (unanswered === 0 && (host === 'import' || scenario === null))) return [];
  if (unanswered === 0) return [gap('answers', true, 'nothing was tested, because no client started an operation')];
  const [reason, times, first = -1] = mostFrequentFailureReason(history) ?? [];
  const share = times === unanswered ? '' : ` (${times} of ${unanswered})`;
  const { invoke, end } = clientOperationsOf(history);
  const gaveUp = first < 0 ? undefined : formatGaveUp(history, invoke[first], end[first]);
  const lead = gaveUp === undefined ? ':' : `: ${gaveUp}. Last error:`;
  const detail = reason === undefined ? '' : `${lead} ${truncateMessage(reason)}${share}`;
  const remedy = hasExpectations(history)
    ? '. If that is intended, add a step that succeeds or set "expect: unknown"'
    : '';
  const group = 'nothing was tested, because no operation succeeded';
  return [gap('answers', true, `${group}${detail}${remedy}`, group)];
}

/** Returns the most frequent reason given for unsuccessful operations, how often it was given, and the first such operation. */
function mostFrequentFailureReason(
  history: History,
  isCounted: (operation: number) => boolean = () => true,
): [reason: string, times: number, first: number] | undefined {
  const operations = clientOperationsOf(history);
  const reasons = new Map<string, [string, number, number]>();
  for (let i = 0; i < operations.count; i++) {
    if (operations.isHarness(i) || operations.ending[i] === ENDED_OK || operations.end[i] < 0) continue;
    const reason = history.why(operations.end[i]);
    if (reason !== '' && isCounted(i))
      getOrCreate(reasons, reason, (): [string, number, number] => [reason, 0, i])[1]++;
  }
  return [...reasons.values()].sort((a, b) => b[1] - a[1])[0];
}

/** An adapter's exception is a legal outcome, so a bug that affects only some requests would otherwise go unnoticed. */
function findAdapterErrors(history: History): ExerciseGap[] {
  if (!traitsOf(history.header.spec).hasAdapterErrors) return [];
  const { end } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  const isDisturbed = createFaultLookup(history);
  const isUnprovoked = (i: number) =>
    effects[i] === UNANSWERED && !isDisturbed(-1, end[i]) && history.body(end[i]).code !== ERROR_CODES.txnConflict.code;
  const [reason, times] = mostFrequentFailureReason(history, isUnprovoked) ?? [];
  if (reason === undefined) return [];
  const text = `without any fault, ${pluralize(times!, 'operation')} ended with: ${truncateMessage(reason)}`;
  return [gap('load', false, text, 'some operations ended with an error without any fault')];
}

/** A handful of answers suffices for a short scenario, but not for one that asked for twenty times as many. */
const MIN_ANSWERED_SHARE = 0.05;

function findLowLoad(history: History, { operations }: RunExercise): ExerciseGap[] {
  const { due, tookEffect, declined, neverStarted } = operations;
  const [answered, started] = [tookEffect + declined, due - neverStarted];
  const gaps = findSkippedOperations(history).map(({ operations: skipped, why }) =>
    gap(
      'load',
      false,
      `${skipped} operation${skipped === 1 ? '' : 's'} never started because ${why}`,
      `some operations never started because ${why}`,
    ),
  );
  const down = 'operations never started because their clients were down';
  if (gaps.length === 0 && neverStarted > 0)
    gaps.push(gap('load', false, `${neverStarted} of ${due} ${down}`, `some ${down}`));
  if (answered > 0 && answered < Math.min(MIN_ATTEMPTS, due * MIN_ANSWERED_SHARE) && asksForEffects(history)) {
    const group = 'too little was tested';
    const text = `${group}, because only ${answered} of the ${due} operations that were due succeeded`;
    return [gap('load', true, text, group), ...gaps];
  }
  if (answered === 0 || 2 * answered >= started) return gaps;
  const few = `only ${answered} of ${started} operations succeeded`;
  return [gap('load', false, few, 'fewer than half of the operations succeeded'), ...gaps];
}

function findMissingEffects(history: History, { kinds, operations }: RunExercise): ExerciseGap[] {
  const isLog = history.header.host === 'import';
  if (!isLog && !asksForEffects(history)) return [];
  const hasOnlyReads = kinds.every(({ kind, tookEffect }) => tookEffect === 0 || isRead(history, kind));
  return kinds.flatMap((counts) => {
    const { kind, invoked, tookEffect, failed } = counts;
    if (tookEffect > 0 || (isLog && invoked < MIN_ATTEMPTS)) return [];
    // A log does not say which operations were meant to succeed, and it needs only one kind of write.
    const isDecisive = isLog
      ? hasOnlyReads && failed === invoked && !isRead(history, kind)
      : (invoked >= MIN_ATTEMPTS || operations.tookEffect === 0) && !isAlwaysCollectedEarly(history, counts);
    const name = kind.endsWith(BETWEEN_CLUSTERS)
      ? `"${kind.replace(BETWEEN_CLUSTERS, `"${BETWEEN_CLUSTERS}`)}`
      : `"${kind}"`;
    const text = `${name} was requested ${formatTimes(invoked)} and ${describeNoEffect(history, counts)}`;
    const group = isDecisive ? `could not check that ${name} works` : `${name} never took effect`;
    return gap('effects', isDecisive, isDecisive ? `${group}: ${text}` : text, group);
  });
}

const isRead = ({ header }: History, kind: string) => !isUpdateIn(header.spec, { do: kind });

function describeNoEffect(history: History, { kind, declined }: KindExercise): string {
  const { isHarness } = clientOperationsOf(history);
  if (
    operationEffectsOf(history).some(
      (effect, i) => effect === TOOK_EFFECT && !isHarness(i) && kindOfOperation(history, i) === kind,
    )
  )
    return 'never took effect, because those that succeeded change nothing, like an add of 0';
  if (declined > 0 && isRead(history, kind)) return 'never returned a value';
  if (declined > 0) return 'never took effect, because every answer was a refusal or an error';
  const wasResultSent = clientRepliesOf(history).some(
    ({ row, operation }) =>
      history.types[history.type[row]] !== 'error' && kindOfOperation(history, operation) === kind,
  );
  return wasResultSent ? 'no result reached the client in time' : 'never succeeded';
}

/**
 * Returns true for the operation that collects a snapshot, if nodes rejected every attempt. The client may simply have
 * asked too early each time; snapshot-consistency checks whether the rejections were right.
 */
function isAlwaysCollectedEarly(history: History, { kind, invoked, failed }: KindExercise): boolean {
  if (kind !== history.header.spec.snapshots?.collect || failed < invoked) return false;
  const { end, args } = clientOperationsOf(history);
  return end.every((row, i) => args(i).do !== kind || history.body(row).code !== ERROR_CODES.notSupported.code);
}

const NO_WRITE_SEEN: Readonly<Record<UnseenWrites['of'], string>> = {
  transactions: "no read saw another transaction's write",
  offsets: 'no listing returned a committed offset',
  objects: 'no read saw a write',
};

function findBlindReads(history: History, { unseenWrites, operations }: RunExercise): ExerciseGap[] {
  if (unseenWrites === undefined || hasExpectations(history)) return [];
  const { of, reads, finalReads } = unseenWrites;
  const group = NO_WRITE_SEEN[of];
  const add = (isDecisive: boolean, detail: string, remedy = '') => [
    gap(
      'effects',
      isDecisive,
      `${group}${detail}. The results would be the same if the system had discarded every write${remedy}`,
      group,
    ),
  ];
  const although = reads === 0 ? '' : `, although ${pluralize(reads, 'read')} followed one`;
  // An imported log has no scenario, and its reads could still have failed by returning a value that was never written.
  if (history.header.host === 'import') return add(false, although);
  // A final read comes after the system has settled, so it does not miss a write by bad luck. A read of a linearizable
  // object cannot miss one without a violation, unless a later write undid it.
  if (reads > 0) return add(of !== 'objects' && (reads >= MIN_ATTEMPTS || finalReads > 0), although);
  if (!hasWorkload(history.header)) return [];
  return add(
    operations.tookEffect >= MIN_ATTEMPTS,
    ', because none followed an acknowledged write that changed its key',
    '. Give reads and writes the same keys, and write values other than the initial one',
  );
}

function hasWorkload({ scenario }: History['header']): boolean {
  return (scenario as { workload?: unknown } | null)?.workload !== undefined;
}

function findNoConcurrency(
  { header }: History,
  { operations, overlapping, overlappingUpdates }: RunExercise,
): ExerciseGap[] {
  const isAsked = hasWorkload(header) && header.clients.length > 1;
  if (!isAsked || (overlappingUpdates ?? overlapping) > 0 || operations.due - operations.neverStarted < MIN_ATTEMPTS)
    return [];
  const missing = overlapping > 0 ? 'updates overlapped, so no race between them' : 'operations overlapped, so no race';
  return [gap('concurrency', false, `no two ${missing} was tested. Raise the rate or the latency`)];
}

function findNoRecovery(history: History, { afterFaults, operations, starved }: RunExercise): ExerciseGap[] {
  if (afterFaults === undefined || afterFaults.operations + afterFaults.finalReads > 0) return [];
  // A run that was cut short has its own reason.
  if (!asksForEffects(history) || runMilestonesOf(history).healed < 0) return [];
  const afterFirst = countAnsweredAfter(history, faultImpactOf(history).firstEnd);
  const isDecisive =
    afterFirst.operations + afterFirst.finalReads === 0 &&
    starved &&
    operations.unanswered + operations.neverStarted >= MIN_ATTEMPTS;
  const text = isDecisive
    ? 'the faults left most operations unanswered, and none succeeded after a fault had ended. End the faults earlier, or run longer'
    : 'no operation succeeded after the last fault or restart, so recovery from it was not tested';
  return [gap('recovery', isDecisive, text)];
}

/** A few failures just after a fault are normal, as during an election. An outage counts if it meets one of these. */
const NOTABLE_OUTAGES = [
  { attempts: MIN_ATTEMPTS, ns: 1e9 },
  { attempts: 2, ns: 5e9 },
];

/** Such a run does not show a recovery. It violates `progress` only if the scenario says how long a recovery may take. */
function findLastingOutage(history: History): ExerciseGap[] {
  if (!asksForEffects(history) || runMilestonesOf(history).healed < 0) return [];
  const { invoke } = clientOperationsOf(history);
  return lastingOutagesOf(history).flatMap(({ name, silentNode, since, attempts, mayBeDeclined, outlastsPatience }) => {
    const length = history.time[invoke[attempts.at(-1)!]] - history.time[since];
    const isNotable = NOTABLE_OUTAGES.some((least) => attempts.length >= least.attempts && length >= least.ns);
    if (silentNode !== undefined || !isNotable) return [];
    // After a success without faults, a run of failures may be chance: in some designs, only the leader serves requests.
    const isFromFault = since === faultImpactOf(history).lastEnd && !mayBeDeclined;
    if (!isFromFault && !outlastsPatience && attempts.length < MIN_FAILURES_IN_A_ROW) return [];
    const group = `"${name}" stopped succeeding`;
    const advice = mayBeDeclined
      ? 'If its error is a normal answer, map the code under "errors" in the system file'
      : 'A workload with "calm: all" waits for a recovery';
    const text = `${group}: its last ${attempts.length} attempts failed, over ${formatWait(length)} without any fault. ${advice}`;
    return gap('recovery', true, text, group);
  });
}

const MIN_FAILURES_IN_A_ROW = 30;

function findUnobservedWait({ afterRecovery, finalReads }: RunExercise): ExerciseGap[] {
  if (afterRecovery === undefined || afterRecovery.finalReads > 0 || finalReads?.by === 'harness') return [];
  const text =
    'nothing was read after "limits.recovery", so data lost in that time would go unnoticed. Give the system a "finalRead"';
  return [gap('recovery', false, text)];
}

const FINAL_READ_ADVICE = 'A "finalRead" in the system file would show lost data';

function findUnreadState(history: History, { afterRecovery, finalReads, operations }: RunExercise): ExerciseGap[] {
  const { unsettled } = runMilestonesOf(history);
  const isUnsettled = unsettled >= 0 && operations.due > operations.neverStarted;
  const cause = isUnsettled && history.why(unsettled) !== '' ? 'the run ended early' : 'the system never settled';
  const gaps = isUnsettled
    ? [gap('final-state', false, `${cause}, so its final state could not be fully checked`)]
    : [];
  if (finalReads === undefined || finalReads.read === finalReads.total) return gaps;
  const { unit, by, total, read, firstUnread } = finalReads;
  const unread = `${total - read} of ${pluralize(total, 'written key')}, such as ${truncateMessage(firstUnread ?? '')}`;
  const add = (isDecisive: boolean, text: string, group?: string) => [
    ...gaps,
    gap('final-state', isDecisive, text, group),
  ];
  // No client runs after the recovery time, and findUnobservedWait reports that.
  if (by === 'clients' && afterRecovery !== undefined) return gaps;
  if (by === 'clients')
    return add(
      false,
      `after the last fault, nothing read ${unread}. ${FINAL_READ_ADVICE}`,
      `some keys were not read after the last fault. ${FINAL_READ_ADVICE}`,
    );
  if (unit === 'key') return add(true, `no final read returned ${unread}`, 'the final reads did not cover every key');
  if (unit === 'state') return add(true, 'no node answered a request at the end of the run');
  if (finalReadsOf(history).dumps.length === 0 && !hasEndedUnsettled(history))
    return add(true, 'no node returned its balances at the end of the run');
  // In a settled bank, the checks that need the final balances are unknown. A scenario without those did not ask for them.
  if (!hasEndedUnsettled(history)) return gaps;
  return add(true, `the system did not settle, and no node returned the final balance of account ${firstUnread}`);
}
