import type { History } from '../../src/history/history.js';
import { findWaiver, type TrialEvent } from '../../src/history/trials.js';
import { groupByKey } from '../../src/support/collections.js';
import { findGivenFailure } from '../analysis/operations.js';
import { type MergedObligations, mergeObligations } from '../core/obligations/merge.js';
import { type Obligation, obligate } from '../core/obligations/obligation.js';
import { isAcknowledged, isUpdateRequest } from './serial-runs.js';
import { describeTrialReply, trialResultsOf } from './trial-results.js';

/** A service that does nothing equals its serial runs. So each trial must reach its step, and each update must change the state. */
export function listTrialObligations(history: History): Obligation[] {
  const { tests, problem } = trialResultsOf(history);
  const finishes = obligate('effect', 'the trials run to their end', 'trials');
  if (problem !== undefined) return [finishes.open(findGivenFailure(history) ?? problem, { cause: 'defect' })];
  const attempts = tests.map(({ subject, looks: [{ test }], problem }) => {
    const trial = `the trial "${subject}: ${test!.name}"`;
    const isRequired = findWaiver(history.header.spec.compare || {}, subject) === undefined;
    const obligation = obligate('effect', `${trial} is decided`, 'trials', isRequired);
    return problem === undefined ? obligation.met() : obligation.open(`${trial} proves nothing: ${problem}`);
  });
  const merged: MergedObligations = {};
  mergeObligations(merged, [finishes.met(), ...requireEffects(history), ...attempts]);
  return Object.values(merged);
}

/** Another scenario of a suite may prepare the state that an update needs, so these are left to chance. */
function requireEffects(history: History): Obligation[] {
  const { rows, serial, tests } = trialResultsOf(history);
  const runs = [...rows.keys()].filter(({ test, requests }) => test === undefined && requests.length === 1);
  const updates = runs.filter(({ requests }) => isUpdateRequest(history.header, requests[0]));
  const hasEffect = (run: TrialEvent) => isAcknowledged(run.requests[0]) && serial.hasHiddenEffect(run);
  const ofUpdates = [...groupByKey(updates, ({ requests }) => requests[0].operation)].map(([name, own]) => {
    const obligation = obligate('effect', `"${name}" changes the state`, 'trials');
    if (own.some(hasEffect)) return obligation.met();
    const [request] = own[0].requests;
    const advice = isAcknowledged(request)
      ? 'but changed nothing that is compared. If it is not meant to, set "readOnly: true". Otherwise check what it sends, and that its store is a group with "use" or "state", or shows in "finalRead"'
      : 'so it was not tested. List the requests that it needs under "given", or take an argument from an earlier result, as in {from: OPERATION.id}';
    return obligation.open(`"${name}" ${describeTrialReply(request)}, ${advice}`, { cause: 'chance' });
  });
  const compares = obligate('effect', 'a trial compares a state that has changed', 'trials');
  const why = updates.some((run) => serial.stateOf(run).size > 0)
    ? 'no trial ran, because the requests had no step that could be broken. Check "tolerates", and that their protocol is decoded'
    : 'all that the requests changed is ignored or varies by itself, so nothing was compared. Remove entries from compare.ignore';
  const isCompared = tests.some(({ looks: [{ requests }] }) =>
    requests.some((one) => serial.find([one]).some((run) => serial.stateOf(run).size > 0)),
  );
  return [...ofUpdates, isCompared ? compares.met() : compares.open(why, { cause: 'chance' })];
}
