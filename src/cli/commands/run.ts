import { resolve } from 'node:path';
import { parseJobsFlag } from '../../app/options/numbers.js';
import { HTML_OPTION } from '../../app/reports/html-file.js';
import { createOutputDirectory } from '../../app/reports/output-paths.js';
import { buildUnreadableReport } from '../../app/reports/unreadable-report.js';
import type { PlannedRun } from '../../app/run/execute-runs.js';
import { chooseHost, externalNodesOf } from '../../app/run/host-choice.js';
import { ensureProgramsRunnable } from '../../app/run/node-programs.js';
import { NATS_OPTION, parseOverrideFlags, type RunFlags } from '../../app/run/run-one.js';
import { resolveScenarioFiles } from '../../app/scenario-files.js';
import { resolveSystemFlag } from '../../app/system-argument.js';
import { UsageError } from '../../app/usage-error.js';
import { escapeTerminal } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import { openScenario } from '../../run/open-scenario.js';
import type { Scenario } from '../../scenario/scenario.js';
import { formatScenarioProblems, ScenarioError } from '../../scenario/scenario-error.js';
import { INPUT_CONFIG_OPTION } from '../assignment/input-settings.js';
import { runAssignmentInput } from '../assignment/run-input.js';
import type { AddCommand } from '../command.js';
import type { CliConsole } from '../console.js';
import { addExternalFlags, ensureSingleExternalRun } from '../flags/external-flags.js';
import { CLIENT_OPTION, MIX_OPTION, NODE_OPTION, TRANSPORT_OPTION } from '../flags/program-flags.js';
import { addExtraCheckerFlag, addRequirementFlags, parseRequirementFlags } from '../flags/requirement-flags.js';
import { addReportFlags, ensureReportFilesWritable, writeReports } from '../output/report-files.js';
import { runScenarios } from '../output/run-results.js';

/** `touchstone run`. */
export const addRunCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('run')
    .description('run scenarios or an assignment input, record every event, and check the history')
    .argument(
      '[scenario...]',
      'scenario files, directories, globs or names of bundled scenarios; all are validated before the first one runs',
    )
    .option(...NATS_OPTION)
    .option('--sim', 'run in the deterministic simulator, where the same seed always gives the same history')
    .option('--seed <N>', "override the scenario's seed")
    .option(...NODE_OPTION)
    .option(...TRANSPORT_OPTION)
    .option(...MIX_OPTION)
    .option('--jobs <N>', 'run this many scenarios in parallel, each with its own broker', '1')
    .option(...CLIENT_OPTION)
    .option(
      '--out <dir>',
      'the directory in which each run gets a subdirectory for its history, verdict and node logs',
      'runs',
    )
    .option(...HTML_OPTION)
    .option(
      '--system <system>',
      "a system file that replaces the scenarios' system, or the built-in system that --input is for",
    )
    .option(
      '--input <file>',
      'run this assignment input (- for standard input, which is answered as it arrives) and print the assignment output on stdout',
    )
    .option(...INPUT_CONFIG_OPTION);
  addReportFlags(addExtraCheckerFlag(addRequirementFlags(addExternalFlags(command))))
    .addHelpText('after', HELP)
    .action(async (files: string[], options: RunFlags) => {
      const isInput = options.input !== undefined || (options.system !== undefined && files.length === 0);
      if (!isInput && options.config !== undefined)
        throw new UsageError('--config requires --system and --input. A scenario has its own "config".');
      finish(await (isInput ? runAssignmentInput : runScenarioFiles)(files, options, console));
    });
};

const HELP = `
Examples:
  touchstone run scenarios/mutex-ledger/reference-contention.yaml
  touchstone run scenarios/mutex-ledger/*.yaml --sim --junit verdicts.xml
  touchstone run my-scenario.yaml --node "python3 my_node.py" --nats server
  touchstone run my-scenario.yaml --node ./my_node --black-box --min-ok 90%
  touchstone run shard-bank/reference-payments --client "python3 my_client.py"
  touchstone run my-scenario.yaml --sim --seed 42 --json
  touchstone run tests shard-bank --nats server
  touchstone run my-scenario.yaml --external n2,n3 --listen 0.0.0.0
  touchstone run bank/reference-crashes --system ./my-bank.yaml
  touchstone run --system mutex-ledger --input transfers.txt
  touchstone run --system paxos-bank --input input.csv --config clusters=5 --sim

TOUCHSTONE_NATS_URL is the default for --nats. NATS_SERVER_BIN is the executable that --nats server starts.
A broker URL may contain user:password@ or token@, and may list several servers separated by commas. A tls:// URL never
falls back to an unencrypted connection.
Node programs run with your privileges. Touchstone guards against their bugs, not against malicious code.

Exit codes: 0 as expected, 1 not as expected, 2 bad usage or scenario, 3 undecided, 4 the run could not complete,
130 interrupted.
`;

/** Runs scenario files, prints their reports and returns the exit code. */
export async function runScenarioFiles(
  files: readonly string[],
  options: RunFlags,
  console: CliConsole,
): Promise<number> {
  if (files.length === 0)
    throw new UsageError('run needs at least one scenario. Use "touchstone list scenarios" to see the bundled ones.');
  const jobs = options.jobs === undefined ? 1 : parseJobsFlag(options.jobs);
  const found = resolveScenarioFiles(files);
  ensureSingleExternalRun(options, found.length);
  ensureReportFilesWritable(options);
  const planned = planRuns(found, options, console);
  await parseRequirementFlags(options);
  createOutputDirectory(options.out);
  return runScenarios(planned, jobs, options, console);
}

/** Loads all scenarios and chooses a host for each. Scenario errors are also written to the requested report files. */
function planRuns(files: readonly string[], options: RunFlags, console: CliConsole): PlannedRun[] {
  try {
    const planned = assignHosts(loadScenarios(files, options), options, console);
    ensureProgramsRunnable(
      planned.map(({ scenario }) => scenario),
      externalNodesOf(planned[0]!.hostChoice),
    );
    return planned;
  } catch (error) {
    if (error instanceof ScenarioError) writeReports(reportsForInvalidScenarios(error, console), options, console);
    throw error;
  }
}

/** Builds one report for each scenario file that has errors. */
function reportsForInvalidScenarios({ problems }: ScenarioError, { program }: CliConsole): Report[] {
  return [...new Set(problems.map(({ file }) => file))].map((file) => {
    const fileProblems = problems.filter((problem) => problem.file === file);
    const { line, message, nearest } = fileProblems[0]!;
    const hint = nearest === undefined ? '' : `; did you mean ${nearest}?`;
    const more = fileProblems.length > 1 ? ` (and ${fileProblems.length - 1} more)` : '';
    return buildUnreadableReport(file, `${message}${hint}${more}`, {
      because: formatScenarioProblems(fileProblems),
      ...(line > 0 && { line }),
      program,
      again: ['run', file],
    });
  });
}

/**
 * Chooses a host for each scenario. If there are several, one that cannot run on the requested host is skipped with a
 * message.
 */
function assignHosts(all: readonly Scenario[], options: RunFlags, console: CliConsole): PlannedRun[] {
  const planned = all.flatMap((scenario) => {
    try {
      return [{ scenario, hostChoice: chooseHost(scenario, options, console.env) }];
    } catch (error) {
      if (!(error instanceof UsageError) || all.length === 1 || !error.message.startsWith(scenario.file)) throw error;
      console.err(`skipped: ${escapeTerminal(error.message)}\n`);
      return [];
    }
  });
  if (planned.length === 0) throw new UsageError('none of these scenarios can run on the requested host.');
  return planned;
}

/** Loads every scenario, and throws one ScenarioError with the problems of all of them. */
function loadScenarios(files: readonly string[], options: RunFlags): Scenario[] {
  const override = parseOverrideFlags(options);
  const system = resolveSystemFlag(options.system);
  const problems = [];
  const scenarios: Scenario[] = [];
  for (const file of files) {
    try {
      scenarios.push(override(openScenario(file, system)));
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      problems.push(...error.problems);
    }
  }
  // A folder may hold a system file beside its scenarios.
  const systemFiles = new Set(scenarios.map(({ definition }) => definition.file));
  const errors = problems.filter(({ file }) => !systemFiles.has(resolve(file)));
  if (errors.length > 0) throw new ScenarioError(errors);
  return scenarios;
}
