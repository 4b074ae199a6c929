/**
 * A simulated run is useful only if its seed reproduces it. So some runs of `conform` are simulated a second time, by the same rules
 * as in `explore`, and their histories are compared. If a node reads the real clock, for example, the two histories diverge. The guard
 * then marks that run as broken, and remembers why the suite must stop. It does the same for a run that hangs or cannot be simulated.
 */

import { readFileSync } from 'node:fs';
import { listFindingIds } from '../../checkers/base/finding-id.js';
import { isBlocking, sortObligations } from '../../checkers/base/obligation.js';
import { weighRun } from '../../checkers/verdict/obligations/many-runs.js';
import { EXIT, exitCodeOf } from '../app/exit-code.js';
import { buildUnreadableReport } from '../app/reports/unreadable-report.js';
import { describeEarlyStop, formatDivergence } from '../app/run/early-stop-text.js';
import type { FinishedRun } from '../app/run/execute-runs.js';
import { withReportedSimulator } from '../app/run/launcher-fallback.js';
import type { RunSharing } from '../app/run/performer.js';
import type { PlannedRun } from '../app/run/plan-runs.js';
import { escapeTerminal } from '../report/escape.js';
import { type Report, rerunCommandOf } from '../report/report.js';
import { isInSample, repeatIfDue, repeatThoroughly } from '../run/determinism.js';
import { type Divergence, firstDivergence } from '../run/divergence.js';
import type { EarlyStop } from '../run/early-stop.js';
import { traceDivergence } from '../run/launcher.js';
import { EXPECTED_VERDICT } from '../run/scenario-obligations.js';
import { hasUserPrograms } from '../run/user-programs.js';
import type { Scenario } from '../scenario/scenario.js';
import { splitMessageLines } from '../support/text/plain-text.js';

export interface SimulationGuard {
  /** Repeats the run if that is due. A run that its seed does not reproduce is returned as broken, with a `stop`. */
  review(run: FinishedRun): FinishedRun;
  /** Returns when a run of native programs must be repeated. The process that ran it does that, because only it has the run's snapshots. */
  repetitionOf(index: number): RunSharing;
  /** Compares the beginning of shared members with its repetition. Returns a clause if they differ. */
  reviewRepetition(scenario: Scenario, histories: readonly [Uint8Array, Uint8Array]): string | undefined;
  /** Returns the first reason to stop. */
  stopReason(): EarlyStop['reason'] | 'workers' | undefined;
  /** Explains that reason to the user, or returns undefined if there is none. */
  explain(): string | undefined;
}

/** Says why a stop is due to a difference between the machine of a run and this one, and what to do about it. */
export type MachineCheck = (
  run: FinishedRun,
  stop: EarlyStop,
  scenario: Scenario,
) => { why: string; advice: string } | undefined;

export function createSimulationGuard(
  planned: readonly PlannedRun[],
  findMachineDifference?: MachineCheck,
): SimulationGuard {
  let firstStopped: FinishedRun | undefined;
  /** What to do if the first stop is due to a difference between a worker and this machine. */
  let machineAdvice: string | undefined;
  /** Set if the first requests of shared members did not repeat. That test belongs to no run of the suite. */
  let unrepeated: { scenario: Scenario; divergence: Divergence } | undefined;
  /** How often earlier runs have had each problem. */
  const earlier = new Map<string, number>();
  /** The IDs of the findings that have already repeated. */
  const confirmed = new Set<string>();

  function checkDeterminism(run: FinishedRun): FinishedRun {
    const { index, report } = run;
    const { hostChoice } = planned[index]!;
    const scenario = withReportedSimulator(planned[index]!.scenario, report);
    if (hostChoice.kind !== 'sim' || !hasUserPrograms(scenario) || report.history === undefined) return run;
    const problems = listProblems(report);
    const occurrences = Math.min(...problems.map((problem) => earlier.get(problem) ?? 0));
    for (const problem of problems) earlier.set(problem, (earlier.get(problem) ?? 0) + 1);
    if (run.isConfirmed) {
      for (const id of listFindingIds(report.checks)) confirmed.add(id);
      return run;
    }
    const history = readFileSync(report.history);
    const divergence =
      index === 0 ? repeatThoroughly(scenario, history) : repeatIfDue(scenario, () => history, index, occurrences);
    if (divergence === undefined) return run;
    const stop: EarlyStop = {
      seed: scenario.seed,
      reason: 'nondeterministic',
      divergence: traceDivergence(scenario, divergence),
    };
    const broken = { ...report, asExpected: false, broken: describeEarlyStop(stop) };
    return { ...run, report: broken, code: exitCodeOf(broken), stop, coverage: undefined };
  }

  /** A run whose stop is due to its machine has no verdict. */
  function checkMachine(run: FinishedRun, reviewed: FinishedRun): FinishedRun {
    const { index, report } = run;
    const difference = reviewed.stop && findMachineDifference?.(run, reviewed.stop, planned[index]!.scenario);
    if (difference === undefined) return reviewed;
    const { scenario, system, seed, where, history, program, again } = report;
    machineAdvice = difference.advice;
    const broken = buildUnreadableReport(report.file!, difference.why, {
      ...{ scenario: scenario!, system, seed, where, program, again, isUnreadable: false },
      ...(history !== undefined && { history }),
    });
    return { ...reviewed, report: broken, code: EXIT.broken };
  }

  return {
    review(finished) {
      // An interrupted run may be cut short, so it would differ from its repetition.
      if (firstStopped !== undefined || finished.code === EXIT.interrupted) return finished;
      const run = checkMachine(finished, finished.stop === undefined ? checkDeterminism(finished) : finished);
      if (run.stop !== undefined) firstStopped = run;
      return run;
    },
    repetitionOf: (index) => ({ confirmed: [...confirmed], isSampled: index === 0 || isInSample(index) }),
    reviewRepetition(scenario, histories) {
      const difference = firstDivergence(...histories);
      if (difference === undefined) return undefined;
      const divergence = traceDivergence(scenario, { seed: scenario.seed, ...difference });
      unrepeated = { scenario, divergence };
      return describeEarlyStop({ seed: scenario.seed, reason: 'nondeterministic', divergence });
    },
    stopReason() {
      if (unrepeated) return 'nondeterministic';
      return machineAdvice === undefined ? firstStopped?.stop?.reason : 'workers';
    },
    explain() {
      if (unrepeated) return `Fix next: ${formatDivergence(unrepeated.scenario, unrepeated.divergence).join('\n')}`;
      if (firstStopped?.stop === undefined) return undefined;
      const { index, report, stop } = firstStopped;
      if (machineAdvice !== undefined) {
        const history = report.history === undefined ? [] : [`The worker's history is in ${report.history}.`];
        return [`Fix next: ${report.broken}.`, machineAdvice, ...history].map(escapeTerminal).join('\n');
      }
      const details =
        stop.reason === 'nondeterministic'
          ? formatDivergence(withReportedSimulator(planned[index]!.scenario, report), stop.divergence)
          : splitMessageLines(stop.message).map(escapeTerminal);
      return [`Fix next: ${details[0]}`, ...details.slice(1), rerunCommandOf(report)].join('\n');
    },
  };
}

/** Returns what keeps a run from passing, in words that are equal for the same problem in another run. */
function listProblems(report: Report): string[] {
  const { verdict, checks, unmet, broken, because } = report;
  const obligations = (report.obligations ?? []).filter(({ what }) => what !== EXPECTED_VERDICT);
  const { standing } = weighRun({ ...report, obligations });
  // Other seeds make up for a run that is partial or starved.
  const isUndecided = verdict === 'unknown' && broken === undefined && standing !== 'partial' && standing !== 'starved';
  const reason = sortObligations(obligations).find((one) => isBlocking(one) && one.cause !== 'chance');
  const ofVerdict = isUndecided ? (reason?.group ?? reason?.why ?? because) : broken;
  return [...new Set([listFindingIds(checks), unmet.map(({ where }) => where), ofVerdict ?? []].flat())];
}
