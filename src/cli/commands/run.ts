import { chooseHost } from '../../app/host-choice.js';
import { ensureProgramsRunnable } from '../../app/node-programs.js';
import { resolveScenarioFiles } from '../../app/scenario-files.js';
import { UsageError } from '../../app/usage-error.js';
import { escapeTerminal } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import { openScenario } from '../../run/open-scenario.js';
import type { Scenario } from '../../scenario/scenario.js';
import { formatScenarioProblems, ScenarioError } from '../../scenario/scenario-error.js';
import { runAssignmentInput } from '../assignment/run-input.js';
import type { AddCommand } from '../command.js';
import type { CliConsole } from '../console.js';
import { type PlannedRun, runScenarios } from '../execution/run-all.js';
import { parseOverrideFlags, type RunFlags } from '../execution/run-one.js';
import { parseJobsFlag } from '../flags/numbers.js';
import { addExtraCheckerFlag, addRequirementFlags, parseRequirementFlags } from '../flags/requirement-flags.js';
import { HTML_OPTION } from '../output/html-file.js';
import { createOutputDirectory } from '../output/output-paths.js';
import { addReportFlags, ensureReportFilesWritable, writeReports } from '../output/report-files.js';
import { buildUnreadableReport } from '../output/unreadable-report.js';

/** `touchstone run`: runs scenarios, records them, and judges the records. */
export const addRunCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('run')
    .description('runs scenarios (or an original input file), records every event, and judges the record')
    .argument(
      '[scenario...]',
      'files, folders, patterns, or names of scenarios that come with Touchstone; all are read before the first one runs',
    )
    .option('--nats <broker>', 'embedded (the default), server (a nats-server on this machine), or the URL of your own')
    .option('--sim', 'in virtual time, without broker or processes: the same seed gives the same history')
    .option('--seed <N>', 'another seed than the scenario gives')
    .option('--node <command>', 'run this program as every node, instead of what the scenario says')
    .option('--jobs <N>', 'run so many scenarios at once, each on a broker of its own', '1')
    .option('--client <command>', 'run this program as every client, instead of our own (specs/clients.md)')
    .option('--out <dir>', "where each run gets a folder for its history, verdict and nodes' output", 'runs')
    .option(...HTML_OPTION)
    .option('--system <system>', 'with --input: the system whose original input format the file has')
    .option(
      '--input <file>',
      'an original input file, or - for standard input; stdout is then what the original prints',
    );
  addReportFlags(addExtraCheckerFlag(addRequirementFlags(command)))
    .addHelpText('after', HELP)
    .action(async (files: string[], options: RunFlags) => {
      const isInput = options.system !== undefined || options.input !== undefined;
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
  touchstone run --system mutex-ledger --input transfers.txt

TOUCHSTONE_NATS_URL stands for --nats where that is not given; NATS_SERVER_BIN says which nats-server to start.
A URL may hold user:password@ or token@, and name several servers, with commas; tls:// takes none in clear.
A node's program runs as you: Touchstone guards against its bugs, not against malice.
`;

/** Runs scenario files, and tells what came of them. */
export async function runScenarioFiles(
  files: readonly string[],
  options: RunFlags,
  console: CliConsole,
): Promise<number> {
  if (files.length === 0)
    throw new UsageError(
      'run takes the path of at least one scenario; touchstone list scenarios shows those that come with Touchstone.',
    );
  const jobs = options.jobs === undefined ? 1 : parseJobsFlag(options.jobs);
  const found = resolveScenarioFiles(files);
  ensureReportFilesWritable(options);
  const planned = planRuns(found, options, console);
  await parseRequirementFlags(options);
  createOutputDirectory(options.out);
  return runScenarios(planned, jobs, options, console);
}

/** Reads all scenarios and finds them their places. What is wrong with any of them is in the reports, too. */
function planRuns(files: readonly string[], options: RunFlags, console: CliConsole): PlannedRun[] {
  try {
    const planned = assignHosts(loadScenarios(files, options), options, console);
    ensureProgramsRunnable(planned.map(({ scenario }) => scenario));
    return planned;
  } catch (error) {
    if (error instanceof ScenarioError) writeReports(reportsForInvalidScenarios(error, console), options, console);
    throw error;
  }
}

/** One for each file that has mistakes. */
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

/** Where each takes place. One that cannot be done there has its own message; among several it is left out, with a word. */
function assignHosts(all: readonly Scenario[], options: RunFlags, console: CliConsole): PlannedRun[] {
  const planned = all.flatMap((scenario) => {
    try {
      return [{ scenario, hostChoice: chooseHost(scenario, options, console.env) }];
    } catch (error) {
      if (!(error instanceof UsageError) || all.length === 1 || !error.message.startsWith(scenario.file)) throw error;
      console.err(`left out: ${escapeTerminal(error.message)}\n`);
      return [];
    }
  });
  if (planned.length === 0) throw new UsageError('none of these scenarios can be run there.');
  return planned;
}

/** Reads every scenario; a mistake in any of them keeps all from running. */
function loadScenarios(files: readonly string[], options: RunFlags): Scenario[] {
  const override = parseOverrideFlags(options);
  const problems = [];
  const scenarios: Scenario[] = [];
  for (const file of files) {
    try {
      scenarios.push(override(openScenario(file)));
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      problems.push(...error.problems);
    }
  }
  if (problems.length > 0) throw new ScenarioError(problems);
  return scenarios;
}
