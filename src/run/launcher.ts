import { isPromise } from 'node:util/types';
import type { Header } from '../history/header.js';
import { LinkLimitError, NotSimulableError } from '../hosts/sim/not-simulable-error.js';
import type { SimulatorOptions } from '../hosts/sim/simulator.js';
import { withSimulator } from '../scenario/overrides.js';
import type { NodeRun, PlannedNode, Scenario } from '../scenario/scenario.js';
import { isAutomaticSimulator, type SimulatorChoice } from '../scenario/simulator-choice.js';
import { redactUrls } from '../support/secrets/redact.js';
import type { Divergence } from './divergence.js';
import { builtInProgram, hasUserPrograms } from './user-programs.js';

/**
 * Runs the users' programs in virtual time. The core's simulator runs only built-in nodes by itself.
 *
 * A launcher may refuse a program at any point of any run, with a LinkLimitError. Unless the user has chosen that launcher, the work
 * then starts again with the name of the last one in its scenario, so that its histories, shrunk scenarios and jobs all carry the choice.
 */
export interface Launcher {
  name: string;
  /** Whether it runs a scenario that has users' programs. The first that accepts one gets it. */
  accepts(scenario: LaunchedScenario): boolean;
  /** The phrase for a simulation in a report. */
  where: string;
  /** Whether each run tries the next launcher by itself, because starting a whole search again would cost too much. */
  fallsBackPerRun: boolean;
  /** Returns the reason and the remedy if it cannot be built on this machine. */
  whyUnavailable(): string | undefined;
  /** Builds or examines one program, before any run or worker starts. Throws NotSimulableError. */
  prepare(scenario: Scenario, run: CommandRun, onNotice: (notice: string) => void): void;
  /** Makes these nodes and clients ready for one simulation. Throws NotSimulableError. */
  launch(scenario: Scenario, processes: readonly PlannedNode[]): Launch;
  /** Whether a program's process may serve several incarnations and runs. */
  reusesProcesses(scenario: Scenario): boolean;
  /** Ends the processes that it keeps for later runs. */
  discardProcesses(): void;
  /** Adds what further runs reveal about two that have differed. */
  traceDivergence(scenario: Scenario, divergence: Divergence): Divergence;
  /** Returns lines about a traced divergence, its usual causes, and a sentence that offers ways around it. */
  explainDivergence(
    scenario: Scenario,
    divergence: Divergence,
  ): { details: string[]; causes: string[]; advice: string };
  /** Present if a worker can run some programs in its own thread, which is faster. */
  hosting?: Hosting;
}

export interface Hosting {
  accepts(scenario: LaunchedScenario): boolean;
  /** Calls `simulate` with hosted programs, once these have reproduced the known run. If it throws, the worker must be replaced. */
  perform<Result>(openKnown: () => Scenario, digest: string, simulate: () => Result): Promise<Result>;
}

export type LaunchedScenario = Pick<Scenario, 'nodes' | 'client' | 'simulator' | 'plans'>;
export type CommandRun = Extract<NodeRun, { command: unknown }>;

export interface Launch {
  options: Pick<SimulatorOptions, 'programs' | 'stalls' | 'connect'>;
  /** What the run depends on besides its seed. */
  header: Pick<Header, 'native'>;
}

/** Lets one run restore snapshots of its programs' start-ups, and collects what it has restored. */
export interface SnapshotUse {
  /** Whether a snapshot may have been recorded at another time of day than that of the start which it replaces. */
  allowsWrongDate: boolean;
  allows(kind: SnapshotKind): boolean;
  /** One entry for each restored start. */
  restored: SnapshotKind[];
}

/** Snapshots of one kind are likely to change a run in the same way, or not at all. */
export interface SnapshotKind {
  programId: string;
  /** Whether it serves only starts at the time of day at which it was recorded. */
  isDated: boolean;
  isRestart: boolean;
}

/** The core has no launchers. They are ordered from the fastest to the most general. */
export const LAUNCHERS: Readonly<Record<string, Launcher>> = {};

/** Stands in where there is no program to launch, or no launcher. */
export const builtInLauncher: Launcher = {
  name: 'built-in',
  accepts: () => true,
  where: 'in simulation',
  fallsBackPerRun: false,
  whyUnavailable: () => undefined,
  prepare: (_scenario, run) => refuseCommand(run),
  launch: ({ definition }, processes) => ({
    options: {
      programs: Object.fromEntries(
        processes.map(({ id, run }) => [
          id,
          'command' in run ? refuseCommand(run) : builtInProgram(definition, id, run),
        ]),
      ),
    },
    header: {},
  }),
  reusesProcesses: () => true,
  discardProcesses() {},
  traceDivergence: (_scenario, divergence) => divergence,
  explainDivergence: () => ({
    details: [],
    causes: [
      'time or randomness from a source other than node.now(), node.random() and node.after()',
      'state that is kept between runs, or an unstable iteration order',
    ],
    advice: 'Or pass --simulator native, which controls more of them. A run without --sim needs no determinism.',
  }),
};

function refuseCommand({ command: [program] }: CommandRun): never {
  throw new NotSimulableError(
    `${program} cannot be simulated, because this build of Touchstone simulates only built-in nodes. Run it without --sim.`,
  );
}

export function launcherOf(scenario: LaunchedScenario): Launcher {
  const candidates = hasUserPrograms(scenario) ? Object.values(LAUNCHERS) : [];
  return candidates.find((launcher) => launcher.accepts(scenario)) ?? builtInLauncher;
}

export function hasHostablePrograms(scenario: LaunchedScenario): boolean {
  return launcherOf(scenario).hosting?.accepts(scenario) === true;
}

export function traceDivergence(scenario: Scenario, divergence: Divergence): Divergence {
  return launcherOf(scenario).traceDivergence(scenario, divergence);
}

/** Makes the next simulation start new processes. */
export function discardLaunchedProcesses(): void {
  for (const launcher of Object.values(LAUNCHERS)) launcher.discardProcesses();
}

/**
 * Calls `attempt`, which may be asynchronous. If a launcher that the user has not chosen refuses a program, calls it again with the
 * name of the next one. Throws the refusal, with the remedy, if that one is unavailable.
 */
export function tryLaunchers<Result>(
  choice: Pick<Scenario, 'simulator'>,
  attempt: (next?: SimulatorChoice) => Result,
  onNotice?: (notice: string) => void,
): Result {
  function tryNext(error: unknown): Result {
    const next = Object.values(LAUNCHERS).at(-1);
    if (!(error instanceof LinkLimitError) || !isAutomaticSimulator(choice) || next === undefined) throw error;
    const obstacle = next.whyUnavailable();
    if (obstacle !== undefined) throw new NotSimulableError(`${error.message}\n${obstacle}`);
    onNotice?.(redactUrls(`Note: ${error.subject} runs with --simulator ${next.name}, because ${error.reason}.`));
    return attempt(next.name as SimulatorChoice);
  }
  try {
    const result = attempt();
    return isPromise(result) ? (result.catch(tryNext) as Result) : result;
  } catch (error) {
    return tryNext(error);
  }
}

/** Like tryLaunchers, for one run of many. A refusal is left to the caller of them all, unless the launcher `fallsBackPerRun`. */
export function tryLaunchersForRun<Result>(scenario: Scenario, run: (scenario: Scenario) => Result): Result {
  if (!launcherOf(scenario).fallsBackPerRun) return run(scenario);
  return tryLaunchers(scenario, (next) => run(next ? withSimulator(scenario, next) : scenario));
}
