import type { CustomChecker } from '../../checkers/core/custom-checker.js';
import { chooseHost, describeHostChoice } from '../app/run/host-choice.js';
import { ensureProgramsRunnable } from '../app/run/node-programs.js';
import { buildRunReport } from '../app/run/run-report.js';
import { createScenarioOverride } from '../app/run/scenario-overrides.js';
import { resolveScenarioFiles } from '../app/scenario-files.js';
import { UsageError } from '../app/usage-error.js';
import { discardPooledProcesses } from '../hosts/sim/lockstep/pool.js';
import { openScenario, SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { isBuiltInSystem, openSystemFile } from '../run/open-system.js';
import { runScenario } from '../run/run.js';
import { parseScenario } from '../scenario/parse.js';
import type { Scenario } from '../scenario/scenario.js';
import type { System } from '../system-api/system.js';
import { describeArgument, validateOptions } from './arguments.js';
import { DEFAULT_INVOCATION, resolveCheckerOption, validateMinOk } from './check.js';
import { ensureTimersAdvance } from './fake-timers.js';
import { rememberSourceFile } from './histories.js';
import { createApiResult, type Result } from './result.js';
import { resolveSystemOption, type SystemOption } from './system-option.js';
import { trimUserErrorStack } from './trim-stack.js';

/** The options of `run`. They correspond to the flags of `touchstone run`. */
export interface RunOptions {
  /** Replaces the scenario's system. A system object's `program` and `mutants` run only in the simulator. */
  system?: SystemOption;
  /** The command that starts each node, such as `python3 my_node.py`. */
  node?: string;
  /** How `node` exchanges messages. With `stdio`, it reads and writes JSON lines and needs no NATS client. */
  transport?: 'nats' | 'stdio';
  /** The command that starts each client, instead of the built-in client. */
  client?: string;
  /** Overrides the scenario's seed. */
  seed?: number;
  /** Run in the deterministic simulator, where the same seed always gives the same history. Works with `node`. */
  sim?: boolean;
  /** `embedded`, `server`, or the URL of a broker. */
  nats?: string;
  /** The directory in which the run's directory is created. The default is `runs`. */
  out?: string;
  /** Checkers to run in addition to the scenario's checks. */
  checkers?: readonly (string | CustomChecker)[];
  /** Do not return unknown for guarantees that cannot be checked without the nodes' local events. */
  blackBox?: boolean;
  /** The minimum fraction of operations that must succeed, from 0 to 1. */
  minOk?: number;
}

const OPTIONS = {
  system: 'string or object',
  node: 'string',
  transport: 'string',
  client: 'string',
  seed: 'number',
  sim: 'boolean',
  nats: 'string',
  out: 'string',
  checkers: 'list',
  blackBox: 'boolean',
  minOk: 'number',
} as const;

/**
 * Runs a scenario, records its history and checks it.
 *
 * @param scenario The path of a scenario file, the name of a bundled scenario, or the scenario as an object.
 * In an object, `system` may also be a system object, and a path is relative to the working directory.
 * @throws If the scenario is invalid, or if it cannot be started, for example because the broker is unreachable.
 * @example
 * const result = await run('mutex-ledger/reference-contention', { node: 'python3 my_node.py' });
 * expect(result.verdict).toBe('pass');
 */
export async function run(scenario: string | object, options: RunOptions = {}): Promise<Result> {
  try {
    return await runUnwrapped(scenario, options);
  } catch (error) {
    throw trimUserErrorStack(error, run);
  }
}

async function runUnwrapped(given: string | object, options: RunOptions): Promise<Result> {
  validateOptions(options, 'run', OPTIONS);
  const { seed, out = 'runs', checkers = [], blackBox, minOk } = options;
  if (seed !== undefined && !(Number.isSafeInteger(seed) && seed >= 0))
    throw new UsageError(`seed must be a non-negative integer, but got ${describeArgument(seed)}.`);
  validateMinOk(minOk);
  const base = toScenario(given, options.system ? resolveSystemOption(options.system) : undefined);
  const scenario = createScenarioOverride(options)(base);
  const hostChoice = chooseHost(scenario, options, process.env);
  ensureProgramsRunnable([scenario]);
  if (hostChoice.kind === 'nats') ensureLoadableByProcesses(scenario);
  const demands = { blackBox, minOk, checkers: resolveCheckerOption(checkers) };
  if (hostChoice.kind === 'nats') await ensureTimersAdvance();
  // Processes are not kept for the next call, because the caller may change the node's code before then.
  const result = await runScenario(scenario, { host: hostChoice, out, checkOverrides: demands }).finally(
    discardPooledProcesses,
  );
  if (result.log === undefined) throw new UsageError(`${scenario.name} could not be run: ${result.broken}`);
  if (result.history !== undefined) rememberSourceFile(result.log, result.history);
  const { definition } = scenario;
  const report = buildRunReport(result, describeHostChoice(hostChoice, scenario), [], DEFAULT_INVOCATION);
  return createApiResult(report, result.log, isBuiltInSystem(definition) ? undefined : definition);
}

/** A node's process loads its program from the system's file, and a system object has none. */
function ensureLoadableByProcesses({ definition, nodes }: Scenario): void {
  if (definition.file !== undefined || isBuiltInSystem(definition) || nodes.every(({ run }) => 'command' in run))
    return;
  throw new UsageError(
    `the program of ${definition.name} cannot run as a process, because the system was passed as an object. Pass sim: true, or the path of the file that exports the system.`,
  );
}

function toScenario(given: string | object, replacement: System | undefined): Scenario {
  if (typeof given !== 'string') {
    if (typeof given !== 'object' || given === null || Array.isArray(given))
      throw new UsageError(
        `run expects the path of a scenario, its name or a scenario object, but got ${describeArgument(given)}.`,
      );
    const { system: named } = given as { system?: unknown };
    const system =
      replacement ??
      (typeof named === 'object' && named !== null ? resolveSystemOption(named as SystemOption) : undefined);
    const text = JSON.stringify(system === undefined ? given : { ...given, system: system.name }, undefined, 2);
    return parseScenario(text, 'the scenario passed to run', SCENARIO_CONTEXT, system ?? openSystemFile);
  }
  const files = resolveScenarioFiles([given]);
  if (files.length !== 1) throw new UsageError(`run expects one scenario, but ${given} matches ${files.length}.`);
  return openScenario(files[0]!, replacement);
}
