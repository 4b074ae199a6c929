import { isBuiltInProgram } from '../banks/registry.js';
import type { Header } from '../history/header.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import { NotSimulableError } from '../hosts/sim/not-simulable-error.js';
import type { SimulatorOptions } from '../hosts/sim/simulator.js';
import { faultModelOf } from '../scenario/conditions.js';
import type { Scenario } from '../scenario/scenario.js';
import { isAutomaticSimulator } from '../scenario/simulator-choice.js';
import { withFatalSigterm } from '../support/processes/sigterm.js';
import { yieldToEventLoop } from '../support/real-timers.js';
import { createScenarioDriver, type ScenarioDriver } from './drivers/scenario-driver.js';
import { createRunHeader, scenarioProcesses } from './header.js';
import { launcherOf, tryLaunchersForRun } from './launcher.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunOutcome, TestbedOptions } from './result.js';
import { createRunner, type Runner, type RunnerOptions } from './runner/runner.js';
import { RunInterruptedError, watchSimulation } from './simulation-watch.js';
import { type TestbedSimulator, testbedOf } from './testbed.js';
import { findUnsupportedFault } from './unsupported-faults.js';

/** A simulated run that its caller advances. */
export interface Simulation {
  header: Header;
  simulator: TestbedSimulator;
  runner: Pick<Runner, 'phase' | 'progress' | 'abort' | 'flush' | 'broken' | 'silent'>;
  /** Simulates until the run is over, and returns true, or until `shouldPause`, which is asked before each step. */
  advance(shouldPause: () => boolean): boolean;
  /** Returns whether the run was aborted on request. See `stopSimulationsWhen`. */
  isStopped(): boolean;
  /** Call when the run is over. Rethrows the recorder's errors. */
  outcome(): RunOutcome;
}

/** Starts a run in the simulator. This function and `advance` throw NotSimulableError. */
export function startSimulation(
  given: Scenario,
  recorderOf: (header: Header) => RunnerOptions['recorder'],
  driver: ScenarioDriver = createScenarioDriver(given),
  {
    onNotice,
    onStep,
    ...requested
  }: TestbedOptions & Pick<SimulatorOptions, 'onTimer' | 'onStep'> & Pick<RunnerOptions, 'onNotice'> = {},
): Simulation {
  const testbed = testbedOf(given);
  const scenario = testbed.withSimulatedLimits(given);
  const system = scenario.definition;
  if (scenario.host === 'nats')
    throw new NotSimulableError(`${scenario.file} requires host: nats; run it without --sim`);
  const unsupported = findUnsupportedFault('sim', scenario);
  if (unsupported !== undefined) throw new NotSimulableError(`${scenario.file}: ${unsupported}`);
  const processes = scenarioProcesses(testbed.setup.ownLauncher ? { ...scenario, nodes: [] } : scenario);
  const launch = launcherOf(scenario).launch(scenario, processes);
  const header = createRunHeader(scenario, system, {
    run: `sim-${scenario.seed}`,
    host: 'sim',
    identities: 'enforced',
    ...launch.header,
    ...testbed.describeSimulation(scenario),
  });
  const runner = createRunner({ scenario, system, header, driver, onNotice, recorder: recorderOf(header) });
  const watch = watchSimulation(scenario.seed, () => simulator.now());
  const options: SimulatorOptions & TestbedOptions = {
    ...requested,
    ...launch.options,
    seed: scenario.seed,
    inbox: scenario.network.inbox,
    onStep(node, isStartup) {
      watch.onStep(node, isStartup);
      onStep?.(node, isStartup);
    },
    powerLoss: faultModelOf(scenario).powerLoss ?? true,
  };
  const simulator: TestbedSimulator = testbed.simulate(scenario, options, runner.listener);
  if (simulator.startsSlowly) watch.announce();
  try {
    runner.start(simulator, simulator.supervise);
  } catch (error) {
    watch.end();
    simulator.close();
    throw error;
  }
  return {
    header,
    simulator,
    runner,
    isStopped: watch.isStopped,
    advance(shouldPause) {
      let isPaused = false;
      function isOverOrPaused(): boolean {
        if (watch.shouldStop()) runner.abort('interrupted');
        return runner.finished() || (isPaused = shouldPause());
      }
      try {
        const run = () => simulator.run(isOverOrPaused);
        // A program in a system file runs in this thread, and may never return.
        const { program } = scenario.definition;
        if (program === undefined || isBuiltInProgram(program)) run();
        else withFatalSigterm(run);
      } finally {
        if (!isPaused) {
          watch.end();
          simulator.close();
        }
      }
      return !isPaused;
    },
    outcome() {
      const writeError = runner.writeError();
      if (writeError !== undefined) throw writeError;
      const outcome: RunOutcome = {
        stepRows: driver.stepRows,
        broken: runner.broken(),
        silent: runner.silent(),
        ...(simulator.hasHung() && { hung: true }),
        ...(simulator.output.length > 0 && { output: simulator.output }),
      };
      return simulator.conclude?.(outcome, header) ?? outcome;
    },
  };
}

/** Simulates a scenario to its end and records it to `sink`, which is then sealed and closed. Rethrows the sink's errors. */
export function simulate(
  scenario: Scenario,
  sink: ReturnType<typeof memorySink>,
  options: TestbedOptions = {},
): RunOutcome {
  function recordTo(target: typeof sink, chosen: Scenario): RunOutcome {
    const simulation = startSimulation(chosen, (header) => sinkRecorderFactory(target, header), undefined, options);
    simulation.advance(() => false);
    const outcome = simulation.outcome();
    if (simulation.isStopped())
      throw new RunInterruptedError({ scenario: chosen, recorded: { history: target.bytes(), outcome } });
    return outcome;
  }
  if (!launcherOf(scenario).fallsBackPerRun || !isAutomaticSimulator(scenario)) return recordTo(sink, scenario);
  return tryLaunchersForRun(scenario, (chosen) => {
    // A refused attempt must not reach the sink.
    const buffer = memorySink();
    const outcome = recordTo(buffer, chosen);
    sink.write(buffer.bytes());
    sink.close();
    return outcome;
  });
}

const SLICE_MS = 200;

/**
 * Advances a simulation to its end, and aborts it when `signal` is aborted. A simulation blocks the event loop, so it pauses
 * regularly to let an interrupt be handled. It also pauses while `shouldPause` says so. `onPause` is awaited each time.
 */
export async function advanceInSlices(
  { advance, runner }: Pick<Simulation, 'advance' | 'runner'>,
  signal: AbortSignal | undefined,
  { shouldPause, onPause }: { shouldPause?(): boolean; onPause?(): Promise<void> } = {},
): Promise<void> {
  for (;;) {
    if (signal?.aborted) runner.abort('interrupted');
    const pauseAt = performance.now() + SLICE_MS;
    if (advance(() => shouldPause?.() === true || performance.now() >= pauseAt)) return;
    if (signal !== undefined) await yieldToEventLoop();
    await onPause?.();
  }
}
