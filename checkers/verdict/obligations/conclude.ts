/**
 * Turns the verdicts of the checks into the verdict of the run. Checks alone cannot give it, because they may all pass on a run that
 * tested nothing. So everything that the run had to show is an obligation, which ends as met, violated, excused or open:
 *
 *     the check linearizability passes     met
 *     "write" takes effect                 met
 *     the partition fires                  open, because its trigger never occurred
 *
 * This run is `unknown`, and the open obligation is the reason. A violated one would make it `fail`. An open obligation that is not
 * required is only a note.
 */

import type { History } from '../../../src/history/history.js';
import { withCheckFields } from '../../../src/history/meaning-view.js';
import { splitMessageLines } from '../../../src/support/text/plain-text.js';
import { endSentence } from '../../base/findings.js';
import { countAsPassIfHeld } from '../../base/hazards.js';
import { decide, isNote, type Obligation, obligate, sortObligations } from '../../base/obligation.js';
import type { Verdict } from '../../base/verdict.js';
import { isLikelyRootCause, violationsInReportOrder } from '../../base/violation-order.js';
import { describeUnhandledMessage } from '../../diagnosis/unhandled-message.js';
import { measureExercise, type RunExercise } from '../../evidence/exercise/exercise.js';
import { quoteDeadEnds, quotePrintedException, quoteRepeatedError } from '../../evidence/members/member-output.js';
import { CHECKERS } from '../../registry.js';
import { type CheckerRequest, findChecker } from '../run-checkers.js';
import { listCheckObligations } from './checks.js';
import { noteLeaderlessClusters } from './elections.js';
import { listErrorObligations } from './errors.js';
import { listEvidenceObligations } from './evidence.js';
import { listFaultObligations, noteSupervisedExits } from './faults.js';
import { noteIdleTraffic } from './idle-traffic.js';
import { listModelObligations } from './models.js';
import { listOperationObligations } from './operations.js';
import { listPropertyObligations } from './properties.js';
import { listRecoveryObligations } from './recovery.js';
import { listReplyObligations, requireKnownResults, requireMatchingNames } from './replies.js';
import type { RunFacts, ScenarioAuthor } from './run-facts.js';
import { requireSingleResults } from './second-replies.js';
import { listServingObligations } from './serving.js';
import { listUntoleratedHarm } from './untolerated.js';

/** What `decide` makes of a run's obligations, in the form that reports display. */
export interface RunVerdict {
  verdict: 'pass' | 'fail' | 'unknown';
  /** The reason for the verdict. */
  because: string;
  obligations: readonly Obligation[];
  /** Names of default checks that had nothing to check, and of all checks that the run could not have broken. */
  notExercised: string[];
  /** The notes. They do not affect the verdict. */
  remarks: string[];
  /** In a black-box pass: the properties that were assumed, because only local events of nodes could confirm them. */
  onTrust: string[];
  /** What the run exercised. Absent if it never started. */
  exercise?: RunExercise;
}

export interface RunVerdictOptions {
  promises?: RunFacts['promises'] | undefined;
  blackBox?: boolean | undefined;
  isSelection?: boolean;
  author?: ScenarioAuthor;
  /** The number of operations that the clients had to perform, if the scenario fixes it and ran to its end. */
  planned?: number | undefined;
  /** Adds the obligations that need more than the history. */
  amend?(obligations: Obligation[]): Obligation[];
}

/** Lists and decides the obligations of a run. `verdicts[i]` must be the result of `requests[i]`. */
export function concludeRun(
  verdicts: readonly Verdict[],
  requests: readonly CheckerRequest[],
  recorded: History,
  { promises = [], blackBox = false, isSelection = false, author = 'user', planned, amend }: RunVerdictOptions = {},
): RunVerdict {
  // A checker may have its own kind of run, which has no workload, and then it lists the obligations itself.
  const ownRuns = Object.values(CHECKERS).find((checker) => checker.ownRuns?.includes(recorded))?.ownRuns;
  // The obligations of a workload read its operations under the field names that the checks use, whatever the user calls them.
  const history = ownRuns ? recorded : withCheckFields(recorded);
  // A check that found no violation, in a run that could not have provoked one, counts as a pass. It keeps its `exerciseWith`.
  const checks = verdicts.map((verdict, i) => ({
    ...countAsPassIfHeld(verdict),
    request: requests[i],
    by: findChecker(requests[i]),
  }));
  const exercise = measureExercise(history, planned);
  const facts: RunFacts = { history, exercise, checks, promises, blackBox, isSelection, author };
  const listed = ownRuns
    ? [...ownRuns.listObligations(history), ...noteSupervisedExits(history), ...listCheckObligations(facts)]
    : listWorkloadObligations(facts);
  const notExercised = checks.filter(isUnexercised).map(({ checker }) => checker);
  const concluded = concludeObligations(amend?.(listed) ?? listed, verdicts, notExercised);
  return { ...addLikelyCauses(concluded, history), exercise };
}

function listWorkloadObligations(facts: RunFacts): Obligation[] {
  const { history } = facts;
  return [
    ...requireMatchingNames(facts),
    ...requireKnownResults(history),
    ...listEvidenceObligations(facts),
    ...listOperationObligations(facts),
    ...listFaultObligations(facts),
    ...listRecoveryObligations(facts),
    ...listServingObligations(facts),
    ...noteLeaderlessClusters(history),
    ...noteIdleTraffic(history),
    ...listErrorObligations(facts),
    ...listModelObligations(facts),
    ...listReplyObligations(facts),
    ...requireSingleResults(facts),
    ...listPropertyObligations(facts),
    ...listCheckObligations(facts),
    ...listUntoleratedHarm(facts),
  ];
}

function isUnexercised({ request, reason, exerciseWith }: RunFacts['checks'][number]): boolean {
  // `exerciseWith` has the lines of a scenario that could have provoked a violation, if this one could not.
  const couldNotFail = exerciseWith !== undefined;
  const isIdleDefault = !request.named && reason === 'vacuous';
  return couldNotFail || isIdleDefault;
}

/** The scenario's expectations are about the verdict, so they are no part of it. */
export function concludeObligations(
  obligations: readonly Obligation[],
  checks: readonly Verdict[] = [],
  notExercised: readonly string[] = [],
): RunVerdict {
  const { verdict, reason } = decide(sortObligations(obligations.filter(({ kind }) => kind !== 'expectation')));
  return {
    verdict,
    because: verdict === 'fail' ? formatFailed(checks) : (reason?.why ?? formatPassed(checks, notExercised)),
    obligations,
    notExercised: [...notExercised],
    remarks: [...new Set(obligations.filter(isNote).map(({ why }) => why!))],
    onTrust: verdict === 'pass' ? [...new Set(obligations.flatMap(({ assumes }) => assumes ?? []))] : [],
  };
}

export const RUN_COMPLETES = obligate('completion', 'the run completes', 'system');

/** Returns the verdict of a run that left nothing to check. */
export function concludeIncomplete(why: string): RunVerdict {
  return concludeObligations([RUN_COMPLETES.open(why)]);
}

/**
 * If the run did not pass, adds hints at the cause: an exception or a repeated error that a member (an unmodified server) printed, the
 * dead ends, which are what members could not reach, and a message that a node did not support.
 */
function addLikelyCauses(concluded: RunVerdict, history: History): RunVerdict {
  const { verdict, because } = concluded;
  if (verdict === 'pass') return concluded;
  const deadEnds = quoteDeadEnds(history).map(({ text }) => text);
  // The summary of a suite shows only the reason, so an undecided run has its first dead end there and not among the remarks.
  const cause = verdict === 'unknown' && deadEnds.length > 0 ? `. Meanwhile, ${deadEnds.shift()}` : '';
  const remarks = [...deadEnds, ...concluded.remarks];
  const exception = quotePrintedException(history)?.text;
  const repeated = quoteRepeatedError(history)?.text;
  const unhandled = describeUnhandledMessage(history);
  const hint = unhandled === undefined ? '' : `\nPossible cause: ${unhandled}`;
  if (verdict === 'fail')
    return { ...concluded, because: `${because}${hint}`, remarks: [exception ?? [], repeated ?? [], remarks].flat() };
  const lead = exception === undefined ? '' : `${endSentence(exception)} That may be why the run is undecided: `;
  return { ...concluded, because: `${lead}${because}${cause}${hint}`, remarks: [repeated ?? [], remarks].flat() };
}

function formatPassed(checks: readonly Verdict[], notExercised: readonly string[]): string {
  const namesOf = (wanted: string) => checks.flatMap(({ checker, verdict }) => (verdict === wanted ? checker : []));
  const notChecked = namesOf('unknown').filter((name) => !notExercised.includes(name));
  const missing = Object.entries({ 'not checked': notChecked, 'not exercised': notExercised })
    .map(([label, names]) => (names.length === 0 ? '' : `; ${label}: ${names.join(', ')}`))
    .join('');
  return `${namesOf('pass').join(', ') || 'no check'} passed${missing}`;
}

function formatFailed(verdicts: readonly Verdict[]): string {
  const all = violationsInReportOrder(verdicts);
  const failed = [...new Set(all.map(({ checker }) => checker))];
  const [{ name, violation }] = all;
  if (failed.length === 1) return `${name}: ${violation.summary}`;
  const caveat = isLikelyRootCause(name) ? ' The other violations may be consequences of this one.' : '';
  // Further lines quote a program's output.
  const [sentence, ...quoted] = splitMessageLines(violation.summary);
  const headline = `${name}: ${endSentence(sentence!)} ${failed.length} checks failed: ${failed.join(', ')}.${caveat}`;
  return [headline, ...quoted].join('\n');
}
