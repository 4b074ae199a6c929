import { readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { listFindingIds } from '../../../checkers/base/finding-id.js';
import { concludeIncomplete } from '../../../checkers/verdict/obligations/conclude.js';
import type { AppContext } from '../../app/context.js';
import { createProgramPreparer } from '../../app/run/launcher-fallback.js';
import type { PendingRun, PerformedRun, Performer, PerformRun, RunSharing } from '../../app/run/performer.js';
import { LinkLimitError } from '../../hosts/sim/not-simulable-error.js';
import { escapeTerminal } from '../../report/escape.js';
import { firstDivergence } from '../../run/divergence.js';
import { searchHostOf } from '../../run/host-traits.js';
import { tryLaunchers } from '../../run/launcher.js';
import { hasFailedRun, type RunResult } from '../../run/result.js';
import { runScenario } from '../../run/run.js';
import type { ScenarioRunOptions } from '../../run/run-options.js';
import { hasUserPrograms } from '../../run/user-programs.js';
import { withSimulator } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import type { SimulatorChoice } from '../../scenario/simulator-choice.js';
import { discardPooledProcesses } from './lockstep/pool.js';
import { hasNativeNodes } from './native/native-nodes.js';
import { reportSlowStartups } from './native/slow-startups.js';
import {
  allowSnapshots,
  hasUntestedSnapshot,
  isDueToSnapshots,
  isRestored,
  reviewSnapshots,
} from './native/snapshot-runs.js';
import { formatCallDifference, traceSystemCalls } from './native/traced-runs.js';
import { recordInterruptibly } from './record-interruptibly.js';

/**
 * Something may escape the native simulator, and a snapshot may change a run. One repetition shows both, so a run is simulated
 * at most twice unless the two differ.
 */

/** Any simulation of the user's programs may end up native. */
export const programsPerformer: Performer = {
  name: 'simulator',
  appliesTo: ({ scenario, isSimulated }) => isSimulated && hasUserPrograms(scenario),
  perform: (run, usual) => performFromSnapshots(run, (given) => performWithAnyLauncher(given, usual)),
  confirm: async ({ hooks, context }, performed) =>
    performed.isConfirmed
      ? performed
      : { ...performed, ...(await confirmRun(performed.result, performed.options, hooks, context)) },
};

/** If a launcher refuses a program, here or on a worker, repeats the run here with the next one. */
function performWithAnyLauncher(run: PendingRun, usual: PerformRun): Promise<PerformedRun> {
  const { onNotice } = run.context;
  function attempt(next?: SimulatorChoice): Promise<PerformedRun> {
    if (next === undefined) return usual(run);
    const scenario = createProgramPreparer(onNotice)(withSimulator(run.scenario, next), run.options.host);
    const { recorded: _refused, ...hooks } = run.hooks;
    return usual({ ...run, scenario, hooks });
  }
  return tryLaunchers(run.scenario, attempt, onNotice);
}

/** If the simulator refuses a restored program, repeats the run without snapshots. */
async function performFromSnapshots(run: PendingRun, usual: PerformRun): Promise<PerformedRun> {
  const snapshots = run.hooks.sharesStartups ? allowSnapshots(run.scenario, 'dated') : undefined;
  const performed = await usual({ ...run, options: { ...run.options, snapshots } }).catch((error) => {
    if (!isDueToSnapshots(error, snapshots) || error instanceof LinkLimitError) throw error;
    reviewSnapshots(snapshots, false);
    return usual(run);
  });
  reportSlowStartups(run.context);
  return performed;
}

/** Repeats a native run if that is due. A failure that does not repeat loses its verdict. `options` are those of the run. */
async function confirmRun(
  result: RunResult,
  options: ScenarioRunOptions,
  policy: RunSharing,
  context: AppContext,
): Promise<Pick<PerformedRun, 'result' | 'isConfirmed'>> {
  const { scenario, history, broken } = result;
  const { signal, snapshots } = options;
  if (!hasNativeNodes(scenario) || history === undefined || signal?.aborted) return { result, isConfirmed: false };
  const hasFailed = hasFailedRun(result);
  const findings = listFindingIds(result.checks);
  const isKnown = result.unmet.length === 0 && findings.every((id) => policy.confirmed?.includes(id));
  // Each repetition of a hang would wait for the time limit again.
  const isDue = !result.hung && (policy.isSampled === true || (hasFailed && !isKnown));
  if (!isDue && !hasUntestedSnapshot(snapshots))
    return { result, isConfirmed: broken === undefined && (hasFailed || isRestored(snapshots)) };

  if (isDue && findings.length > 0 && !result.asExpected) announceConfirmation(context, scenario, findings);
  options.onProgress?.(hasFailed ? 'repeating the failing run' : 'repeating the run');
  // New processes also show a dependence on what an earlier run has left in the adapter's.
  if (isDue) discardPooledProcesses();
  const repeated = await recordInterruptibly(signal, scenario, Infinity, {
    snapshots: isDue ? undefined : allowSnapshots(scenario, 'dated', { onlyTested: true }),
  });
  if (repeated === undefined) return { result, isConfirmed: false };
  const divergence = firstDivergence(readFileSync(history), repeated.serialize());
  reviewSnapshots(snapshots, divergence === undefined);
  if (divergence === undefined) return { result, isConfirmed: true };
  if (isRestored(snapshots)) {
    if (hasFailed) context.onNotice('Note: a snapshot changed that run, so it is simulated again without snapshots.');
    const plain = { ...options, snapshots: undefined };
    rmSync(dirname(history), { recursive: true });
    return confirmRun(await runScenario(scenario, plain), plain, policy, context);
  }
  // The caller repeats a pass again, and explains the difference.
  if (!hasFailed) return { result, isConfirmed: false };
  const traced = traceSystemCalls(scenario, { seed: scenario.seed, ...divergence });
  context.onNotice(['Note: the run did not repeat.', ...formatCallDifference(traced)].join('\n'));
  const because = `the native simulator could not repeat this run: a second one differs at event #${divergence.row} (see docs/simulator.md#what-it-cannot-see)`;
  const verdict = concludeIncomplete(because);
  return {
    result: { ...result, checks: [], unmet: [], verdict, asExpected: false, broken: because },
    isConfirmed: false,
  };
}

/** Shows findings at once if the run that confirms them will take long. */
export function announceConfirmation(
  context: Pick<AppContext, 'onNotice'>,
  { name, definition }: Pick<Scenario, 'name' | 'definition'>,
  findings: readonly string[],
  seed?: number,
): void {
  if (!searchHostOf(definition, true).hasCostlyRuns) return;
  const place = `"${name}"${seed === undefined ? '' : ` on seed ${seed}`}`;
  context.onNotice(escapeTerminal(`Found ${findings.join(', ')} in ${place}. Confirming it with a second run.`));
}
