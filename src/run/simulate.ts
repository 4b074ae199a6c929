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
import { createRunHeader } from './header.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunResult } from './result.js';
import { createRunner, type RunnerOptions } from './runner/runner.js';
import { findUnsupportedFault } from './unsupported-faults.js';

/** A run that cannot be simulated: a scenario for real processes. */
export class NotSimulableError extends Error {
  override name = 'NotSimulable';
}

/** Runs a scenario in virtual time and judges it; the history stays in memory. Throws NotSimulable. */
export function runInSimulation(scenario: Scenario): RunResult {
  const sink = memorySink();
  const { stepRows, broken } = simulate(scenario, sink);
  const bytes = sink.bytes();
  const history = parseHistory(bytes, `${scenario.name} (seed ${scenario.seed})`);
  return {
    scenario,
    seed: scenario.seed,
    host: 'sim',
    bytes,
    log: history,
    stepRows,
    ...checkRun(scenario, history, broken),
    broken,
  };
}

/** A run that took more events than it was given. */
export class EventLimitError extends Error {
  override name = 'TooLong';
}

/**
 * The same without the bytes, for those who run it often: nothing is written, and nothing is read again. Throws TooLong
 * where it takes more than `most` events.
 */
export function checkInSimulation(scenario: Scenario, maxEvents = Infinity): RunResult {
  let recorder: MemoryRecorder;
  const { stepRows, broken } = runSimulator(
    scenario,
    (header) => (now) => (recorder = createMemoryRecorder(header, now)),
    () => {
      if (recorder.count > maxEvents) throw new EventLimitError(`more than ${maxEvents} events`);
    },
  );
  const log = recorder!.history();
  return { scenario, seed: scenario.seed, host: 'sim', log, stepRows, ...checkRun(scenario, log, broken), broken };
}

/**
 * Runs a scenario in virtual time and records it to `sink`, which is sealed and closed afterwards. Throws what the sink
 * throws. `onStep` may ask how far it is.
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
  if (scenario.host === 'nats') throw new NotSimulableError(`${scenario.file} asks for host: nats; leave --sim out`);
  const unsupported = findUnsupportedFault('sim', scenario);
  if (unsupported !== undefined) throw new NotSimulableError(`${scenario.file}: ${unsupported}`);
  const programs = Object.fromEntries(scenario.nodes.map(({ id, run }) => [id, builtInProgram(system, id, run)]));
  const header = createRunHeader(scenario, system, {
    run: `sim-${scenario.seed}`,
    host: 'sim',
    identities: 'enforced',
  });
  const runner = createRunner({ scenario, system, header, recorder: recorderOf(header) });
  const simulator = createSimulator({ seed: scenario.seed, programs, inbox: scenario.network.inbox }, runner.listener);
  runner.start(simulator);
  simulator.run(() => {
    onStep?.(runner.progress);
    return runner.finished();
  });
  const writeError = runner.writeError();
  if (writeError !== undefined) throw writeError;
  return { stepRows: runner.stepRows, broken: runner.broken() };
}

/** The built-in program of a node. Throws NotSimulable where it is none. */
export function builtInProgram(system: System, id: string, run: NodeRun): NodeProgram<never> {
  if ('command' in run) {
    throw new NotSimulableError(
      `${id} is a program of its own (${run.command.join(' ')}); it can only run on a broker`,
    );
  }
  const program = 'mutant' in run ? system.mutants[run.mutant]!.program : system.program;
  return program as NodeProgram<never>;
}
