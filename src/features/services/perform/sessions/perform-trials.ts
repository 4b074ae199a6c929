import type { ConfirmRun, PendingRun, PerformedRun, PerformRun } from '../../../../app/run/performer.js';
import { rerunArguments } from '../../../../app/run/run-one.js';
import { type Report, withSections } from '../../../../report/report.js';
import type { RunResult } from '../../../../run/result.js';
import { publishWork } from '../../../../support/work-channel.js';
import { trialsOf } from '../../definition/trials.js';
import { createFindingSection } from '../../report/finding-section.js';
import { confirmFinding, mergeDataFindings } from './confirm-finding.js';
import { createSessionPool, type SessionPool } from './session-pool.js';
import { makeRoomFor, recordOnSharedMembers } from './shared-run.js';
import type { TrialHooks } from './trial-hooks.js';

let workerSessions: SessionPool | undefined;

function sessionsOf({ sessions, sharesMembers }: TrialHooks): SessionPool | undefined {
  return sessions ?? (sharesMembers ? (workerSessions ??= createSessionPool()) : undefined);
}

export async function closeWorkerSessions(): Promise<void> {
  await workerSessions?.close();
}

export async function performTrials(run: PendingRun, usual: PerformRun): Promise<PerformedRun> {
  const { scenario, options, hooks } = run;
  const trials = trialsOf(scenario);
  if (trials !== undefined) publishWork({ stage: trials.races.length > 0 ? 'races' : 'faults' });
  const shared = await recordOnSharedMembers(scenario, sessionsOf(hooks), options);
  if (shared !== undefined) return usual({ ...run, hooks: { ...hooks, recorded: () => shared } });
  await makeRoomFor(scenario, sessionsOf(hooks), options);
  return usual(run);
}

export async function confirmTrials(
  run: PendingRun,
  performed: PerformedRun,
  usual: ConfirmRun,
): Promise<PerformedRun> {
  const { options, request, hooks } = run;
  const alone = await confirmFinding(performed.result, options, { ...hooks, sessions: sessionsOf(hooks) });
  const screened = alone && performed.result;

  function amendReport(report: Report, result: RunResult): Report {
    const skipsCheckers = trialsOf(result.scenario) !== undefined && request.checkers.length > 0;
    const dataFindings = mergeDataFindings(result, screened, hooks.knownFindings);
    return {
      ...withSections(report, createFindingSection(dataFindings, screened && result.scenario.file)),
      ...(skipsCheckers && { remarks: [...(report.remarks ?? []), 'added checkers do not run on trials'] }),
      ...(screened && { file: screened.scenario.file }),
    };
  }

  if (alone === undefined) return usual(run, { ...performed, amendReport });
  const again = rerunArguments({ scenario: alone.scenario, hostChoice: options.host }, request);
  return usual(run, { ...performed, result: alone, isConfirmed: true, again, amendReport });
}
