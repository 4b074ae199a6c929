import type { TimeBudget } from '../../checkers/core/checker.js';
import { isBuiltInProgram } from '../banks/registry.js';
import { mayLoseRequests, needsDecodedTraffic, startTrafficCapture } from '../features/clusters/capture/run-tap.js';
import { epochOfDate } from '../features/clusters/members/member-date.js';
import { membersOf } from '../features/clusters/members/section.js';
import { findAdapterNeeds } from '../features/clusters/outside/scenario.js';
import { createClusterSimulator } from '../features/clusters/simulated/cluster-simulator.js';
import { explainCertificateDate } from '../features/clusters/supervision/certificate-date.js';
import { createProgramSimulator } from '../features/courses/program/hosts/simulated-program.js';
import { describeNativeInputs } from '../features/simulators/native/native-inputs.js';
import { chooseAdapterSimulator, chooseTimerSlack } from '../features/simulators/native/native-nodes.js';
import type { SnapshotUse } from '../features/simulators/native/snapshots.js';
import { planStalls } from '../features/simulators/stalls/plan.js';
import type { Header } from '../history/header.js';
import type { History } from '../history/history.js';
import { parseHistory } from '../history/io/read.js';
import { createMemoryRecorder, type MemoryRecorder } from '../history/io/recorder/memory-recorder.js';
import { memorySink } from '../history/io/recorder/sinks.js';
import { LinkLimitError, NotSimulableError } from '../hosts/sim/not-simulable-error.js';
import { createSimulator, type Simulator, type SimulatorOptions } from '../hosts/sim/simulator.js';
import { faultModelOf, udpGuaranteesOf } from '../scenario/conditions.js';
import { withSimulator } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { yieldToEventLoop } from '../support/real-timers.js';
import { withFatalSigterm } from '../support/sigterm.js';
import { type CheckOverrides, checkRun } from './check-run.js';
import { createScenarioDriver, type ScenarioDriver } from './drivers/scenario-driver.js';
import { createRunHeader, wholeProgramOf } from './header.js';
import { withPatientClients } from './patience.js';
import { simulatedPrograms } from './process-programs.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunResult } from './result.js';
import { createRunner, type Runner, type RunnerOptions } from './runner/runner.js';
import { type InterruptedRun, RunInterruptedError, watchSimulation } from './simulation-watch.js';
import { findHiddenHandler, findUnsupportedFault } from './unsupported-faults.js';

/** What a simulation yields besides its history. */
export type SimulationOutcome = Pick<
  RunResult,
  'stepRows' | 'broken' | 'silent' | 'hung' | 'output' | 'traffic' | 'isExcerpt'
>;

export interface CaptureOption {
  /** Asks for the `traffic`, which a search has no time for. */
  capturesTraffic?: boolean | undefined;
}

export interface SnapshotOption {
  /** Lets members be restored from snapshots. See snapshot-runs.ts. */
  snapshots?: SnapshotUse | undefined;
}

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
  { budget, ...options }: Shortcuts & CaptureOption & SnapshotOption = {},
): CheckedRecording {
  const run = withAdapterFallback(scenario, (chosen) => recordInSimulation(chosen, maxEvents, options));
  return checkRecording(scenario, run, overrides, budget);
}

/** Like checkInSimulation, but lets the event loop run now and then. Returns undefined soon after `signal` is aborted. */
export async function checkInterruptibly(
  signal: AbortSignal | undefined,
  ...[scenario, maxEvents = Infinity, overrides, { budget, ...options } = {}]: Parameters<typeof checkInSimulation>
): Promise<CheckedRecording | undefined> {
  const record = (chosen: Scenario) => recordInterruptibly(signal, chosen, maxEvents, options);
  const run = await record(scenario).catch((error) => record(fallBackAfter(error, scenario)));
  return run && checkRecording(scenario, run, overrides, budget);
}

export function withAdapterFallback<Result>(scenario: Scenario, run: (scenario: Scenario) => Result): Result {
  try {
    return run(scenario);
  } catch (error) {
    return run(fallBackAfter(error, scenario));
  }
}

/**
 * Returns the scenario for the native simulator if the Node.js link has refused the adapter, and throws any other error. Runs of
 * members are too costly to discard a whole search, as a refused node does, so each decides for itself.
 */
function fallBackAfter(error: unknown, scenario: Scenario): Scenario {
  if (!(error instanceof LinkLimitError) || chooseAdapterSimulator(scenario) !== 'portable') throw error;
  return withSimulator(scenario, 'native');
}

/**
 * A simulated run whose history is in memory. `isCut` means that it reached the limit in `cutAt`. With such a limit,
 * `stepCounts` has the number of steps before each event.
 */
export type Recording = SimulationOutcome & { log: History; isCut: boolean; stepCounts: number[] } & Pick<
    MemoryRecorder,
    'serialize'
  >;
export type CheckedRecording = RunResult & Recording;

export function checkRecording(
  scenario: Scenario,
  run: Recording,
  overrides?: CheckOverrides,
  budget?: TimeBudget,
): CheckedRecording {
  const checked = checkRun(scenario, run.log, run.broken ?? run.silent, overrides, undefined, budget);
  return { scenario, seed: scenario.seed, host: 'sim', ...run, ...checked };
}

export interface RecordingOptions
  extends CaptureOption,
    SnapshotOption,
    Pick<Shortcuts, 'skipsSettling'>,
    Pick<SimulatorOptions, 'onTimer'> {
  /** Aborts the run at this many events, or this many steps of the simulator after start-up. */
  cutAt?: { steps?: number; events?: number };
  /** Receives the run if the signal of `recordInterruptibly` cuts it short. */
  onInterrupted?: ((run: InterruptedRun) => void) | undefined;
}

/** Like checkInSimulation, but without the checks, and without the fallback for a refused adapter. */
export function recordInSimulation(scenario: Scenario, maxEvents: number, options: RecordingOptions): Recording {
  const { advance, finish, isStopped, toInterruptedRun } = startRecording(scenario, maxEvents, options);
  advance(() => false);
  if (isStopped()) throw new RunInterruptedError(toInterruptedRun());
  return finish();
}

/** Like recordInSimulation, but can be interrupted as checkInterruptibly can. */
export async function recordInterruptibly(
  signal: AbortSignal | undefined,
  ...[scenario, maxEvents, options]: Parameters<typeof recordInSimulation>
): Promise<Recording | undefined> {
  await yieldToEventLoop();
  if (signal?.aborted) return undefined;
  const { finish, ...simulation } = startRecording(scenario, maxEvents, options);
  await advanceInSlices(simulation, signal);
  if (signal?.aborted) options.onInterrupted?.(simulation.toInterruptedRun());
  return signal?.aborted ? undefined : finish();
}

function startRecording(
  scenario: Scenario,
  maxEvents: number,
  { skipsSettling, onTimer, cutAt, capturesTraffic, snapshots }: RecordingOptions,
) {
  const capture = capturesTraffic ? startTrafficCapture(scenario) : undefined;
  const { steps: lastStep = Infinity, events: lastEvent = Infinity } = cutAt ?? {};
  let recorder: MemoryRecorder;
  let steps = 0;
  const stepCounts: number[] = [];
  let isCut = false;
  const { runner, advance, outcome, isStopped } = startSimulation(
    scenario,
    (header) => (now) => (recorder = createMemoryRecorder(header, now)),
    undefined,
    { onTimer, tap: capture?.tap, snapshots },
  );
  function cutIfDue(): void {
    if (runner.phase() !== 'starting') steps++;
    while (stepCounts.length < recorder.count) stepCounts.push(steps);
    if ((steps <= lastStep && recorder.count < lastEvent) || runner.broken() !== undefined) return;
    isCut = true;
    runner.abort('only the start was simulated');
  }
  return {
    runner,
    isStopped,
    toInterruptedRun: () => ({ scenario, recorded: { history: recorder.serialize(), outcome: outcome() } }),
    advance: (shouldPause: () => boolean) =>
      advance(() => {
        if (shouldPause()) return true;
        if (recorder.count > maxEvents) throw new EventLimitError(`more than ${maxEvents} events`);
        if (skipsSettling && runner.phase() === 'settling') runner.abort('only the workload was simulated');
        if (cutAt !== undefined) cutIfDue();
        return false;
      }),
    finish: (): Recording => ({
      ...outcome(),
      ...(capture && { traffic: capture.decode() }),
      log: recorder.history(),
      serialize: recorder.serialize,
      isCut,
      stepCounts,
    }),
  };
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

/** Simulates a scenario and records it to `sink`, which is then sealed and closed. Rethrows the sink's errors. */
export function simulate(
  scenario: Scenario,
  sink: ReturnType<typeof memorySink>,
  options: CaptureOption = {},
): SimulationOutcome {
  if (chooseAdapterSimulator(scenario) !== 'portable') return simulateOnce(scenario, sink, options);
  // A refused attempt must not reach the sink.
  const { outcome, buffer } = withAdapterFallback(scenario, (chosen) => {
    const buffer = memorySink();
    return { outcome: simulateOnce(chosen, buffer, options), buffer };
  });
  sink.write(buffer.bytes());
  sink.close();
  return outcome;
}

function simulateOnce(
  scenario: Scenario,
  sink: ReturnType<typeof memorySink>,
  { capturesTraffic }: CaptureOption,
): SimulationOutcome {
  const capture = capturesTraffic ? startTrafficCapture(scenario) : undefined;
  const simulation = startSimulation(scenario, (header) => sinkRecorderFactory(sink, header), undefined, {
    tap: capture?.tap,
  });
  simulation.advance(() => false);
  if (simulation.isStopped())
    throw new RunInterruptedError({ scenario, recorded: { history: sink.bytes(), outcome: simulation.outcome() } });
  return { ...simulation.outcome(), ...(capture && { traffic: capture.decode() }) };
}

/** A simulated run that its caller advances. */
export interface Simulation {
  header: Header;
  simulator: Pick<Simulator, 'now' | 'schedule' | 'inspect' | 'close'>;
  runner: Pick<Runner, 'phase' | 'progress' | 'abort' | 'flush' | 'broken' | 'silent'>;
  /** Simulates until the run is over, and returns true, or until `shouldPause`, which is asked before each step. */
  advance(shouldPause: () => boolean): boolean;
  /** Returns whether the run was aborted on request. See `stopSimulationsWhen`. */
  isStopped(): boolean;
  /** Call when the run is over. Rethrows the recorder's errors. */
  outcome(): SimulationOutcome;
}

/** Starts a run in the simulator. This function and `advance` throw NotSimulableError. */
export function startSimulation(
  given: Scenario,
  recorderOf: (header: Header) => RunnerOptions['recorder'],
  driver: ScenarioDriver = createScenarioDriver(given),
  {
    snapshots,
    onNotice,
    ...observers
  }: Pick<SimulatorOptions, 'onTimer' | 'tap'> & Pick<RunnerOptions, 'onNotice'> & SnapshotOption = {},
): Simulation {
  const scenario = withPatientClients(given);
  const system = scenario.definition;
  if (scenario.host === 'nats')
    throw new NotSimulableError(`${scenario.file} requires host: nats; run it without --sim`);
  const unsupported = findUnsupportedFault('sim', scenario) ?? findHiddenHandler(scenario);
  if (unsupported !== undefined) throw new NotSimulableError(`${scenario.file}: ${unsupported}`);
  const programs = simulatedPrograms(scenario, system);
  const nativeCommands = Object.values(programs).flatMap((program) => ('native' in program ? [program.command] : []));
  const plan = membersOf(scenario);
  const adapterSimulator = chooseAdapterSimulator(scenario);
  const timerSlack = chooseTimerSlack(scenario);
  const date = plan?.members.date;
  const header = createRunHeader(scenario, system, {
    run: `sim-${scenario.seed}`,
    host: 'sim',
    identities: 'enforced',
    ...((plan || nativeCommands.length > 0) && {
      native: describeNativeInputs(scenario, nativeCommands),
    }),
    adapterSimulator,
    timerSlack,
    ...(date && { date }),
  });
  const runner = createRunner({ scenario, system, header, driver, onNotice, recorder: recorderOf(header) });
  const watch = watchSimulation(scenario.seed, () => simulator.now());
  const options: SimulatorOptions = {
    seed: scenario.seed,
    programs,
    inbox: scenario.network.inbox,
    stalls: planStalls(scenario),
    ...(plan && { memberMachine: { timerSlack, snapshots } }),
    ...observers,
    onStep: watch.onStep,
    decodesTraffic: needsDecodedTraffic(scenario),
    mayLoseRequests: mayLoseRequests(scenario),
    udp: udpGuaranteesOf(scenario),
    powerLoss: faultModelOf(scenario).powerLoss ?? true,
    epoch: epochOfDate(date),
  };
  const program = wholeProgramOf(scenario);
  const simulator: Simulator = plan
    ? createClusterSimulator(
        { plan, config: scenario.config, adapterSimulator: adapterSimulator!, ...findAdapterNeeds(scenario) },
        options,
        runner.listener,
      )
    : program
      ? createProgramSimulator(scenario.nodes[0]!.id, program, options, runner.listener)
      : createSimulator(options, runner.listener);
  if (plan) watch.announce();
  try {
    runner.start(simulator);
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
      const broken = runner.broken();
      const note = broken && explainCertificateDate(header, [broken, ...simulator.output.map(({ text }) => text)]);
      return {
        stepRows: driver.stepRows,
        broken: note ? `${broken}\nNote: ${note}.` : broken,
        silent: runner.silent(),
        ...(simulator.hasHung() && { hung: true }),
        ...(simulator.output.length > 0 && { output: simulator.output }),
      };
    },
  };
}
