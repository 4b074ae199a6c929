import { type Checker, safetyRules } from '../../../../checkers/base/checker.js';
import { createFindings, type FindingsBuilder, step, uncheckedFindings } from '../../../../checkers/base/findings.js';
import type { ComparisonFacts } from '../../../../checkers/base/verdict.js';
import type { TrialEvent } from '../../../history/trial-events.js';
import { joinWithAnd } from '../../../support/text/format-text.js';
import { findWaiver, nameTrialSubject } from '../model/trials.js';
import {
  findFinalObservation,
  findMissingResidue,
  findResidue,
  isFailingAnomaly,
  listDifferingTables,
  listNeededCompensations,
} from './compare-trial.js';
import { type FailedRequest, listFailedRequests } from './failed-requests.js';
import { explainFinding } from './findings/explain-finding.js';
import { JUDGMENTS, type Judgment } from './judgments/table.js';
import { hasComparedChange, listTrialObligations } from './obligations.js';
import type { SerialRuns } from './serial-runs.js';
import type { ChangedRow } from './state/rows.js';
import { listChangedPaths } from './state/states.js';
import {
  describeTrialReply,
  formatWaiver,
  hasTrials,
  listUnfaultedEarlyUpdates,
  type TrialResult,
  type TrialResults,
  trialResultsOf,
} from './trial-results.js';

/**
 * Turns the results of the trials into a verdict. The trials are grouped by their subject, which is the pair of
 * operations that race (`book + cancel`) or the operation that meets a fault (`book + fault`). A subject with failing
 * trials gives one violation, unless a waiver allows it. Lesser anomalies become notes. compare-trial.ts decides what
 * is wrong with a single trial.
 *
 * The verdict also lists omissions, which are what was not tried or not compared, so that a pass does not claim too much.
 *
 * `trialResultsOf` has already compared every trial. It returns:
 *
 * - `tests`, with one result for each trial, such as `{subject: 'book + cancel', observations, anomaly: 'no-serial-order'}`. A trial
 *   that passes has no `anomaly`, and one that proves nothing has a `problem` instead.
 * - `eventIndices`, whose keys are all observations. Those of a trial have a `test`, which is its race or fault. The others are serial runs.
 * - `serial`, which is what was learned from the serial runs. `serial.stateOf(run)` holds the changes of a run that are compared.
 *   `serial.hasEffect(run)` returns whether it was acknowledged and changed more than bookkeeping, even if that is ignored or masked.
 * - `problem`, if the whole scenario proves nothing.
 */

export const compare: Checker = {
  name: 'compare',
  readsOwnFields: true,
  // The comparison knows which replies a finding rests on, and gives its own advice.
  omitsErrorAdvice: true,
  says: 'after concurrent requests or a fault, a service has the state that the same requests give one at a time',
  rules: safetyRules({
    'no-serial-order': 'two concurrent requests leave the state of a serial run with those that were acknowledged',
    'not-atomic': 'a request that meets a fault takes effect once, or not at all if it was not acknowledged',
    'both-succeeded': 'two concurrent requests do not both get what a serial run gives to only one',
    replies: 'two concurrent requests get the replies of a serial run',
    'error-under-conflict': 'no request ends with a server error because of a concurrent one',
  }),
  needs: { trials: 'a trial that reached its step' },
  // Trials roll the state back and provoke refusals, so what holds for a workload does not hold for them.
  ownRuns: {
    includes: hasTrials,
    listObligations: listTrialObligations,
    whyEmpty: ({ coverage }, obligations) =>
      coverage.comparison && !hasComparedChange(obligations) ? 'the trials compared nothing' : undefined,
  },
  check(history) {
    if (!hasTrials(history))
      return uncheckedFindings(compare, 'vacuous', 'the scenario has no "trials", which "conform" derives');
    const results = trialResultsOf(history);
    const { serial, tests, problem } = results;
    const settings = history.header.spec.compare || {};
    const findings = createFindings(history);
    const isFailing = ({ anomaly }: TrialResult) => isFailingAnomaly(anomaly);
    const usedAllowWaivers: string[] = [];
    const failing = Map.groupBy(tests.filter(isFailing), (one) => one.subject);
    for (const [subject, failed] of failing) {
      const waiver = findWaiver(settings, subject);
      if (waiver !== undefined) {
        usedAllowWaivers.push(waiver);
        continue;
      }
      const widest = findWidestFailure(failed, serial);
      const { diagnosis, details } = explainFinding(widest, failed, results, history);
      findings.lazyViolation(
        { rule: widest.anomaly!, name: subject },
        () => diagnosis,
        () => details,
      );
    }
    // Without equal serial runs, a difference between two of them shows nothing.
    const failedRequests = problem === undefined ? listFailedRequests(results.eventIndices.keys(), serial) : [];
    const harmful = failedRequests.filter(({ isHarmful }) => isHarmful);
    for (const [subject, [first]] of Map.groupBy(harmful, ({ run }) => nameTrialSubject(listOperations(run)))) {
      const waiver = findWaiver(settings, subject);
      if (waiver !== undefined) usedAllowWaivers.push(waiver);
      else if (!failing.has(subject)) reportFailedRequest(findings, subject, first, results);
    }
    // A problem of the whole run, such as equal serial runs that disagree, means that no rule may count as passed.
    if (problem !== undefined) findings.unjudged(Object.keys(compare.rules), 'vacuous', problem);
    const notes = listNotes(results, [...failing.keys()], failedRequests);
    // `qualify` adds a note to the report, and does not change the verdict.
    for (const [kind, subjects] of Object.entries(notes))
      findings.qualify(`${COMPARISON_NOTES[kind]}: ${subjects.join(', ')}`);
    for (const key of ['ignore', 'allow', 'repeatable'] as const)
      if (settings[key]?.length) findings.qualify(`the system file has the waiver ${formatWaiver(key, settings[key])}`);
    const done = findings.done({
      trials: tests.filter((one) => one.problem === undefined).length,
      serialRuns: [...results.eventIndices.keys()].filter(({ test, stage }) => !test && stage === 'settled').length,
      // This counts the serial runs that were reused from an earlier scenario on the same members.
      ...(results.borrowedRuns && { borrowedRuns: results.borrowedRuns }),
    });
    const { bookkeeping, varying } = serial;
    const unfaulted = listUnfaultedEarlyUpdates(results).map(
      ({ update, source }) => `faults in ${update} before the background work of ${source}`,
    );
    const omissions = [
      ...results.omissions,
      ...new Set(unfaulted),
      ...listHiddenUpdates(results),
      ...listPartlyCompared(results),
    ];
    const comparison = {
      usedWaivers: [...serial.listUsedWaivers(), ...usedAllowWaivers],
      jobQueues: serial.queues.listUses(),
      bookkeeping,
      varying,
      omissions,
      notes,
    };
    return { ...done, facts: { ...done.facts, comparison } };
  },
};

const listOperations = ({ requests }: TrialEvent) => requests.map(({ operation }) => operation);

function reportFailedRequest(
  { lazyViolation }: FindingsBuilder,
  subject: string,
  { run, request, paths }: FailedRequest,
  { eventIndices }: TrialResults,
): void {
  const { operation, outcome, events } = request;
  const when = run.requests.length > 1 ? `After ${run.requests[0].operation}` : 'Sent alone';
  const changed = joinWithAnd(paths);
  const effect = outcome === 'error' ? `changed ${changed}` : `changed ${changed} exactly as a success does`;
  lazyViolation({ rule: 'not-atomic', name: subject }, () => [
    `${operation} failed without a fault or a concurrent request, and yet took effect. ${when}, it ${describeTrialReply(request)}, but ${effect}. If that data only records the attempt, add: ${formatWaiver('ignore', paths)}`,
    step(`${operation} fails`, ...events),
    step(`the state shows its change of ${changed}`, eventIndices.get(run)),
  ]);
}

/**
 * Chooses the trial to report, which is the one that differs in the most tables. A harmless log of attempts may differ in many
 * trials, and a trial that shows a real bug differs in further tables. Among those, different requests are preferred: two equal
 * requests that both set a password lose nothing, but of two different ones, one is lost.
 */
function findWidestFailure(failed: readonly TrialResult[], serial: SerialRuns): TrialResult {
  const countTables = (result: TrialResult) => listDifferingTables(result.observations, serial).length;
  const countRequests = ({ observations }: TrialResult) => new Set(observations[0].requests.map(({ id }) => id)).size;
  const isBetter = (a: TrialResult, b: TrialResult) =>
    (countTables(a) - countTables(b) || countRequests(a) - countRequests(b)) > 0;
  return failed.reduce((best, result) => (isBetter(result, best) ? result : best));
}

/** What is worth knowing but does not fail, the most important first. */
export const COMPARISON_NOTES: Readonly<Record<string, string>> = {
  'error-in-serial-run':
    'a request ended with a server error without a fault and without a concurrent one, which may hide a bug',
  ...Object.fromEntries(
    Object.entries<Judgment>(JUDGMENTS).flatMap(([name, { note }]) => (note ? [[name, note]] : [])),
  ),
  'refusal-writes': 'a refused request changed that data, which is a bug unless it only records the attempt',
  'refused-under-conflict': 'a request was refused because of a concurrent one, or gave up while that one was held',
  'failed-restore': 'a restore failed, so each trial got fresh members, which is slow',
  'fresh-members':
    'restoring the stores did not suffice, so each trial got fresh members, which is slow. A member may keep data from a trial, or a token of "given" may expire',
};

/**
 * Names the updates whose whole effect is ignored or masked. A suite passes once it has compared any change, so the
 * user would not notice otherwise that they were not tested.
 */
function listHiddenUpdates({ eventIndices, serial }: TrialResults): string[] {
  const runs = [...eventIndices.keys()].filter(
    (run) => !run.test && run.requests.length === 1 && serial.hasEffect(run),
  );
  return [...Map.groupBy(runs, ({ requests }) => requests[0].operation)]
    .filter(([, own]) => own.every((run) => serial.stateOf(run).size === 0))
    .map(([name]) => `the effect of "${name}", which changes only ignored or generated values`);
}

/**
 * Names the data that the runs have changed, but that the comparison leaves out. `serial.erratic` are the calls to stubs and the
 * replies that differ between equal serial runs. Of a Redis key, an observation records only whether it expires, and not when.
 */
function listPartlyCompared({ eventIndices, serial }: TrialResults): string[] {
  const setsExpiry = [...eventIndices.keys()].some(({ changes }) =>
    changes.some(({ kind, added }) => kind === 'key' && added.some(({ expires }) => expires === true)),
  );
  return [
    ...[...new Set([...serial.erratic, ...serial.replies.erratic])].map(
      (path) => `${path}, which differs between equal serial runs`,
    ),
    ...serial.visits.map((path) => `the record of visits in ${path}`),
    ...new Set(serial.noise.choices.map(({ path }) => `the random choice in ${path}`)),
    ...(setsExpiry ? ['how long a key lasts before it expires'] : []),
  ];
}

/**
 * Returns the subjects of each kind of note, as in `{'needs-retry': ['book + fault']}`. The anomalies of a failing subject are left
 * out, because such a note would seem to contradict its finding.
 */
function listNotes(
  { tests, eventIndices, serial, neededFreshMembers, restoreError }: TrialResults,
  failingSubjects: readonly string[],
  failedRequests: readonly FailedRequest[],
): ComparisonFacts['notes'] {
  const notes: Record<string, string[]> = {};
  const add = (kind: string, subject: string) => (notes[kind] = [...new Set([...(notes[kind] ?? []), subject])]);
  if (restoreError !== undefined) add('failed-restore', restoreError);
  for (const { name, column } of serial.noise.counters) add('id-gap', `${name}.${column}`);
  for (const result of tests) {
    const { anomaly, subject } = result;
    if (neededFreshMembers && restoreError === undefined) add('fresh-members', subject);
    if (failingSubjects.includes(subject)) continue;
    const compensating = listNeededCompensations(result.observations, serial);
    for (const route of result.observations.flatMap(serial.listUnexpectedRoutes))
      add(compensating.includes(route) ? 'compensated' : 'unexpected-call', `${subject} with ${route}`);
    const left =
      result.problem === undefined ? serial.queues.listLeftJobs(findFinalObservation(result.observations)) : [];
    for (const { table, state } of left) add('left-job', `${subject} in ${table} (${state})`);
    if (anomaly === undefined) continue;
    const residue = findResidueOfAnomaly(result, serial);
    if (residue === undefined) add(anomaly, subject);
    else for (const { path } of listChangedPaths(residue)) add(anomaly, `${subject} in ${path}`);
  }
  const serialRuns = [...eventIndices.keys()].filter(({ test }) => !test);
  for (const run of serialRuns) {
    const { requests } = run;
    const names = listOperations(run);
    if (requests.some(({ outcome }) => outcome === 'error'))
      add('error-in-serial-run', names.length > 1 ? nameTrialSubject(names) : names[0]);
  }
  for (const { request, paths, isHarmful } of failedRequests)
    if (request.outcome !== 'error' && !isHarmful)
      add('refusal-writes', `${request.operation} in ${joinWithAnd(paths)}`);
  return notes;
}

/** Returns the times or counters that a failed attempt has left (`attempt-trace`), or that a success could not write (`lost-trace`). */
function findResidueOfAnomaly(result: TrialResult, serial: SerialRuns): ChangedRow[] | undefined {
  const final = findFinalObservation(result.observations);
  if (result.anomaly === 'attempt-trace') return findResidue(final, serial);
  return result.anomaly === 'lost-trace' ? findMissingResidue(final, serial) : undefined;
}
