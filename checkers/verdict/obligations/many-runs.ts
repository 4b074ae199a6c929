/**
 * The one policy for many runs: the seeds of a search, the runs of a suite, and the schedules of a kept failure.
 *
 * `weighRun` says what one run contributes, `mergeRuns` adds that up, and `decideRuns` gives the result. The runs pass if none
 * failed or is undecided for a reason of its own, at most half are starved, and each obligation was met in one of them.
 *
 * An obligation is something that a run has to show, such as that a fault fires. It is blocking if it is required and still open.
 * These seeds pass together, although two of them would be undecided alone:
 *
 *     seed 1    met every obligation                  pass
 *     seed 2    its crash never fired                 partial, and another seed makes up for that
 *     seed 3    met every obligation                  pass
 *     seed 4    ended while a node was recovering     starved, which up to half of the runs may be
 */

import { pluralize } from '../../../src/support/text/pluralize.js';
import { decide, isBlocking, isDefect, type Obligation, obligate, sortObligations } from '../../base/obligation.js';
import type { Verdict } from '../../base/verdict.js';
import type { RunExercise } from '../../evidence/exercise/exercise.js';
import { type MergedObligations, mergeObligations } from './merge.js';

/** How a run's scenario came about. A scenario that the user wrote has none of these. */
export interface RunOrigin {
  /** Its faults are generated, so they may starve it. Other runs do not share the optional ones. */
  isGenerated?: boolean;
  /** It is too small to exercise every check, so it may leave that to other runs. Its members must still recover. */
  isFragment?: boolean;
  /** It was not written for this program, so what only a search must reach (`isRequiredOnce`) stays a note. */
  isBorrowed?: boolean;
}

export interface WeighedRun {
  /**
   * - `partial`: it lacks only what another run may supply.
   * - `starved`: it exercised too little, which is acceptable in up to half of the runs.
   * - `unknown`: no other run can make up for it.
   */
  standing: 'pass' | 'fail' | 'partial' | 'starved' | 'unknown';
  /** Whether few operations got an answer or a check had too little to examine, whatever its standing. */
  isThin: boolean;
  /** Its obligations as they count among other runs. */
  obligations: Obligation[];
}

export interface MergedRuns {
  runs: number;
  pass: number;
  starved: number;
  unknown: number;
  thin: number;
  obligations: MergedObligations;
}

interface CheckedRun {
  obligations?: readonly Obligation[] | undefined;
  checks: readonly Verdict[];
  exercise?: RunExercise | undefined;
}

/** This many answers exercise a system, even if it rejects more requests, as the followers of some designs always do. */
const ENOUGH_ANSWERS = 20;

/** Among fewer runs, most may be thin by chance. They are then too weak only if one is starved and fewer than half pass. */
const MIN_RUNS_FOR_SHARE = 10;

export const isAboutFaults = ({ kind }: Pick<Obligation, 'kind'>) => kind === 'fault' || kind === 'fault-effect';

/**
 * The `cause` of a blocking obligation says what other runs can do about it:
 *
 *     chance        a fault never fired            partial: enough if another run meets it
 *     timing        a node was still recovering    starved
 *     starvation    no operation succeeded         starved if the faults are generated, and otherwise unknown
 *     defect        an event was malformed         unknown
 *
 * One without a cause gives unknown too, unless the faults are generated and few operations got an answer.
 */
export function weighRun(
  { obligations: given = [], checks, exercise }: CheckedRun,
  origin: RunOrigin = {},
): WeighedRun {
  const { isGenerated = false, isFragment = false, isBorrowed = false } = origin;

  // 1. Find the run's own gaps: the blocking obligations that it cannot leave to another run.
  const obligations = isFragment ? given.map(leaveToOtherRuns) : given;
  const { verdict } = decide(obligations);
  const ownGaps = verdict === 'unknown' ? obligations.filter((one) => isBlocking(one) && one.cause !== 'chance') : [];
  const hasOwnGaps = ownGaps.length > 0;

  // 2. Decide whether it exercised too little. A fragment is meant to be small, so few answers alone do not count against it.
  const hasFewAnswers = exercise?.starved === true && countAnswers(exercise) < ENOUGH_ANSWERS;
  const lacksOnlyExercise = ownGaps.every(({ cause }) => cause === 'starvation' || cause === 'timing');
  const isThin = hasOwnGaps ? hasFewAnswers || lacksOnlyExercise : hasFewAnswers && !isFragment;

  // 3. Decide whether that is excusable. Generated faults may starve any run. Otherwise each gap must be one that varies by seed.
  const variesBySeed = (one: Obligation) => one.cause === 'timing' || isOfIdleRule(one, checks);
  const mayStarve = isGenerated || (!isFragment && ownGaps.every(variesBySeed));
  let standing: WeighedRun['standing'] = verdict;
  if (verdict === 'unknown' && !hasOwnGaps && obligations.length > 0) standing = 'partial';
  else if (hasOwnGaps && isThin && mayStarve && !ownGaps.some(isDefect)) standing = 'starved';

  // 4. Restate the obligations as they count among other runs.
  function restate(one: Obligation): Obligation {
    if (one.state !== 'open') return one;
    // As a defect, the gap stays open even if another seed meets it. A fragment is merged with other scenarios, which are not to blame.
    if (standing === 'unknown' && ownGaps.includes(one)) return isFragment ? one : { ...one, cause: 'defect' };
    // A run that its generated faults kept from working demands nothing of the others, except that its faults occur.
    const isStarvedByFaults = isGenerated && hasFewAnswers && !isFragment;
    if (isStarvedByFaults && !isAboutFaults(one)) return { ...one, required: false };
    // What is only a note in a single run may have to be met once in a search.
    const mustBeMetOnce = one.isRequiredOnce && !one.required && !isBorrowed;
    return mustBeMetOnce ? { ...one, required: true, cause: 'chance' } : one;
  }
  // Each generated run has different faults, so a note about one means nothing among the others.
  const isNoteOnGeneratedFault = (one: Obligation) => isGenerated && isAboutFaults(one) && !one.required;
  return { standing, isThin, obligations: obligations.filter((one) => !isNoteOnGeneratedFault(one)).map(restate) };
}

const countAnswers = ({ operations }: RunExercise) => operations.tookEffect + operations.declined;

/** A fragment may leave to other runs what it had too little work for, but not that its nodes serve and recover. */
function leaveToOtherRuns(one: Obligation): Obligation {
  const isShared = one.cause === 'starvation' && one.kind !== 'serving' && one.kind !== 'recovery';
  return isShared ? { ...one, cause: 'chance' } : one;
}

/** Whether it is open because a user's rule had nothing to examine, which depends on the seed in any scenario. */
function isOfIdleRule({ kind }: Obligation, checks: readonly Verdict[]): boolean {
  return (
    ['named-check', 'check', 'property', 'safety'].includes(kind) &&
    checks.some(({ coverage }) => coverage.unjudged.some(({ code }) => code === 'idle-rule'))
  );
}

const NO_RUNS: MergedRuns = { runs: 0, pass: 0, starved: 0, unknown: 0, thin: 0, obligations: {} };

export function mergeRuns(runs: readonly WeighedRun[], earlier = NO_RUNS): MergedRuns {
  const merged = { ...earlier, obligations: { ...earlier.obligations } };
  for (const { standing, isThin, obligations } of runs) {
    merged.runs++;
    if (standing !== 'fail' && standing !== 'partial') merged[standing]++;
    if (isThin) merged.thin++;
    mergeObligations(merged.obligations, obligations);
  }
  return merged;
}

export function isMostlyStarved({ runs, pass, starved, thin }: MergedRuns): boolean {
  if (runs >= MIN_RUNS_FOR_SHARE) return 2 * thin > runs;
  const haveFewPassed = 2 * pass < runs;
  return starved > 0 && haveFewPassed;
}

const RUNS_DECIDE = obligate('search', 'every run is decided', '--seeds');
const RUNS_EXERCISE = obligate('search', 'at least half of the runs exercise the system', '--seeds');

export interface ManyRunsResult extends ReturnType<typeof decide<Obligation>> {
  /** That every run is decided. Further runs cannot meet it once it is open. */
  decided: Obligation;
  /** What the runs must meet between them. */
  shared: Obligation[];
}

/** `countsThinPasses` holds thin runs against the result even if they all passed, as a generated search does. */
export function decideRuns(merged: MergedRuns, { countsThinPasses = false } = {}): ManyRunsResult {
  const { runs, unknown, starved, thin } = merged;
  const decided =
    unknown === 0 ? RUNS_DECIDE.met() : RUNS_DECIDE.open(`undecided on ${unknown} of ${pluralize(runs, 'seed')}`);
  const exercised =
    isMostlyStarved(merged) && (countsThinPasses || starved > 0)
      ? RUNS_EXERCISE.open(
          `${thin} of ${runs} runs exercised too little to show a bug. If a rule had nothing to examine, correct it, the workload or the patterns of members.prints. If few operations succeed, find out why, raise limits.timeout in a system file, or leave out kinds of fault with --without-faults`,
        )
      : RUNS_EXERCISE.met();
  const ofRuns = sortObligations(Object.values(merged.obligations));
  // A server that never answers is why its runs are starved.
  const shared = [
    ...ofRuns.filter(({ kind }) => kind === 'serving'),
    exercised,
    ...ofRuns.filter(({ kind }) => kind !== 'serving'),
  ];
  return { ...decide(runs === 0 ? [] : [decided, ...shared]), decided, shared };
}

/** Given the obligations of every run of a whole suite and of its search, returns those that the suite needs and none has decided. */
export function listOpenInSuite(obligations: readonly Obligation[]): Obligation[] {
  const decided = new Set(
    obligations.flatMap(({ what, state }) => (state === 'met' || state === 'violated' ? what : [])),
  );
  const open = obligations.filter(({ what, isRequiredInSuite }) => isRequiredInSuite && !decided.has(what));
  return [...new Map(open.map((one) => [one.what, one])).values()].map((one) => ({
    ...one,
    required: true,
    why: `no run of the suite shows that ${one.what}. Add a scenario that does, or list the check with "optional: true". In the last run, ${one.why}`,
  }));
}

/** Returns the obligations of one run in the light of all, for a report that lists each run. They all pass only if `result` does. */
export function excuseByOtherRuns(
  { standing, obligations }: Pick<WeighedRun, 'standing' | 'obligations'>,
  result: ManyRunsResult,
): Obligation[] {
  const met = new Set(result.shared.flatMap(({ what, state }) => (state === 'met' ? what : [])));
  if (standing === 'unknown' || (standing === 'starved' && !met.has(RUNS_EXERCISE.met().what))) return obligations;
  return obligations.map((one) =>
    isBlocking(one) && met.has(one.what)
      ? { ...one, state: 'excused', why: `only another run shows that ${one.what}` }
      : one,
  );
}
