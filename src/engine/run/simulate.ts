import type { TimeBudget } from '../../../checkers/core/checker.js';
import { type Header, predatesRevision } from '../../history/header.js';
import type { History } from '../../history/history.js';
import { parseHistory } from '../../history/io/read.js';
import { createMemoryRecorder, type MemoryRecorder } from '../../history/io/recorder/memory-recorder.js';
import { memorySink } from '../../history/io/recorder/sinks.js';
import type { HistorySink } from '../../history/recorder.js';
import { createLinkCommandFactory, createNativeLinkCommand } from '../../runtime/hosts/sim/lockstep/environment.js';
import { identifyNativeRun } from '../../runtime/hosts/sim/native/identity.js';
import { NotSimulableError } from '../../runtime/hosts/sim/not-simulable-error.js';
import { createSimulator, type SimulatorOptions } from '../../runtime/hosts/sim/simulator.js';
import { createClusterSimulator } from '../../runtime/members/simulated/cluster-simulator.js';
import { listMemberPrograms } from '../../runtime/members/simulated/programs.js';
import type { NodeProgram } from '../../runtime/node-api/program.js';
import { createProgramSimulator } from '../../runtime/program/simulated-program.js';
import type { System } from '../../systems/api/system.js';
import { faultModelOf } from '../scenario/conditions.js';
import type { NodeRun, Scenario } from '../scenario/scenario.js';
import { type CheckOverrides, checkRun } from './check-run.js';
import { createScenarioDriver, type ScenarioDriver } from './drivers/scenario-driver.js';
import { createRunHeader, scenarioProcesses, wholeProgramOf } from './header.js';
import { runsNatively } from './native-nodes.js';
import { findAdapterNeeds } from './outside.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunResult } from './result.js';
import { createRunner, type Runner, type RunnerOptions } from './runner/runner.js';
import { planStalls } from './stall-plan.js';
import { findUnsupportedFault } from './unsupported-faults.js';

/** What a simulation yields besides its history. */
export type SimulationOutcome = Pick<RunResult, 'stepRows' | 'broken' | 'silent' | 'hung' | 'output'>;

/** Simulates a scenario and checks it, keeping the serialized history in memory. Throws NotSimulableError. */
export function runInSimulation(scenario: Scenario, overrides?: CheckOverrides): RunResult {
  const sink = memorySink();
  const outcome = simulate(scenario, sink);
  const bytes = sink.bytes();
  const log = parseHistory(bytes, `${scenario.name} (seed ${scenario.seed})`);
  const checked = checkRun(scenario, log, outcome.broken ?? outcome.silent, overrides);
  return { scenario, seed: scenario.seed, host: 'sim', bytes, log, ...outcome, ...checked };
}

/** A simulated run exceeded its event budget. */
export class EventLimitError extends Error {
  override name = 'EventLimitError';
}

/** Ways to save time for a caller that only looks for violations. A run that takes one can fail, but it cannot pass. */
export interface Shortcuts {
  /** Aborts the run when its workload ends, which saves the wait for settling and the final reads. */
  skipsSettling?: boolean;
  /** Limits the checkers' searches. */
  budget?: TimeBudget | undefined;
}

/**
 * Like runInSimulation, but faster for callers that run many seeds, because the history is serialized only on demand.
 * Throws EventLimitError if the run records more than `maxEvents` events.
 */
export function checkInSimulation(
  scenario: Scenario,
  maxEvents = Infinity,
  overrides?: CheckOverrides,
  { skipsSettling, budget }: Shortcuts = {},
): RunResult & Pick<MemoryRecorder, 'serialize'> {
  const run = recordInSimulation(scenario, maxEvents, { skipsSettling });
  const checked = checkRun(scenario, run.log, run.broken ?? run.silent, overrides, undefined, budget);
  return { scenario, seed: scenario.seed, host: 'sim', ...run, ...checked };
}

/** Like checkInSimulation, but without the checks. */
export function recordInSimulation(
  scenario: Scenario,
  maxEvents: number,
  { skipsSettling, onTimer }: Pick<Shortcuts, 'skipsSettling'> & Pick<SimulatorOptions, 'onTimer'>,
): SimulationOutcome & { log: History } & Pick<MemoryRecorder, 'serialize'> {
  let recorder: MemoryRecorder;
  const simulation = startSimulation(
    scenario,
    (header) => (now) => (recorder = createMemoryRecorder(header, now)),
    undefined,
    onTimer,
  );
  simulation.advance(() => {
    if (recorder.count > maxEvents) throw new EventLimitError(`more than ${maxEvents} events`);
    if (skipsSettling && simulation.runner.phase() === 'settling')
      simulation.runner.abort('only the workload was simulated');
    return false;
  });
  return { ...simulation.outcome(), log: recorder!.history(), serialize: recorder!.serialize };
}

/** Simulates a scenario and records it to `sink`, which is then sealed and closed. Rethrows the sink's errors. */
export function simulate(scenario: Scenario, sink: HistorySink): SimulationOutcome {
  const simulation = startSimulation(scenario, (header) => sinkRecorderFactory(sink, header));
  simulation.advance(() => false);
  return simulation.outcome();
}

/** A simulated run that its caller advances. */
export interface Simulation {
  header: Header;
  runner: Pick<Runner, 'phase' | 'progress' | 'abort' | 'flush' | 'broken' | 'silent'>;
  /** Simulates until the run is over, and returns true, or until `shouldPause`, which is asked before each step. */
  advance(shouldPause: () => boolean): boolean;
  /** Call when the run is over. Rethrows the recorder's errors. */
  outcome(): SimulationOutcome;
}

/** Starts a run in the simulator. This function and `advance` throw NotSimulableError. */
export function startSimulation(
  scenario: Scenario,
  recorderOf: (header: Header) => RunnerOptions['recorder'],
  driver: ScenarioDriver = createScenarioDriver(scenario),
  onTimer?: SimulatorOptions['onTimer'],
): Simulation {
  const system = scenario.definition;
  if (scenario.host === 'nats')
    throw new NotSimulableError(`${scenario.file} requires host: nats; run it without --sim`);
  const unsupported = findUnsupportedFault('sim', scenario);
  if (unsupported !== undefined) throw new NotSimulableError(`${scenario.file}: ${unsupported}`);
  const programs = simulatedPrograms(scenario, system);
  const nativeCommands = Object.values(programs).flatMap((program) => ('native' in program ? [program.command] : []));
  const plan = scenario.members;
  if (plan) nativeCommands.push([process.execPath], ...listMemberPrograms(plan));
  const header = createRunHeader(scenario, system, {
    run: `sim-${scenario.seed}`,
    host: 'sim',
    identities: 'enforced',
    ...(nativeCommands.length > 0 && { native: identifyNativeRun(nativeCommands) }),
  });
  const runner = createRunner({ scenario, system, header, driver, recorder: recorderOf(header) });
  const options: SimulatorOptions = {
    seed: scenario.seed,
    programs,
    inbox: scenario.network.inbox,
    stalls: planStalls(scenario),
    onTimer,
    powerLoss: faultModelOf(scenario).powerLoss ?? true,
    hasLegacyClocks: predatesRevision(scenario, 3),
  };
  const program = wholeProgramOf(scenario);
  const simulator = plan
    ? createClusterSimulator({ plan, config: scenario.config, ...findAdapterNeeds(scenario) }, options, runner.listener)
    : program
      ? createProgramSimulator(scenario.nodes[0]!.id, program, options, runner.listener)
      : createSimulator(options, runner.listener);
  try {
    runner.start(simulator);
  } catch (error) {
    simulator.close();
    throw error;
  }
  return {
    header,
    runner,
    advance(shouldPause) {
      let isPaused = false;
      try {
        simulator.run(() => runner.finished() || (isPaused = shouldPause()));
      } finally {
        if (!isPaused) simulator.close();
      }
      return !isPaused;
    },
    outcome() {
      const writeError = runner.writeError();
      if (writeError !== undefined) throw writeError;
      return {
        stepRows: driver.stepRows,
        broken: runner.broken(),
        silent: runner.silent(),
        ...(simulator.hasHung() && { hung: true }),
        ...(simulator.output.length > 0 && { output: simulator.output }),
      };
    },
  };
}

function simulatedPrograms(scenario: Scenario, system: System): SimulatorOptions['programs'] {
  const toLinkCommand = createLinkCommandFactory();
  return Object.fromEntries(
    scenarioProcesses(scenario.members ? { ...scenario, nodes: [] } : scenario).map(({ id, run }) => {
      if (!('command' in run)) return [id, builtInProgram(system, id, run)];
      return [
        id,
        runsNatively(scenario, run)
          ? { ...createNativeLinkCommand(run.command), transport: run.transport ?? 'nats' }
          : toLinkCommand(run.command, run.transport),
      ];
    }),
  );
}

/** Returns the program of a node that runs the reference implementation or a mutant. */
export function builtInProgram(system: System, id: string, run: NodeRun): NodeProgram<never> {
  if ('command' in run) throw new Error(`${id} runs an external program, not a built-in one`);
  const program = 'mutant' in run ? system.mutants[run.mutant]!.program : system.program;
  if (program === undefined) throw new Error(`${system.name} has no reference implementation for ${id}`);
  return program as NodeProgram<never>;
}
