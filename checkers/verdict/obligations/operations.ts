import { ERROR_CODES } from '../../../src/history/error-codes.js';
import { GIVEN_CLIENT } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { truncateMessage } from '../../base/findings.js';
import { formatTimes } from '../../base/format-times.js';
import { isBlocking, type Obligation, obligate } from '../../base/obligation.js';
import { formatGaveUp } from '../../diagnosis/gave-up.js';
import { MIN_ANSWERED_SHARE, MIN_ATTEMPTS, MIN_RECOVERY_ATTEMPTS } from '../../evidence/availability/thresholds.js';
import { isException } from '../../evidence/calls/classify-reply.js';
import { observableEffectsOf } from '../../evidence/calls/observable-effects.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { operationEffectsOf, TOOK_EFFECT, UNANSWERED } from '../../evidence/calls/operation-effects.js';
import { isExpected, operationStepsOf } from '../../evidence/calls/operation-steps.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { clientRepliesOf } from '../../evidence/calls/replies.js';
import {
  BETWEEN_CLUSTERS,
  findSkippedOperations,
  type KindExercise,
  kindOfOperation,
} from '../../evidence/exercise/exercise.js';
import type { UnseenWrites } from '../../evidence/exercise/unseen-writes.js';
import { faultLookupOf } from '../../evidence/faults/fault-lookup.js';
import {
  expectsResults,
  findGeneratingAuthor,
  isScenarioRun,
  operationSourceOf,
  type RunFacts,
  scenarioFieldsOf,
  sourceOfOperation,
} from './run-facts.js';

/** A system that does nothing violates no safety rule, so operations must be answered, take effect and be seen. */
export function listOperationObligations(facts: RunFacts): Obligation[] {
  const answers = requireAnswers(facts);
  return [
    ...answers,
    ...requireLoad(facts),
    ...(answers.some(isBlocking) ? [] : [...requireEffects(facts), ...noteUnprovokedErrors(facts)]),
    ...requireVisibleWrites(facts),
    ...noteConcurrency(facts),
  ];
}

function requireAnswers({ history, exercise }: RunFacts): Obligation[] {
  const { tookEffect, declined, unanswered } = exercise.operations;
  const obligation = obligate('answers', 'an operation succeeds', operationSourceOf(history));
  const cause = 'starvation';
  if (tookEffect + declined > 0) return [obligation.met()];
  if (unanswered === 0)
    return isScenarioRun(history)
      ? [obligation.open('nothing was tested, because no client started an operation', { cause })]
      : [];
  const [reason, times, first = -1] = mostFrequentFailureReason(history) ?? [];
  const share = times === unanswered ? '' : ` (${times} of ${unanswered})`;
  const { invoke, end } = clientOperationsOf(history);
  const gaveUp = first < 0 ? undefined : formatGaveUp(history, invoke[first], end[first]);
  const lead = gaveUp === undefined ? ':' : `: ${gaveUp}. Last error:`;
  const detail = reason === undefined ? '' : `${lead} ${truncateMessage(reason)}${share}`;
  const remedy = expectsResults(history)
    ? '. If that is intended, add a step that succeeds or set "expect: unknown"'
    : '';
  const group = 'nothing was tested, because no operation succeeded';
  return [obligation.open(`${group}${detail}${remedy}`, { group, cause })];
}

/** Returns the most frequent reason given for unsuccessful operations, how often it was given, and the first such operation. */
function mostFrequentFailureReason(
  history: History,
  isCounted: (operation: number) => boolean = () => true,
): [reason: string, times: number, first: number] | undefined {
  const { end, ending, isHarness } = clientOperationsOf(history);
  const ended = [...end.keys()].filter((i) => !isHarness(i) && ending[i] !== ENDED_OK && end[i] >= 0 && isCounted(i));
  const reasons = [...Map.groupBy(ended, (i) => history.why(end[i]))].filter(([reason]) => reason !== '');
  const [reason, operations] = reasons.sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
  return operations && [reason, operations.length, operations[0]];
}

/** An error is a legal outcome, so one from a node's or an adapter's exception, or in a step without `expect`, would otherwise go unnoticed. */
function noteUnprovokedErrors({ history, exercise, author }: RunFacts): Obligation[] {
  const steps = operationStepsOf(history);
  const mayHide = traitsOf(history.header.spec).hasAdapterErrors || (author === 'user' && steps.size > 0);
  if (!isScenarioRun(history) || exercise.operations.unanswered === 0) return [];
  const { invoke, end } = clientOperationsOf(history);
  const effects = observableEffectsOf(history);
  const classes = operationClassesOf(history);
  const isDisturbed = faultLookupOf(history);
  const isUnprovoked = (i: number) =>
    effects[i] === UNANSWERED &&
    (mayHide ? !isDisturbed(-1, end[i]) : isException(classes[i]) && !isDisturbed(invoke[i], end[i])) &&
    !isExpected(history, i) &&
    !classes[i].isDeclared &&
    history.body(end[i]).code !== ERROR_CODES.txnConflict.code;
  const [reason, times, first] = mostFrequentFailureReason(history, isUnprovoked) ?? [];
  if (reason === undefined) return [];
  const why = `without any fault, ${pluralize(times!, 'operation')} ended with: ${truncateMessage(reason)}`;
  const obligation = obligate('load', 'only faults make operations fail', sourceOfOperation(history, first!));
  return [obligation.note(why, { group: 'some operations ended with an error without any fault' })];
}

/** Counts the unanswered operations whose steps say what becomes of them. */
export function countExpectedFailures(history: History): number {
  const effects = observableEffectsOf(history);
  return [...operationStepsOf(history).keys()].filter((i) => effects[i] === UNANSWERED && isExpected(history, i))
    .length;
}

function requireLoad({ history, exercise }: RunFacts): Obligation[] {
  const { due, tookEffect, declined, neverStarted } = exercise.operations;
  const answered = tookEffect + declined;
  const started = due - neverStarted;
  const source = operationSourceOf(history);
  const noteSkipped = (count: string, why: string) =>
    obligate('load', 'every operation starts', source).note(`${count} never started because ${why}`, {
      group: `some operations never started because ${why}`,
    });
  const skipped = findSkippedOperations(history).map(({ operations, why }) =>
    noteSkipped(`${operations} operation${operations === 1 ? '' : 's'}`, why),
  );
  if (skipped.length === 0 && neverStarted > 0)
    skipped.push(noteSkipped(`${neverStarted} of ${due} operations`, 'their clients were down'));
  if (answered === 0) return skipped;

  const enough = obligate('load', 'enough operations succeed', source);
  const needed = Math.min(MIN_ATTEMPTS, (due - countExpectedFailures(history)) * MIN_ANSWERED_SHARE);
  if (answered < needed && isScenarioRun(history)) {
    const group = 'too little was tested';
    const why = `${group}, because only ${answered} of the ${due} operations that were due succeeded`;
    return [enough.open(why, { group, cause: 'starvation' }), ...skipped];
  }
  if (2 * answered >= started) return [enough.met(), ...skipped];
  const why = `only ${answered} of ${started} operations succeeded`;
  return [{ ...enough.met(), why, group: 'fewer than half of the operations succeeded' }, ...skipped];
}

function requireEffects(facts: RunFacts): Obligation[] {
  const { header } = facts.history;
  if (header.host !== 'import' && header.scenario === null) return [];
  // A kind that always fails may be why another one is always declined, so it comes first.
  const kinds = facts.exercise.kinds.toSorted((a, b) => Number(a.declined > 0) - Number(b.declined > 0));
  return kinds.map((counts) => requireEffect(facts, counts));
}

/**
 * Each kind of operation must take effect at least once, or the checks have seen nothing of it. If one never does, the run is
 * undecided in two cases, and otherwise gets a note:
 *
 * - The checks were blind to it (`blindsChecks`). In a scenario, it was tried often, or no operation at all took effect.
 * - It was tried only a few times, but failed in a way that neither a fault nor the data explains.
 *
 * An attempt is `declined` if the system answered with a refusal, such as for insufficient funds.
 */
function requireEffect({ history, exercise, author, isSelection }: RunFacts, counts: KindExercise): Obligation {
  const { kind, invoked, tookEffect, declined, failed } = counts;
  const name = kind.endsWith(BETWEEN_CLUSTERS)
    ? `"${kind.replace(BETWEEN_CLUSTERS, `"${BETWEEN_CLUSTERS}`)}`
    : `"${kind}"`;
  const isLog = history.header.host === 'import';
  const attempts = tookEffect > 0 || isLog ? [] : listUnexpectedAttempts(history, kind);
  const obligation = obligate('effect', `${name} takes effect`, sourceOfOperation(history, attempts[0]));
  if (tookEffect > 0) return obligation.met();
  if (isLog && invoked < MIN_ATTEMPTS) return obligation.note(`${name} never took effect`, { isQuiet: true });
  if (!isLog && attempts.length === 0) return obligation.excused('its steps expect that', { isQuiet: true });

  const text = `${name} was requested ${formatTimes(invoked)} and ${describeNoEffect(history, counts)}`;
  const note = obligation.note(text, { group: `${name} never took effect` });
  if (isAlwaysCollectedEarly(history, counts)) return note;
  // The default mix of snapshot-bank has requests that only its manual mode supports.
  const { workload = { mix: true } } = scenarioFieldsOf(history);
  const hasDefaultMix = (Object(workload).mix ?? history.header.custom) === undefined;
  if (
    hasDefaultMix &&
    Object(history.header.config).manual === false &&
    ['receive', 'receiveAll', 'keep'].includes(kind)
  )
    return note;
  const group = `could not check that ${name} works`;
  const hasOnlyReads = exercise.kinds.every((other) => other.tookEffect === 0 || isRead(history, other.kind));
  // A log does not say which operations were meant to succeed, and it needs only one kind of write.
  const blindsChecks = isLog
    ? hasOnlyReads && !isRead(history, kind) && (failed === invoked || hasOneResult(history))
    : attempts.length >= MIN_ATTEMPTS || (exercise.operations.tookEffect === 0 && !expectsResults(history));
  // On some seed, every `cas` expects another value.
  const cause = author === 'user' && kind === 'cas' && declined === invoked ? 'chance' : 'starvation';
  if (blindsChecks) return obligation.open(`${group}: ${text}`, { group, cause });
  const unexplained = isSelection || declined > 0 ? undefined : findUnexplainedFailure(history, attempts);
  if (unexplained === undefined) return note;
  const hasThrown = isException(operationClassesOf(history)[unexplained]);
  // A fix may refuse an operation of a kept failure, but must not crash on it.
  const isBroken = findGeneratingAuthor(history.header) === 'touchstone' && hasThrown;
  if ((author !== 'user' && !isBroken) || hasDefaultMix) return { ...note, isRequiredOnce: author === 'search' };
  const error = truncateMessage(history.why(clientOperationsOf(history).end[unexplained]));
  const waiver = operationStepsOf(history).size > 0 ? 'give its step an "expect"' : 'leave it out of workload.mix';
  const why = `${group}: ${text}, and no fault explains that (${error}). If it need not work, ${waiver}`;
  // On some seed, every attempt goes to a follower. That does not explain unknown outcomes.
  const isChance = (failed > 0 || attempts.length < MIN_RECOVERY_ATTEMPTS) && !hasThrown;
  return obligation.open(why, { group, cause: isChance ? 'chance' : undefined });
}

/** Whether all successful operations returned the same, so that no write with an unknown outcome has shown itself. */
function hasOneResult(history: History): boolean {
  const { ending, result } = clientOperationsOf(history);
  const first = ending.indexOf(ENDED_OK);
  return ending.every((one, i) => one !== ENDED_OK || canonicalJson(result(i)) === canonicalJson(result(first)));
}

function listUnexpectedAttempts(history: History, kind: string): number[] {
  const { invoke, isHarness } = clientOperationsOf(history);
  return [...invoke.keys()].filter(
    (i) => !isHarness(i) && kindOfOperation(history, i) === kind && !isExpected(history, i),
  );
}

/**
 * Returns an attempt that no fault explains, unless one was refused because of the data. A fault explains failures until the
 * system has served a later request, but never that a request is not understood.
 */
function findUnexplainedFailure(history: History, attempts: readonly number[]): number | undefined {
  const { invoke, end, ending } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  if (
    attempts.some((i) => classes[i].cause === 'data' || (classes[i].cause === 'own' && classes[i].class === 'refused'))
  )
    return undefined;
  return attempts.find((i) => {
    const lastServed = invoke.findLast((_, other) => ending[other] === ENDED_OK && end[other] < invoke[i]) ?? -1;
    return end[i] >= 0 && (classes[i].cause === 'request' || !faultLookupOf(history)(lastServed, end[i]));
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
  state: 'no read saw an update change the state',
};

function requireVisibleWrites({ history, exercise: { unseenWrites, operations } }: RunFacts): Obligation[] {
  const obligation = obligate('effect', 'the reads could show a lost write', operationSourceOf(history));
  if (unseenWrites === undefined) return [obligation.met()];
  if (expectsResults(history)) return [];
  const { of, reads, finalReads } = unseenWrites;
  const group = NO_WRITE_SEEN[of];
  const leaveOpen = (required: boolean, detail: string, remedy = '') => {
    const why = `${group}${detail}. The results would be the same if the system had discarded every write${remedy}`;
    return [obligation.open(why, { required, group, cause: 'starvation' })];
  };
  const although = reads === 0 ? '' : `, although ${pluralize(reads, 'read')} followed one`;
  // An imported log has no scenario, and its reads could still have failed by returning a value that was never written.
  if (history.header.host === 'import') return leaveOpen(false, although);
  // A final read comes after the system has settled, so it does not miss a write by bad luck. A read of a linearizable
  // object cannot miss one without a violation, unless a later write undid it.
  if (reads > 0) return leaveOpen(of !== 'objects' && (reads >= MIN_ATTEMPTS || finalReads > 0), although);
  if (scenarioFieldsOf(history).workload === undefined) return [];
  return leaveOpen(
    operations.tookEffect >= MIN_ATTEMPTS,
    ', because none followed an acknowledged write that changed its key',
    '. Give reads and writes the same keys, and write values other than the initial one',
  );
}

/** A correct system may be too fast for any overlap, so this is never required. */
function noteConcurrency({ history, exercise }: RunFacts): Obligation[] {
  const { operations, overlapping, overlappingUpdates } = exercise;
  const clients = history.header.clients.filter((client) => client !== GIVEN_CLIENT);
  const isAsked = scenarioFieldsOf(history).workload !== undefined && clients.length > 1;
  if (!isAsked || operations.due - operations.neverStarted < MIN_ATTEMPTS) return [];
  const obligation = obligate('workload', "the clients' operations overlap", 'workload', false);
  if ((overlappingUpdates ?? overlapping) > 0) return [obligation.met()];
  const missing = overlapping > 0 ? 'updates overlapped, so no race between them' : 'operations overlapped, so no race';
  return [obligation.note(`no two ${missing} was tested. Raise the rate or the latency`)];
}
