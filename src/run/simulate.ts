import type { Header } from '../history/header.js';
import { parseHistory } from '../history/io/read.js';
import { createMemoryRecorder, type MemoryRecorder } from '../history/io/recorder/memory-recorder.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { HistorySink } from '../history/recorder.js';
import { createSimulator } from '../hosts/sim/simulator.js';
import type { NodeProgram } from '../node-api/program.js';
import type { NodeRun, Scenario } from '../scenario/scenario.js';
import { SYSTEMS } from '../systems/registry.js';
import type { System } from '../systems/system.js';
import { checkRun } from './check-run.js';
import { createScenarioDriver } from './drivers/scenario-driver.js';
import { createRunHeader } from './header.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunResult } from './result.js';
import { createRunner, type RunnerOptions } from './runner/runner.js';
import { findUnsupportedFault } from './unsupported-faults.js';

/** The scenario needs real processes and cannot be simulated. */
export class NotSimulableError extends Error {
  override name = 'NotSimulableError';
}

/** Simulates a scenario and checks it, keeping the serialized history in memory. Throws NotSimulableError. */
export function runInSimulation(scenario: Scenario): RunResult {
  const sink = memorySink();
  const { stepRows, broken, silent } = simulate(scenario, sink);
  const bytes = sink.bytes();
  const history = parseHistory(bytes, `${scenario.name} (seed ${scenario.seed})`);
  return {
    scenario,
    seed: scenario.seed,
    host: 'sim',
    bytes,
    log: history,
    stepRows,
    ...checkRun(scenario, history, broken ?? silent),
    broken,
    silent,
  };
}

/** A simulated run exceeded its event budget. */
export class EventLimitError extends Error {
  override name = 'EventLimitError';
}

/**
 * Like runInSimulation, but faster for callers that run many seeds, because the history is never serialized or parsed.
 * Throws EventLimitError if the run records more than `maxEvents` events.
 */
export function checkInSimulation(scenario: Scenario, maxEvents = Infinity): RunResult {
  let recorder: MemoryRecorder;
  const { stepRows, broken, silent } = runSimulator(
    scenario,
    (header) => (now) => (recorder = createMemoryRecorder(header, now)),
    () => {
      if (recorder.count > maxEvents) throw new EventLimitError(`more than ${maxEvents} events`);
    },
  );
  const log = recorder!.history();
  const checked = checkRun(scenario, log, broken ?? silent);
  return { scenario, seed: scenario.seed, host: 'sim', log, stepRows, ...checked, broken, silent };
}

/**
 * Simulates a scenario and records it to `sink`, which is then sealed and closed. Rethrows the sink's errors. `onStep` is
 * called before each simulator step, with a function that describes the run's progress.
 */
export function simulate(
  scenario: Scenario,
  sink: HistorySink,
  onStep?: (progress: () => string) => void,
): Pick<RunResult, 'stepRows' | 'broken' | 'silent'> {
  return runSimulator(scenario, (header) => sinkRecorderFactory(sink, header), onStep);
}

function runSimulator(
  scenario: Scenario,
  recorderOf: (header: Header) => RunnerOptions['recorder'],
  onStep?: (progress: () => string) => void,
): Pick<RunResult, 'stepRows' | 'broken' | 'silent'> {
  const system = SYSTEMS[scenario.system]!;
  if (scenario.host === 'nats')
    throw new NotSimulableError(`${scenario.file} requires host: nats; run it without --sim`);
  const unsupported = findUnsupportedFault('sim', scenario);
  if (unsupported !== undefined) throw new NotSimulableError(`${scenario.file}: ${unsupported}`);
  const programs = Object.fromEntries(scenario.nodes.map(({ id, run }) => [id, builtInProgram(system, id, run)]));
  const header = createRunHeader(scenario, system, {
    run: `sim-${scenario.seed}`,
    host: 'sim',
    identities: 'enforced',
  });
  const driver = createScenarioDriver(scenario);
  const runner = createRunner({ scenario, system, header, driver, recorder: recorderOf(header) });
  const simulator = createSimulator({ seed: scenario.seed, programs, inbox: scenario.network.inbox }, runner.listener);
  runner.start(simulator);
  simulator.run(() => {
    onStep?.(runner.progress);
    return runner.finished();
  });
  const writeError = runner.writeError();
  if (writeError !== undefined) throw writeError;
  return { stepRows: driver.stepRows, broken: runner.broken(), silent: runner.silent() };
}

/** Returns a node's built-in program. Throws NotSimulableError if the node runs an external command. */
export function builtInProgram(system: System, id: string, run: NodeRun): NodeProgram<never> {
  if ('command' in run) {
    throw new NotSimulableError(
      `${id} runs an external program (${run.command.join(' ')}), which cannot be simulated; run it on a broker`,
    );
  }
  const program = 'mutant' in run ? system.mutants[run.mutant]!.program : system.program;
  return program as NodeProgram<never>;
}
