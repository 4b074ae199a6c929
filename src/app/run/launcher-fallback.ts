/** Tries the next launcher for the work of a whole command. See `Launcher`. */

import { basename } from 'node:path';
import { LinkLimitError } from '../../hosts/sim/not-simulable-error.js';
import type { Report } from '../../report/report.js';
import { digestRun } from '../../run/divergence.js';
import { scenarioProcesses } from '../../run/header.js';
import { type CommandRun, hasHostablePrograms, launcherOf, tryLaunchers } from '../../run/launcher.js';
import { toPortableScenario } from '../../run/open-system.js';
import { recordInSimulation } from '../../run/simulate-in-memory.js';
import { userCommandsOf } from '../../run/user-programs.js';
import type { KnownRun } from '../../run/worker-pool.js';
import { withSimulator } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { isAutomaticSimulator } from '../../scenario/simulator-choice.js';
import { withActivity } from '../../support/activity.js';
import { isWasmFile } from '../../support/processes/executable-check.js';
import type { AppContext } from '../context.js';
import type { RunRequest } from '../options/run-request.js';
import { UsageError } from '../usage-error.js';
import type { HostChoice } from './host-choice.js';

/**
 * Returns a function that prepares the user's programs for their host, before any run or worker starts. It returns the scenario,
 * with the next launcher if one has refused a program. Throws NotSimulableError or UsageError.
 */
export function createProgramPreparer(
  onNotice: AppContext['onNotice'],
): (scenario: Scenario, host: HostChoice) => Scenario {
  /** A build is slow even if it fails, so it is not repeated for each scenario. */
  const refusals = new Map<string, LinkLimitError | 'accepted'>();

  function prepareOnce(scenario: Scenario, run: CommandRun): void {
    const key = JSON.stringify([scenario.simulator, run.command, run.transport ?? 'nats']);
    const refusal = refusals.getOrInsertComputed(key, () => findRefusal(scenario, run, onNotice));
    if (refusal !== 'accepted') throw refusal;
  }

  return (scenario, host) =>
    tryLaunchers(scenario, (next) => {
      const chosen = next ? withSimulator(scenario, next) : scenario;
      for (const { run } of scenarioProcesses(chosen)) {
        if (!('command' in run)) continue;
        if (host.kind === 'sim') prepareOnce(chosen, run);
        else rejectModule(run.command);
      }
      return chosen;
    });
}

function findRefusal(scenario: Scenario, run: CommandRun, onNotice: AppContext['onNotice']) {
  try {
    withActivity('preparing', `${basename(run.command[0]!)} for the simulator`, () =>
      launcherOf(scenario).prepare(scenario, run, onNotice),
    );
    return 'accepted';
  } catch (error) {
    if (error instanceof LinkLimitError) return error;
    throw error;
  }
}

function rejectModule([program]: readonly string[]): void {
  if (isWasmFile(program!))
    throw new UsageError(
      (nameOf) => `${program} is a WebAssembly module, which runs only in the simulator. Pass ${nameOf('--sim')}.`,
    );
}

/** Calls `work`, and calls it again with a request for the next launcher if one refuses a program. */
export async function withNativeFallback<Result>(
  request: RunRequest,
  { onNotice }: Pick<AppContext, 'onNotice'>,
  work: (request: RunRequest) => Result | Promise<Result>,
  scenario: Pick<Scenario, 'simulator'> = {},
): Promise<Result> {
  return tryLaunchers(
    { simulator: request.simulator ?? scenario.simulator },
    (simulator) => work(simulator ? { ...request, simulator, flags: { ...request.flags, simulator } } : request),
    onNotice,
  );
}

const MAX_PROBE_EVENTS = 2000;

/** Keyed by the scenario's nodes, which all of its seeds share. */
const probedRuns = new WeakMap<Scenario['nodes'], KnownRun>();

/** Returns the run that the probe of this scenario has completed. With it, no worker needs processes before it hosts the programs. */
export function findProbedRun({ nodes }: Scenario): KnownRun | undefined {
  return probedRuns.get(nodes);
}

/** Runs the start of a scenario, so that most refusals come before the work is divided. Throws LinkLimitError. */
export function probeLanguageLinks(scenario: Scenario): void {
  const mayMove = userCommandsOf({ nodes: scenario.nodes }).some(([program]) => !isWasmFile(program!));
  if (!mayMove || !isAutomaticSimulator(scenario) || launcherOf(scenario).fallsBackPerRun) return;
  try {
    const skipsSettling = !hasHostablePrograms(scenario);
    const { broken, serialize } = recordInSimulation(scenario, MAX_PROBE_EVENTS, { skipsSettling });
    if (skipsSettling || broken !== undefined) return;
    const history = Buffer.from(serialize());
    // A stack trace may differ under hosting.
    if (!history.includes('    at '))
      probedRuns.set(scenario.nodes, { scenario: toPortableScenario(scenario), digest: digestRun(history) });
  } catch (error) {
    // The real run reports any other error.
    if (error instanceof LinkLimitError) throw error;
  }
}

/** Returns a planned scenario as it ran. A single run may have fallen back to the native simulator. */
export function withReportedSimulator(scenario: Scenario, { isNative }: Report): Scenario {
  return isNative && launcherOf(scenario).name !== 'native' ? withSimulator(scenario, 'native') : scenario;
}
