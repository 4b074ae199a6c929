import { Option } from 'commander';
import { EXTERNAL_OPTIONS, PROGRAM_OPTIONS } from '../../app/options/option-table.js';
import { parseRunRequest } from '../../app/options/run-request.js';
import { buildUnreadableReport } from '../../app/reports/unreadable-report.js';
import { executeRuns, type FinishedRun } from '../../app/run/execute-runs.js';
import { ensureSingleExternalRun } from '../../app/run/external-choice.js';
import { planRerun } from '../../app/run/last-failed-runs.js';
import { openScenarios, type PlannedRun, planRuns } from '../../app/run/plan-runs.js';
import { rerunFilesArguments } from '../../app/run/run-one.js';
import { resolveScenarioFiles } from '../../app/scenario-files.js';
import { resolveSystemFlag } from '../../app/system-argument.js';
import { UsageError } from '../../app/usage-error.js';
import { escapeTerminal } from '../../report/escape.js';
import { formatScenarioProblems, ScenarioError } from '../../scenario/scenario-error.js';
import type { AddCommand } from '../command.js';
import { setExtensibleAction } from '../command-extension.js';
import type { CliConsole } from '../console.js';
import { contextOf } from '../console.js';
import { addOptions, addRequirementFlags, declareOption } from '../flags/option-flags.js';
import { addReportFlags, HTML_OPTION, openReports, type ReportFlags } from '../output/report-files.js';
import { createRunPrinter } from '../output/run-results.js';
import { addWatchFlags, type WatchFlags, withWatchMode } from '../watch/watch-flags.js';

/** `touchstone run`. */
export const addRunCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('run')
    .description('run scenarios or an assignment input, record every event, and check the history')
    .argument(
      '[scenario...]',
      'scenario files, directories, globs or names of bundled scenarios; all are validated before the first one runs',
    );
  addOptions(command, [
    'nats',
    'sim',
    declareOption('seed', "override the scenario's seed"),
    ...(['node', 'mutant', 'transport', 'simulator', 'mix'] as const),
    declareOption('jobs', 'run this many scenarios in parallel, each with its own broker').default('1'),
    ...PROGRAM_OPTIONS,
    'out',
    'pcap',
    new Option(...HTML_OPTION),
    'system',
    declareOption(
      'config',
      "set a key of the scenarios' configuration, such as items=1000, or describe the bank that --input is for (repeatable)",
    ),
    ...EXTERNAL_OPTIONS,
  ]);
  addWatchFlags(command);
  addReportFlags(addRequirementFlags(command)).addHelpText('after', HELP);
  setExtensibleAction(command, console, finish, runScenarioFiles, withWatchMode);
};

const HELP = `
Examples:
  touchstone run scenarios/mutex-ledger/reference-contention.yaml
  touchstone run scenarios/mutex-ledger/*.yaml --sim --junit verdicts.xml
  touchstone run my-scenario.yaml --node "python3 my_node.py" --nats server
  touchstone run my-scenario.yaml --node ./my_node --black-box --min-ok 90%
  touchstone run shard-bank/reference-payments --client "python3 my_client.py"
  touchstone run my-scenario.yaml --node "python3 my_node.py" --sim --watch
  touchstone run tests --sim --last-failed
  touchstone run my-scenario.yaml --sim --seed 42 --json
  touchstone run my-scenario.yaml --sim --mutant stale-replies
  touchstone run my-scenario.yaml --sim --config items=1000
  touchstone run failures
  touchstone run failures/oversold.yaml --sim --pcap oversold.pcapng
  touchstone run tests shard-bank --nats server
  touchstone run my-scenario.yaml --external n2,n3 --listen 0.0.0.0
  touchstone run bank/reference-crashes --system ./my-bank.yaml
  touchstone run --system mutex-ledger --input transfers.txt
  touchstone run --system paxos-bank --input input.csv --config clusters=5 --sim
  touchstone run --system paxos-bank --input input.csv --sets 1-9 --sim
  touchstone run --system snapshot-bank --input script.txt --program "python3 master.py {input}"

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
  flags: ReportFlags & WatchFlags,
  console: CliConsole,
): Promise<number> {
  if (files.length === 0 && flags.lastFailed)
    throw new UsageError('--last-failed selects among the scenarios that you name. Repeat the last command with it.');
  if (files.length === 0)
    throw new UsageError('run needs at least one scenario. Use "touchstone list scenarios" to see the bundled ones.');
  const request = await parseRunRequest(flags);
  const reports = openReports(flags, console);
  const onSkipped = (why: string): void => console.err(`skipped: ${escapeTerminal(why)}\n`);
  let planned: PlannedRun[];
  try {
    const system = resolveSystemFlag(request.system);
    const found = resolveScenarioFiles(files, { system, request });
    const scenarios = openScenarios(found, system, request);
    ensureSingleExternalRun(request, scenarios.length);
    planned = planRuns(scenarios, request, contextOf(console), {
      onSkipped,
    });
  } catch (error) {
    if (error instanceof ScenarioError)
      reportInvalidScenarios(error, rerunFilesArguments(files, request), flags, console);
    throw error;
  }
  const order = flags.lastFailed ? 'only' : flags.watchRound ? 'first' : 'as planned';
  const { runs, unselected, record } = planRerun(planned, request, order, contextOf(console));
  const hasPage = flags.html !== undefined && runs.length === 1;
  const printer = createRunPrinter(runs, reports, console, unselected);
  const onRun = (run: FinishedRun): void => {
    record.add(run);
    printer.onRun(run);
  };
  const end = await executeRuns(runs, request.jobs ?? 1, { ...request, hasPage }, contextOf(console), { onRun });
  record.save();
  return printer.finish(end);
}

/** Lists each scenario file that has errors in the requested tables. There is no history for an HTML report to show. */
function reportInvalidScenarios(
  { problems }: ScenarioError,
  again: string[],
  flags: ReportFlags,
  console: CliConsole,
): void {
  const reports = openReports({ ...flags, html: undefined }, console);
  for (const file of new Set(problems.map(({ file }) => file))) {
    const fileProblems = problems.filter((problem) => problem.file === file);
    const { line, message, nearest } = fileProblems[0]!;
    const hint = nearest === undefined ? '' : `; did you mean ${nearest}?`;
    const more = fileProblems.length > 1 ? ` (and ${fileProblems.length - 1} more)` : '';
    const report = buildUnreadableReport(file, `${message}${hint}${more}`, {
      because: formatScenarioProblems(fileProblems),
      ...(line > 0 && { line }),
      program: console.program,
      again,
    });
    reports.add(report, undefined);
  }
  reports.finish();
}
