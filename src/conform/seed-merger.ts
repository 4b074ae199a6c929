/**
 * Some requirements hold for a group of runs, and not for each. For example, a scenario must show that a transfer can succeed, but
 * on one seed the faults may make every transfer fail. Such a run is undecided by itself, and passes if the other runs of its group
 * make up for it. So its verdict is held back until they have done so, or the group is complete.
 */

import { isBlocking } from '../../checkers/base/obligation.js';
import {
  decideRuns,
  excuseByOtherRuns,
  mergeRuns,
  type RunOrigin,
  type WeighedRun,
  weighRun,
} from '../../checkers/verdict/obligations/many-runs.js';
import { EXIT, exitCodeOf } from '../app/exit-code.js';
import { withObligations } from '../app/reports/decide-again.js';
import type { FinishedRun } from '../app/run/execute-runs.js';

/** Runs that are decided together: the seeds of a scenario, or all derived scenarios. */
export interface RunGroup extends RunOrigin {
  id: number | 'derived';
  /** Lets a decided run overtake earlier ones that still wait. */
  isUnordered?: boolean;
}

/** Passes on the runs of a suite in their order. A run whose result depends on the rest of its group waits for it. */
export function createSeedMerger(groupOf: (run: FinishedRun) => RunGroup, onRun: (run: FinishedRun) => void) {
  let groupId: RunGroup['id'] | undefined;
  let merged = mergeRuns([]);
  const waiting: { run: FinishedRun; weighed: WeighedRun }[] = [];

  function release(isComplete: boolean, isUnordered = false): void {
    for (let i = 0; i < waiting.length;) {
      const decided = decide(waiting[i], isComplete);
      if (decided !== undefined) {
        waiting.splice(i, 1);
        onRun(decided);
      } else if (isUnordered) i++;
      else return;
    }
  }

  /** Returns undefined if the run must wait for later ones. */
  function decide({ run, weighed }: (typeof waiting)[number], isComplete: boolean): FinishedRun | undefined {
    if (!dependsOnOthers(run, weighed)) return run;
    const report = withObligations(run.report, excuseByOtherRuns(weighed, decideRuns(merged)));
    // A run is starved if too few of its operations succeeded. The share of such runs is known only when the group is complete.
    if (!isComplete && (!report.asExpected || weighed.standing === 'starved')) return undefined;
    return { ...run, report, code: exitCodeOf(report) };
  }

  function add(run: FinishedRun): void {
    const group = groupOf(run);
    if (group.id !== groupId) {
      release(true);
      groupId = group.id;
      merged = mergeRuns([]);
    }
    const weighed = weighRun(run.report, group);
    merged = mergeRuns([weighed], merged);
    waiting.push({ run, weighed });
    release(false, group.isUnordered);
  }

  return { add, flush: () => release(true) };
}

function dependsOnOthers({ code, report }: FinishedRun, { standing, obligations }: WeighedRun): boolean {
  const hasNoFailure = code === EXIT.asExpected || code === EXIT.undecided;
  return hasNoFailure && report.expected === 'pass' && standing !== 'unknown' && obligations.some(isBlocking);
}
