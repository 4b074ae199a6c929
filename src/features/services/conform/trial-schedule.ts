/**
 * Scenarios with trials share their members, and learn from each other's findings. The runs of first-races.ts have ended already,
 * and are only reported.
 */

import { type Obligation, obligate } from '../../../../checkers/base/obligation.js';
import type { FinishedRun } from '../../../app/run/execute-runs.js';
import { executeRuns, type RunObserver } from '../../../app/run/execute-runs.js';
import { listKnownFindings } from '../../../conform/baseline/gaps.js';
import type { Schedule, SuiteRun } from '../../../conform/run-suite.js';
import type { SimulationGuard } from '../../../conform/simulation-guard.js';
import { findComparisonFinding } from '../compare/findings/explain-finding.js';
import { matchesIgnored } from '../model/trials.js';
import { canShareMembers } from '../perform/sessions/session-pool.js';
import type { TrialSharing } from '../perform/sessions/trial-hooks.js';
import { hasKnownCause, isFaultSymptom, type Symptom, toSymptom } from '../report/causes.js';
import { confirmingFileOf } from '../report/finding-section.js';
import { type FirstRaces, repeatFirstRequests, type SuiteContext } from './first-races.js';
import type { PlannedDerivedSuite } from './plan-derived-suite.js';
import { createSharedExecutor } from './shared-executor.js';
import { estimateScenarioSeconds } from './suite-seconds.js';

const SIMULATION_REPEATS = obligate('completion', 'a simulation repeats exactly', '--sim');

export function createTrialSchedule(
  suite: PlannedDerivedSuite,
  options: SuiteContext,
  firstRaces: FirstRaces,
): Schedule {
  const { plan, selected, baseline, derived } = suite;
  const { sessions } = options;
  // Confirming a finding takes long, and should not hold back the verdicts of other jobs. But the seeds of one scenario are
  // printed on one line, so runs may finish out of order only if each scenario has one seed.
  const isUnordered = selected.every(({ scenario, seeds = plan.seeds }) => seeds === 1 && canShareMembers(scenario));
  const sharesMembers = selected.some(({ scenario }) => canShareMembers(scenario));
  const contestedIn = ({ scenario: { file } }: SuiteRun) =>
    derived.scenarios.find(({ scenario }) => scenario.file === file)?.contested ?? [];
  const confirmedFindings: Symptom[] = [];
  const obligations: Obligation[] = [];
  let hasTestedDeterminism = false;

  async function testDeterminism(guard: SimulationGuard): Promise<void> {
    if (hasTestedDeterminism) return;
    hasTestedDeterminism = true;
    const repeated = await repeatFirstRequests(options);
    const difference = repeated && guard.reviewRepetition(repeated.scenario, repeated.histories);
    if (difference !== undefined) obligations.push(SIMULATION_REPEATS.open(difference));
  }

  function rememberFinding({ report }: FinishedRun): void {
    const finding = findComparisonFinding(report.checks);
    // A finding that has joined a confirmed cause narrows the data that further ones must share.
    const isConfirmed = confirmingFileOf(report) !== undefined;
    if (finding && (isConfirmed || hasKnownCause(toSymptom(finding), confirmedFindings)))
      confirmedFindings.push(toSymptom(finding));
  }

  function observe(usual: RunObserver, planned: readonly SuiteRun[]): RunObserver {
    return {
      ...usual,
      findEarlier: (index) => firstRaces.find(planned[index].scenario),
      repetitionOf: (index): TrialSharing => ({
        ...usual.repetitionOf?.(index),
        confirmedFindings,
        knownFindings: baseline && listKnownFindings(baseline, planned[index].scenario.file),
      }),
      isPostponed: (index) =>
        isUnordered && confirmedFindings.some((one) => mayShowAgain(one, contestedIn(planned[index]))),
      isOver: () => usual.isOver?.() === true || obligations.length > 0,
      shouldStop(finished) {
        rememberFinding(finished);
        return usual.shouldStop?.(finished) === true;
      },
    };
  }

  return {
    isUnordered,
    costs: estimateScenarioSeconds(suite),
    execute({ planned, jobs, request, context, observer, guard }) {
      // The test of determinism must start the members again, so it waits until the user has seen the first verdict.
      const afterLocalRun = () => testDeterminism(guard);
      const executor = sharesMembers ? createSharedExecutor(jobs, { sessions, context, afterLocalRun }) : jobs;
      return executeRuns(planned, executor, request, context, observe(observer, planned));
    },
    async finish(isSound, guard) {
      await sessions.close();
      if (isSound) await testDeterminism(guard);
      return obligations;
    },
  };
}

/** Returns whether both requests of a race write data in which another race has a finding. It then probably has the same cause. */
function mayShowAgain(finding: Symptom, contested: readonly string[]): boolean {
  return !isFaultSymptom(finding) && finding.paths.some((path) => contested.some((name) => matchesIgnored(name, path)));
}
