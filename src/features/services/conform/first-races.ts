/**
 * Runs the first races of a derived suite while the rest of the suite is still unknown, so that the first verdicts do not wait for all
 * traces. trial-schedule.ts later takes their results in place of running them again. See derive-in-stages.ts.
 */

import { EXIT } from '../../../app/exit-code.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { executeRuns, type FinishedRun } from '../../../app/run/execute-runs.js';
import { planRuns } from '../../../app/run/plan-runs.js';
import type { SuiteRunOptions } from '../../../conform/run-suite.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { trialsOf } from '../definition/trials.js';
import { canShareMembers, type SessionPool } from '../perform/sessions/session-pool.js';
import { confirmingFileOf } from '../report/finding-section.js';
import { createSharedExecutor } from './shared-executor.js';

/** What all runs of one command share. */
export interface SuiteContext extends Omit<SuiteRunOptions, 'request'> {
  sessions: SessionPool;
}

export type FirstRaces = ReturnType<typeof createFirstRaces>;

interface FirstRace {
  scenario: Scenario;
  run: FinishedRun;
}

/** Further traces may show slightly later work, and so lengthen a scenario's wait. Its margin covers this many ns. */
const WAIT_TOLERANCE = 50e6;

/** An undecided run has no verdict yet, because a later scenario may do what it has not. */
const hasVerdict = ({ code }: FinishedRun) => code === EXIT.asExpected || code === EXIT.notAsExpected;

export function createFirstRaces(suiteContext: SuiteContext, onStart: () => void) {
  const { context, hooks, sessions, signal, deadline } = suiteContext;
  const finished: FirstRace[] = [];

  /** Stops at the first scenario that does not pass, because the order of the others depends on its finding. Returns false if none may follow. */
  async function run(scenarios: readonly Scenario[], request: RunRequest): Promise<boolean> {
    if (scenarios.length === 0 || !scenarios.every(canShareMembers)) return true;
    onStart();
    const planned = planRuns(scenarios, request, context);
    // The repetition also tests the snapshots, which make later starts cheaper. The pool keeps its result for trial-schedule.ts.
    const afterLocalRun = async () => void (await repeatFirstRequests(suiteContext));
    await executeRuns(planned, createSharedExecutor(1, { sessions, context, afterLocalRun }), request, context, {
      isOver: () => performance.now() >= deadline,
      shouldStop: ({ code }) => code !== EXIT.asExpected,
      onRun(run) {
        if (run.errorText === undefined) finished.push({ scenario: planned[run.index].scenario, run });
        if (hasVerdict(run))
          hooks.onVerdict?.({ number: run.index + 1, seeds: 1, report: run.report, interrupted: false }, undefined);
      },
    });
    return !signal.aborted && !(request.failFast && finished.at(-1)?.run.code === EXIT.notAsExpected);
  }

  /** Returns the run that stands for a scenario of the whole suite, if there is one. */
  function find(scenario: Scenario): FinishedRun | undefined {
    return finished.find((early) => canReplace(early.scenario, scenario) && hasWaitedEnough(early, scenario))?.run;
  }

  function wasReported(scenario: Scenario): boolean {
    const early = find(scenario);
    return early !== undefined && hasVerdict(early);
  }

  return { run, find, wasReported };
}

/** Returns whether `early` has run all trials of `final`. The whole suite may have moved a race with other arguments to a further state, so the early scenario may have more races. */
function canReplace(early: Scenario, final: Scenario): boolean {
  const [earlier, later] = [early, final].map(({ source }) => {
    const { trials: { races = [], wait: _wait, ...trials } = {}, digest: _digest, ...others } = Object(source);
    return { races: (races as object[]).map((race) => canonicalJson(race)), rest: canonicalJson([others, trials]) };
  });
  return (
    early.file === final.file &&
    earlier.rest === later.rest &&
    later.races.every((race) => earlier.races.includes(race))
  );
}

/** A finding has been watched for long before it was confirmed. It is enough, unless a baseline needs all findings. */
function hasWaitedEnough({ scenario, run }: FirstRace, final: Scenario): boolean {
  const trials = trialsOf(scenario);
  const isSettled = trials!.brief === true && confirmingFileOf(run.report) !== undefined;
  return isSettled || trialsOf(final)!.wait! <= trials!.wait! + WAIT_TOLERANCE;
}

/** Simulates the first requests of the shared members a second time, unless that has been done. Returns both histories. */
export function repeatFirstRequests({ context, sessions, signal }: SuiteContext) {
  const progress = context.openProgress();
  const onProgress = () => progress.show('repeating', 'the first requests, to test that the members are deterministic');
  return sessions.repeatFirstTraces({ host: { kind: 'sim' }, signal, onProgress }).finally(progress.clear);
}
