import type { History } from '../../src/history/history.js';
import {
  findWaiver,
  hasOverlap,
  nameTrialSubject,
  operationOfRequest,
  type TrialRequest,
  type WrittenRequest,
} from '../../src/history/trials.js';
import { groupByKey } from '../../src/support/collections.js';
import { findExceededLimit, findGivenFailure } from '../analysis/operations.js';
import { type MergedObligations, mergeObligations } from '../core/obligations/merge.js';
import { type Obligation, obligate } from '../core/obligations/obligation.js';
import { isUpdateRequest } from './serial-runs.js';
import { describeTrialReply, formatWaiver, trialResultsOf } from './trial-results.js';

/**
 * A trial in which nothing happens equals a serial run. So each update must change the state, each trial must reach its step, and
 * the requests of each pair must overlap.
 */
export function listTrialObligations(history: History): Obligation[] {
  const { tests, problem } = trialResultsOf(history);
  const finishes = obligate('effect', 'the trials run to their end', 'trials');
  if (problem !== undefined)
    return [finishes.open(findGivenFailure(history) ?? findExceededLimit(history) ?? problem, { cause: 'defect' })];
  const attempts = tests.map(({ subject, looks: [{ test }], problem, isSuspect }) => {
    const trial = `the trial "${subject}: ${test!.name}"`;
    const obligation = obligate('effect', `${trial} is decided`, 'trials', !isWaived(history, subject));
    if (problem === undefined) return obligation.met();
    return obligation.open(`${trial} proves nothing: ${problem}`, isSuspect ? { cause: 'defect' } : {});
  });
  const merged: MergedObligations = {};
  mergeObligations(merged, [finishes.met(), ...requireEffects(history), ...attempts, ...requireOverlaps(history)]);
  return Object.values(merged);
}

/** One history cannot show this, so the code that repeats the run sets it. */
export const FINDING_REPEATS = obligate('effect', 'a finding repeats in a run of its own', 'trials');

const COMPARES_CHANGE = obligate('effect', 'a trial compares a state that has changed', 'trials');

export function hasComparedChange(obligations: readonly Obligation[]): boolean {
  return obligations.some(({ what, state }) => what === COMPARES_CHANGE.met().what && state === 'met');
}

const IF_REFUSED =
  'so it was not tested. List the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}';
const IF_BROKEN = "although it ran alone and without a fault. The members' logs are next to the history";
const ADVICE: Record<TrialRequest['outcome'], string> = {
  acknowledged:
    'but changed nothing that is compared. If it is not meant to, set "readOnly: true". Otherwise check what it sends, and that its store is a group with "use" or "state", or shows in "finalRead"',
  refused: IF_REFUSED,
  'not-found': IF_REFUSED,
  error: IF_BROKEN,
  timeout: IF_BROKEN,
};

function adviseOn({ outcome, reply }: TrialRequest): string {
  const { status } = Object(reply);
  if (status >= 300 && status < 400)
    return 'a redirect, and changed nothing that is compared. Check what it sends, and that a login under "given" has the right password: a form may reject one with 200 or a redirect';
  return `${ADVICE[outcome]}${status === 404 || status === 405 ? '. Also check its method and path, which "show --traffic" lists' : ''}`;
}

/** Another scenario of a suite may prepare the state that an update needs, so these are left to chance. */
function requireEffects(history: History): Obligation[] {
  const { rows, serial, tests } = trialResultsOf(history);
  const runs = [...rows.keys()].filter(({ test, requests }) => test === undefined && requests.length === 1);
  const updates = runs.filter(({ requests }) => isUpdateRequest(history.header, requests[0]));
  const ofUpdates = [...groupByKey(updates, ({ requests }) => requests[0].operation)].map(([name, own]) => {
    const obligation = obligate('effect', `"${name}" changes the state`, 'trials');
    if (own.some(serial.hasEffect)) return obligation.met();
    const [request] = own[0].requests;
    return obligation.open(`"${name}" ${describeTrialReply(request)}, ${adviseOn(request)}`, { cause: 'chance' });
  });
  const why =
    'all that the requests changed is ignored or varies by itself, so nothing was compared. Remove entries from compare.ignore';
  const isCompared = tests.some(({ looks: [{ requests }] }) =>
    requests.some((one) => serial.find([one]).some((run) => serial.stateOf(run).size > 0)),
  );
  return [
    ...ofUpdates,
    ...requireBrokenRequests(history),
    isCompared ? COMPARES_CHANGE.met() : COMPARES_CHANGE.open(why, { cause: 'chance' }),
  ];
}

function requireBrokenRequests(history: History): Obligation[] {
  const { breaks = [] }: { breaks?: WrittenRequest[] } = Object(history.header.scenario).trials;
  return breaks.map((request) => {
    const subject = nameTrialSubject([operationOfRequest(request)]);
    const obligation = obligate('effect', `"${subject}" has a trial`, 'trials', !isWaived(history, subject));
    const why = `"${subject}" had no trial, because the request changed nothing, or had no decoded step for the faults under "tolerates". To do without, add: ${formatWaiver('allow', [subject])}`;
    const hasTrial = trialResultsOf(history).tests.some((test) => test.subject === subject);
    return hasTrial ? obligation.met() : obligation.open(why, { cause: 'chance' });
  });
}

export const SERIAL_ADAPTER_ADVICE =
  'Let the adapter send requests concurrently, without a lock, a blocking call or a limit of one connection';

/** One trial of a pair suffices, because a hold in background work begins after the first reply. */
function requireOverlaps(history: History): Obligation[] {
  const races = trialResultsOf(history).tests.filter(({ looks: [{ requests }] }) => requests.length > 1);
  return [...groupByKey(races, ({ subject }) => subject)].map(([subject, own]) => {
    const obligation = obligate(
      'effect',
      `the requests of "${subject}" overlap`,
      'trials',
      !isWaived(history, subject),
    );
    if (own.some(({ looks }) => hasOverlap(looks[0]))) return obligation.met();
    return obligation.open(
      `"${subject}" was not tested for races: in every trial, one request had ended before the other was sent. ${SERIAL_ADAPTER_ADVICE}. To do without, add: ${formatWaiver('allow', [subject])}`,
    );
  });
}

function isWaived({ header }: History, subject: string): boolean {
  return findWaiver(header.spec.compare || {}, subject) !== undefined;
}
