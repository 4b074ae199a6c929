import { type Obligation, obligate } from '../../../../checkers/base/obligation.js';
import { findExceededLimit, findGivenFailure } from '../../../../checkers/evidence/calls/operations.js';
import { type MergedObligations, mergeObligations } from '../../../../checkers/verdict/obligations/merge.js';
import type { History } from '../../../history/history.js';
import type { TrialEvent, TrialRequest } from '../../../history/trial-events.js';
import {
  findWaiver,
  hasOverlap,
  isRaceTrial,
  nameTrialSubject,
  operationOfRequest,
  type WrittenRequest,
} from '../model/trials.js';
import { RUNS_TO_CONTEST } from './noise/bookkeeping.js';
import { isUpdateRequest } from './serial-runs.js';
import { describeTrialReply, formatWaiver, trialResultsOf } from './trial-results.js';

/**
 * An obligation is something that a run must have done for its pass to mean anything. If one stays open, the result is
 * undecided. The comparison needs them because a trial in which nothing happens always equals a serial run: if every
 * booking is refused with 401, no race can go wrong. So each update must change the state, each trial must reach its
 * step, and the two requests of each pair must overlap.
 *
 * `obligate(kind, what, source, required)` declares an obligation, which then ends as `met()` or as `open(why)`. Obligations with the
 * same `what` are merged, both here and later across runs. One that is met then makes up for an open one with the cause `chance` or
 * with no cause, but not for one with the cause `defect`. A subject is what a trial tests, such as `book + cancel` or `book + fault`.
 * If `compare.allow` waives a subject, its obligations are not required.
 *
 * `trialResultsOf` returns `tests`, with one result for each trial, such as `{subject: 'book + fault', observations, problem: 'its
 * step was not reached'}`. A `problem` says why the trial proves nothing, and the one beside `tests` says so of the whole run. The keys
 * of `eventIndices` are all observations. Those of a trial have a `test`, which is its race or fault, and the others belong to serial runs.
 */
export function listTrialObligations(history: History): Obligation[] {
  const { tests, problem } = trialResultsOf(history);
  const finishes = obligate('effect', 'the trials run to their end', 'trials');
  if (problem !== undefined)
    return [finishes.open(findGivenFailure(history) ?? findExceededLimit(history) ?? problem, { cause: 'defect' })];
  const ofTrials = tests.map((result) => {
    const { subject, problem, isSuspect } = result;
    const { test } = result.observations[0];
    const trial = `the trial "${subject}: ${test!.name}"`;
    const obligation = obligate('effect', `${trial} is decided`, 'trials', !isWaived(history, subject));
    if (problem === undefined) return obligation.met();
    // A suspect trial looked like a failure, so another trial that passes must not make up for it.
    return obligation.open(`${trial} proves nothing: ${problem}`, isSuspect ? { cause: 'defect' } : {});
  });
  // The same hold or fault may be tried several times. Those obligations have the same name, and are merged into one.
  const merged: MergedObligations = {};
  mergeObligations(merged, [
    finishes.met(),
    ...requireEffects(history),
    ...requireSeparableChanges(history),
    ...ofTrials,
    ...requireOverlaps(history),
  ]);
  return Object.values(merged);
}

/** One history cannot show that a finding repeats, so src/features/services/perform/sessions/confirm-finding.ts adds this obligation after its further runs. */
export const FINDING_REPEATS = obligate('effect', 'a finding repeats in a run of its own', 'trials');

const COMPARES_CHANGE = obligate('effect', 'a trial compares a state that has changed', 'trials');

export function hasComparedChange(obligations: readonly Obligation[]): boolean {
  return obligations.some(({ what, state }) => what === COMPARES_CHANGE.met().what && state === 'met');
}

const IF_REFUSED =
  'so it was not tested. List the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}';
const IF_FAILED = "although it ran alone and without a fault. The members' logs are next to the history";
/** For each outcome of an update that had no effect, the rest of a sentence that begins with its reply. */
const ADVICE: Record<TrialRequest['outcome'], string> = {
  acknowledged:
    'but changed nothing that is compared. If it is not meant to, set "readOnly: true". Otherwise check what it sends, and that its store is a group with "use" or "state", or shows in "finalRead"',
  refused: IF_REFUSED,
  'not-found': IF_REFUSED,
  error: IF_FAILED,
  timeout: IF_FAILED,
};

function adviseOn({ outcome, reply }: TrialRequest): string {
  const { status } = Object(reply);
  if (status >= 300 && status < 400)
    return 'a redirect, and changed nothing that is compared. Check what it sends, and that a login under "given" has the right password: a form may reject one with 200 or a redirect';
  return `${ADVICE[outcome]}${status === 404 || status === 405 ? '. Also check its method and path, which "show --traffic" lists' : ''}`;
}

/**
 * Each update must change the state when it is sent alone, and some trial must have a request whose change is compared. Another
 * scenario of the suite may prepare the state that an update needs, so an open obligation has the cause `chance` and not `defect`.
 * The result includes the obligations of `requireFaultTrials`.
 *
 * The two tests differ in what they count. `serial.hasEffect` counts any acknowledged change other than bookkeeping, even an ignored
 * or masked one. `serial.stateOf` holds only the changes that are compared. `serial.find([one])` returns the runs of a request alone.
 */
function requireEffects(history: History): Obligation[] {
  const { eventIndices, serial, tests } = trialResultsOf(history);
  // Some updates work only after another request, or even only before its background work.
  const showsLastRequest = ({ test, requests: [first, second] }: TrialEvent) =>
    test === undefined && first !== undefined && (second === undefined || second.follows || second.overtakes);
  const addsChange = (run: TrialEvent) =>
    run.requests.length === 1 ||
    serial.find(run.requests.slice(0, 1)).every((alone) => serial.differenceOf(run, alone).length > 0);
  const runs = [...eventIndices.keys()].filter(showsLastRequest);
  const updates = runs.filter(({ requests }) => isUpdateRequest(history.header, requests.at(-1)!));
  const ofUpdates = [...Map.groupBy(updates, ({ requests }) => requests.at(-1)!.operation)].map(([name, group]) => {
    const obligation = obligate('effect', `"${name}" changes the state`, 'trials');
    if (group.some((run) => serial.hasEffect(run) && addsChange(run))) return obligation.met();
    const request = group[0].requests.at(-1)!;
    return obligation.open(`"${name}" ${describeTrialReply(request)}, ${adviseOn(request)}`, { cause: 'chance' });
  });
  const why =
    "all that the requests changed is ignored, varies by itself or is a job queue's own record, so nothing was compared. Remove entries from compare.ignore, or let the jobs write to a store";
  const isCompared = tests.some((result) =>
    result.observations[0].requests.some((one) => serial.find([one]).some((run) => serial.stateOf(run).size > 0)),
  );
  return [
    ...ofUpdates,
    ...requireFaultTrials(history),
    isCompared ? COMPARES_CHANGE.met() : COMPARES_CHANGE.open(why, { cause: 'chance' }),
  ];
}

/** A column that both a timer and an update change is not compared, although the update's change may matter. */
function requireSeparableChanges(history: History): Obligation[] {
  return trialResultsOf(history)
    .serial.listContested(RUNS_TO_CONTEST)
    .map((path) =>
      obligate('effect', `${path} is compared`, 'trials').open(
        `${path} cannot be compared, because both a timer and an update change it. Turn the timer off for the test or, if the column does not matter, add: ${formatWaiver('ignore', [path])}`,
        { cause: 'defect' },
      ),
    );
}

/**
 * A scenario lists the requests to test with faults as `trials: {breaks: [{do: 'book'}]}`. Each must have at least one trial. If it works
 * only before the background work of another request, it gets its trials in the scenario that races the two.
 */
function requireFaultTrials(history: History): Obligation[] {
  const { breaks = [] }: { breaks?: WrittenRequest[] } = Object(history.header.scenario).trials;
  const results = trialResultsOf(history);
  const obligateTrial = (subject: string) =>
    obligate('effect', `"${subject}" has a trial if it can`, 'trials', !isWaived(history, subject));
  const ofBreaks = breaks.map((request) => {
    const subject = nameTrialSubject([operationOfRequest(request)]);
    const why = `"${subject}" had no trial, because the request changed nothing, or had no decoded step for the faults under "tolerates". To do without, add: ${formatWaiver('allow', [subject])}`;
    const hasTrial = results.tests.some((test) => test.subject === subject);
    return hasTrial ? obligateTrial(subject).met() : obligateTrial(subject).open(why, { cause: 'chance' });
  });
  const ofEarly = results.tests.flatMap(({ subject, observations: [{ test }] }) =>
    test!.isEarlyFault ? obligateTrial(subject).met() : [],
  );
  return [...ofBreaks, ...ofEarly];
}

export const SERIAL_ADAPTER_ADVICE =
  'Let the adapter send requests concurrently, without a lock, a blocking call or a limit of one connection';

/**
 * The requests of a pair must overlap in one trial, but not in all: a hold in background work begins only after the
 * first reply. A request that `follows` the other never overlaps it.
 */
function requireOverlaps(history: History): Obligation[] {
  const races = trialResultsOf(history).tests.filter(
    ({ observations: [trial] }) => isRaceTrial(trial) && !trial.requests[1].follows,
  );
  return [...Map.groupBy(races, ({ subject }) => subject)].map(([subject, group]) => {
    const obligation = obligate(
      'effect',
      `the requests of "${subject}" overlap`,
      'trials',
      !isWaived(history, subject),
    );
    if (group.some((result) => hasOverlap(result.observations[0]))) return obligation.met();
    return obligation.open(
      `"${subject}" was not tested for races: in every trial, one request had ended before the other was sent. ${SERIAL_ADAPTER_ADVICE}. To do without, add: ${formatWaiver('allow', [subject])}`,
    );
  });
}

function isWaived({ header }: History, subject: string): boolean {
  return findWaiver(header.spec.compare || {}, subject) !== undefined;
}
