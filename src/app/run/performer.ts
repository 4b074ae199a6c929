import type { Report } from '../../report/report.js';
import type { RunResult } from '../../run/result.js';
import type { RecordedSimulation, ScenarioRunOptions } from '../../run/run-options.js';
import type { RunProgress } from '../../run/runner/progress.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { AppContext } from '../context.js';
import type { RunRequest } from '../options/run-request.js';

/**
 * Surrounds the runs that use a feature's key or flag, for example to reuse their servers or to repeat them. A run is first performed,
 * and then confirmed. In both stages, the performers of later features surround those of earlier ones.
 */
export interface Performer {
  name: string;
  appliesTo(run: Pick<PendingRun, 'scenario' | 'hooks'> & { isSimulated: boolean }): boolean;
  perform?(run: PendingRun, usual: PerformRun): Promise<PerformedRun>;
  /** May run the scenario or others again, and returns the run to report. */
  confirm?(run: PendingRun, performed: PerformedRun, usual: ConfirmRun): Promise<PerformedRun>;
  /** Set if it starts workers of its own, so that the run must not be hosted. */
  startsWorkers?: boolean;
  /** Stops what it has kept running for the later runs of a worker. */
  close?(): Promise<void>;
}

export type PerformRun = (run: PendingRun) => Promise<PerformedRun>;
export type ConfirmRun = (run: PendingRun, performed: PerformedRun) => Promise<PerformedRun>;

export interface PendingRun {
  scenario: Scenario;
  options: ScenarioRunOptions;
  request: RunRequest;
  context: AppContext;
  hooks: RunHooks;
}

export interface PerformedRun {
  result: RunResult;
  /** The options with which it was performed, including those that a performer has added. */
  options: ScenarioRunOptions;
  /** Set if another repetition would show nothing new. */
  isConfirmed: boolean;
  /** The time that the run has taken elsewhere. */
  recordedSeconds: number;
  /** The arguments of the command that repeats it, if it is not the planned run. */
  again?: readonly string[];
  amendReport?(report: Report, result: RunResult): Report;
}

/**
 * How a run depends on the others of its command. It is plain data, so that it can go to a worker. Pass it on whole, because a
 * performer may extend it with fields of its own.
 */
export interface RunSharing {
  /** Set if other runs follow, which repays saving the programs' start-ups. */
  sharesStartups?: boolean | undefined;
  /** Findings that an earlier run has confirmed. A run that has only these is not repeated. */
  confirmed?: readonly string[] | undefined;
  /** The findings of this scenario that a baseline lists with their data. Any other is confirmed in their place. */
  knownFindings?: readonly string[] | undefined;
  /** Asks for a repetition even if the run passes. */
  isSampled?: boolean | undefined;
  /** Set if a worker must not show the run's progress, because the command's own process shows that of another. */
  isQuiet?: boolean | undefined;
}

/** Lets a command add to the progress line and the report of a run in this process. */
export interface RunHooks extends RunSharing {
  /** The longest time between progress lines when the output is not a terminal. */
  logIntervalMs?: number;
  /** Returns the text of the progress line, or undefined for the usual one. */
  describeProgress?(progress: RunProgress): string | undefined;
  /** Returns the report to use. It is called before verdict.json is written. */
  amendReport?(report: Report, result: RunResult): Report;
  /** Returns the run as it has been performed elsewhere, or throws the error that it met. */
  recorded?(): RecordedSimulation;
  /** Set if a search has already shown that the run repeats. */
  isConfirmed?: boolean;
}

/** The core has no performers. */
export const PERFORMERS: Readonly<Record<string, Performer>> = {};

export function listPerformers(run: Parameters<Performer['appliesTo']>[0]): Performer[] {
  return Object.values(PERFORMERS).filter((performer) => performer.appliesTo(run));
}

/** Calls `plain` within the performers that apply to the run, and has them confirm its result. */
export async function withPerformers(run: PendingRun, plain: PerformRun): Promise<PerformedRun> {
  let performAll = plain;
  let confirmAll: ConfirmRun = async (_run, performed) => performed;
  for (const { perform, confirm } of listPerformers({ ...run, isSimulated: run.options.host.kind === 'sim' })) {
    const usualPerform = performAll;
    const usualConfirm = confirmAll;
    if (perform) performAll = (given) => perform(given, usualPerform);
    if (confirm) confirmAll = (given, performed) => confirm(given, performed, usualConfirm);
  }
  return confirmAll(run, await performAll(run));
}
