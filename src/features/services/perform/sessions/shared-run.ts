import { availableParallelism } from 'node:os';
import { NotSimulableError } from '../../../../hosts/sim/not-simulable-error.js';
import type { RunResult } from '../../../../run/result.js';
import { runScenario } from '../../../../run/run.js';
import type { RecordedSimulation, ScenarioRunOptions } from '../../../../run/run-options.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { withPlan } from '../../../../scenario/section.js';
import { listFixedLoopbackPorts } from '../../../clusters/members/cluster-layout.js';
import { membersOf } from '../../../clusters/members/section.js';
import { trialsOf, trialsSection } from '../../definition/trials.js';
import { canShareMembers, type SessionPool } from './session-pool.js';

/** Runs a scenario on members that other scenarios use too. */

export function canOverlap(scenario: Scenario): boolean {
  const members = membersOf(scenario);
  return members?.parallel === true && listFixedLoopbackPorts(members).length === 0;
}

/** Returns how many runs of a service overlap in real time by default. They mostly wait, but each has its own servers. */
export function countRealTimeJobs(scenario: Scenario): number {
  return canOverlap(scenario) ? Math.min(8, 2 * availableParallelism()) : 1;
}

/** Returns undefined if the scenario needs a run of its own. That one also explains a program that cannot be simulated. */
export async function recordOnSharedMembers(
  scenario: Scenario,
  sessions: SessionPool | undefined,
  options: Pick<ScenarioRunOptions, 'host' | 'signal' | 'onProgress' | 'onNotice'>,
): Promise<RecordedSimulation | undefined> {
  try {
    return canShareMembers(scenario) ? await sessions?.compare(scenario, options) : undefined;
  } catch (error) {
    if (error instanceof NotSimulableError) return undefined;
    throw error;
  }
}

/** Stops shared members if a run of its own could not start beside them. */
export async function makeRoomFor(
  scenario: Scenario,
  sessions: SessionPool | undefined,
  { host }: Pick<ScenarioRunOptions, 'host'>,
): Promise<void> {
  if (host.kind !== 'sim' && !canOverlap(scenario))
    await sessions?.close('a run of its own has needed their place. To avoid this, let Touchstone choose all ports');
}

/**
 * Confirms the finding of a fault in real time, where both the trial and its serial runs must be watched for a long time. The shared
 * members are idle meanwhile, so they watch the serial runs, which `watched` has first. Only if those change late, the run must do
 * both in turn.
 */
export async function confirmBesideWatch(
  scenario: Scenario,
  watched: Scenario,
  sessions: SessionPool,
  options: ScenarioRunOptions,
): Promise<RunResult> {
  const unneeded = new AbortController();
  const signal = AbortSignal.any([unneeded.signal, ...(options.signal ? [options.signal] : [])]);
  const watching = sessions.watchSerialRuns(watched, { host: options.host, signal }).catch(() => false);
  let result: RunResult | undefined;
  let isSteady: boolean;
  try {
    result = await runScenario(
      withPlan(scenario, trialsSection, { ...trialsOf(scenario)!, isWatchedElsewhere: true }),
      options,
    );
  } finally {
    if (result?.verdict.verdict !== 'fail') unneeded.abort();
    isSteady = await watching;
  }
  return isSteady || result.verdict.verdict !== 'fail' ? { ...result, scenario } : runScenario(scenario, options);
}
