import type { CustomChecker } from '../app/custom-checker.js';
import { chooseHost, describeHostChoice } from '../app/host-choice.js';
import { ensureProgramsRunnable } from '../app/node-programs.js';
import { buildRunReport } from '../app/run-report.js';
import { resolveScenarioFiles } from '../app/scenario-files.js';
import { splitCommand } from '../app/split-command.js';
import { UsageError } from '../app/usage-error.js';
import { openScenario, SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { runScenario } from '../run/run.js';
import { withClientCommand, withNodeCommand, withSeed } from '../scenario/overrides.js';
import { parseScenario } from '../scenario/parse.js';
import type { Scenario } from '../scenario/scenario.js';
import { describeArgument, validateOptionNames } from './arguments.js';
import { DEFAULT_INVOCATION, resolveCheckerOption, validateMinOk } from './check.js';
import { rememberSourceFile } from './histories.js';
import { createApiResult, type Result } from './result.js';
import { trimUserErrorStack } from './trim-stack.js';

/** As the flags of `touchstone run`. */
export interface RunOptions {
  /** The program of every node, such as `python3 my_node.py`. */
  node?: string;
  /** The program of every client, instead of ours. */
  client?: string;
  seed?: number;
  /** In virtual time: the same seed gives the same history. */
  sim?: boolean;
  /** `embedded`, `server`, or the URL of a broker. */
  nats?: string;
  /** Where the run gets a folder; `runs` unless said. */
  out?: string;
  /** By whom it is judged besides the checks of the scenario. */
  checkers?: readonly (string | CustomChecker)[];
  blackBox?: boolean;
  minOk?: number;
}

const OPTIONS = ['node', 'client', 'seed', 'sim', 'nats', 'out', 'checkers', 'blackBox', 'minOk'];

/**
 * Runs a scenario (a file, one that comes with Touchstone, or the document itself), records it and judges the record. Rejects
 * where it cannot be run, or where the broker fails.
 */
export async function run(scenario: string | object, options: RunOptions = {}): Promise<Result> {
  try {
    return await runUnwrapped(scenario, options);
  } catch (error) {
    throw trimUserErrorStack(error, run);
  }
}

async function runUnwrapped(given: string | object, options: RunOptions): Promise<Result> {
  validateOptionNames(options, 'run', OPTIONS);
  const { node, client, seed, out = 'runs', checkers = [], blackBox, minOk } = options;
  if (seed !== undefined && !(Number.isSafeInteger(seed) && seed >= 0))
    throw new UsageError(`seed is ${describeArgument(seed)}: it is a whole number from 0.`);
  validateMinOk(minOk);
  const seeded = seed === undefined ? toScenario(given) : withSeed(toScenario(given), seed);
  const withNodes = node === undefined ? seeded : withNodeCommand(seeded, splitCommand(node));
  const scenario = client === undefined ? withNodes : withClientCommand(withNodes, splitCommand(client, '--client'));
  const hostChoice = chooseHost(scenario, options, process.env);
  ensureProgramsRunnable([scenario]);
  const demands = { blackBox, minOk, checkers: resolveCheckerOption(checkers) };
  const result = await runScenario(scenario, { host: hostChoice, out, demands });
  if (result.log === undefined) throw new UsageError(`${scenario.name} could not be run: ${result.broken}`);
  if (result.history !== undefined) rememberSourceFile(result.log, result.history);
  return createApiResult(buildRunReport(result, describeHostChoice(hostChoice), [], DEFAULT_INVOCATION), result.log);
}

function toScenario(given: string | object): Scenario {
  if (typeof given !== 'string') {
    if (typeof given !== 'object' || given === null || Array.isArray(given))
      throw new UsageError(
        `run takes a scenario: the path of a file, a name, or an object; it was given ${describeArgument(given)}.`,
      );
    return parseScenario(JSON.stringify(given, undefined, 2), 'the scenario given to run', SCENARIO_CONTEXT);
  }
  const files = resolveScenarioFiles([given]);
  if (files.length !== 1) throw new UsageError(`run takes one scenario, and there are ${files.length} in ${given}.`);
  return openScenario(files[0]!);
}
