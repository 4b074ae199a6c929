import type { Command } from 'commander';
import type { AppContext } from '../../app/context.js';
import { EXIT, outcomeOfExitCode } from '../../app/exit-code.js';
import { type FailureRecord, NO_LAST_FAILURE } from '../../app/last-failed.js';
import { listOptionsAddedTo, PROGRAM_OPTIONS } from '../../app/options/option-table.js';
import { parseRunRequest, type RunRequest } from '../../app/options/run-request.js';
import { writeOutputFile } from '../../app/reports/output-paths.js';
import { UsageError } from '../../app/usage-error.js';
import { formatConformanceResults, nameScenarioOf } from '../../conform/conclusion.js';
import type { ConformHooks } from '../../conform/conform-hooks.js';
import { openSuiteRecord, recordSuiteFailures, requestLastFailed } from '../../conform/last-failed-suite.js';
import { DEFAULT_SIMULATED_SEEDS } from '../../conform/plan-suite.js';
import { renderBadge } from '../../conform/report/badge.js';
import { formatBriefConclusion } from '../../conform/report/brief-failure.js';
import { formatBriefVerdict } from '../../conform/report/brief-verdict.js';
import { renderSummaryHtml, renderSummaryMarkdown } from '../../conform/report/render-summary.js';
import { MAX_CONFORMANCE_SEARCH_SEEDS } from '../../conform/suite-search.js';
import { testConformance } from '../../conform/test-conformance.js';
import type { Report } from '../../report/report.js';
import type { AddCommand } from '../command.js';
import { type CommandAction, setExtensibleAction } from '../command-extension.js';
import { type CliConsole, contextOf } from '../console.js';
import { addOptions, addRequirementFlags, declareOption } from '../flags/option-flags.js';
import { createBriefLinePrinter, createRunLinePrinter } from '../output/conformance-lines.js';
import { addReportFlags, HTML_OPTION, openReports, type ReportFlags } from '../output/report-files.js';
import { addWatchFlags, type WatchFlags, withWatchMode } from '../watch/watch-flags.js';

export interface ConformFlags extends ReportFlags, WatchFlags {
  sim?: boolean;
  jobs?: string;
  badge?: string;
}

/** `touchstone conform`. */
export const addConformCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('conform')
    .description(
      "test a service with races and faults, or a node against its system's reference scenarios, and suggest what to fix next",
    )
    .argument(
      '<system>',
      'the system file of your service or your own system, or the system that your node implements (see touchstone list systems)',
    );
  addOptions(command, [
    declareOption(
      'node',
      'the command that starts your node (default: the reference implementation, or the node of a system file)',
    ),
    declareOption('mutant', 'test this mutant instead of the reference implementation, to see how the suite fails'),
    'transport',
    'simulator',
    declareOption('client', 'the command that starts your client (default: the built-in client)'),
    declareOption('mix', 'run your program as the first node only, and the reference implementation as the others'),
    ...PROGRAM_OPTIONS,
    declareOption(
      'sim',
      'run in the deterministic simulator, which adds disk faults and a generated search, and shrink the first failure',
    ),
    declareOption('config', "set a key of the system's configuration in every scenario (repeatable)"),
    'first',
    'only',
    declareOption(
      'for',
      'start no further scenario after this time, such as 10m; with --sim, the search gets what remains',
    ),
    declareOption(
      'seeds',
      `run each scenario with this many seeds (default: 1, or with --sim ${DEFAULT_SIMULATED_SEEDS.bank} for a bank and otherwise ${DEFAULT_SIMULATED_SEEDS.other}, unless it is derived or tests details)`,
      '--seeds <n>',
    ),
    ...listOptionsAddedTo('conform'),
    'failFast',
    declareOption(
      'jobs',
      'the number of parallel runs (default: up to one per core with --sim, two per core for a service in real time, and otherwise 1)',
      '--jobs <n>',
    ),
    declareOption('shrink', 'with --sim, do not shrink the first failure', '--no-shrink'),
    'shrinkTimeout',
    declareOption(
      'saveFailures',
      'keep each finding of the comparison, and with --sim the shrunk failure, in this directory as tests for "run"',
    ),
    'nats',
    declareOption(
      'out',
      'the directory in which each run gets a subdirectory; with this flag, simulated runs that pass are kept too',
    ),
    'baseline',
    'updateBaseline',
  ])
    .option(...HTML_OPTION)
    .option('--badge <file>', 'write an SVG badge with the number of scenarios that passed');
  addWatchFlags(command);
  const usual: CommandAction<ConformFlags> = ([system], flags, console) => printConformance(system, flags, console);
  setExtensibleAction(command, console, finish, usual, (_, action) =>
    withWatchMode(command, withoutDefaultOut(command, action)),
  );
  addReportFlags(addRequirementFlags(command)).addHelpText('after', HELP);
};

/** A suite keeps the runs that pass only if the user has asked for a folder. The request has the default anyway. */
function withoutDefaultOut(command: Command, action: CommandAction<never>): CommandAction<never> {
  return (args, flags: object, console) => {
    const isDefault = command.getOptionValueSource('out') === 'default';
    return action(args, (isDefault ? { ...flags, out: undefined } : flags) as never, console);
  };
}

const HELP = `
Examples for a service:
  touchstone conform system.yaml --sim --dry-run
  touchstone conform system.yaml --sim --for 5m --save-failures failures
  touchstone conform system.yaml --sim --only "deposit + payout"
  touchstone conform system.yaml

Examples for a node:
  touchstone conform mutex-ledger --node "python3 my_node.py" --sim
  touchstone conform mutex-ledger --node "python3 my_node.py" --sim --watch
  touchstone conform paxos-bank --node "node my_node.js" --sim --seeds 50 --fail-fast
  touchstone conform paxos-bank --node "python3 my_node.py" --sim --seeds 200 --workers nats://10.0.0.5:4222
  touchstone conform mutex-ledger --node "python3 my_node.py" --first 3
  touchstone conform mutex-ledger --node ./my_node --sim --only unknown-type
  touchstone conform shard-bank --node ./my_node --mix --seeds 5
  touchstone conform paxos-bank --node ./my_node --jobs 4 --fail-fast
  touchstone conform shard-bank --client "python3 my_client.py"
  touchstone conform branch-bank --node "node my_node.js" --black-box --html conformance.html
  touchstone conform mutex-ledger --node ./my_node --baseline known-failures.txt --update-baseline
  touchstone conform mutex-ledger --node ./my_node --baseline known-failures.txt
  touchstone conform ./lock.yaml --sim

The scenarios of a bank test the requirements of its specification: see "touchstone list requirements SYSTEM".

With --sim, if no scenario has a new failure, a search of up to ${MAX_CONFORMANCE_SEARCH_SEEDS} generated scenarios follows, as in "touchstone explore SYSTEM".
It is left out with --first, --only or --workers. With --for, it gets the remaining time.

For a system file, conform runs the scenarios of that system in the folder "scenarios" beside it, except those that
expect a failure. If the file extends a built-in system, it also runs that system's reference scenarios. To test a bank
at a weaker level, use a file with "extends: bank" and "config: {consistency: eventual}".

For a system with members, conform also derives scenarios from its file: each operation alone, each pair at once, and
most tolerated faults on each group. For a service, or with --sim, it adds a crash and a lost reply at each step of each operation.
A service without rules is compared with its own serial runs instead: see docs/comparison.md.

Exit codes: 0 everything passed or all failures are in the baseline, 1 a scenario or the search failed, 2 bad usage,
3 undecided, 4 a run could not complete, 130 interrupted. A baseline never excuses 4 or 130.
With --dry-run, the exit code is 0 if every update had an effect, and 3 if not.
`;

/** Moves the runs to other machines. */
type Distribute = (request: RunRequest, context: AppContext) => ConformHooks['distribute'];

/** Performs `conform`, and returns the exit code. */
export async function printConformance(
  system: string,
  flags: ConformFlags,
  console: CliConsole,
  distribute?: Distribute,
): Promise<number> {
  const request = await parseRunRequest(flags);
  const perform = (request: RunRequest, flags: ConformFlags, record: FailureRecord) =>
    printSuite(system, request, flags, record, console, distribute);
  const record = openSuiteRecord(system, request);
  if (record.failures.length === 0) {
    if (flags.lastFailed) console.err(`${NO_LAST_FAILURE}\n`);
    return perform(request, flags, record);
  }
  const rerun = requestLastFailed(request, record.failures);
  if (flags.lastFailed) return perform(rerun, flags, record);
  if (!flags.watchRound) return perform(request, flags, record);

  // This gives the first answer as soon as possible. Only the whole suite writes files, and reports a usage error.
  const quick = { ...rerun, failFast: true, shrink: false, saveFailures: undefined };
  const textConsole = flags.json ? { ...console, out: console.err } : console;
  console.err('First, what failed last time:\n');
  const code = await printSuite(
    system,
    quick,
    { verbose: flags.verbose === true },
    record,
    textConsole,
    distribute,
  ).catch((error) => {
    if (!(error instanceof UsageError)) throw error;
  });
  if (code === EXIT.interrupted) return code;
  console.err('\nNow the whole suite:\n');
  return perform(request, flags, openSuiteRecord(system, request));
}

async function printSuite(
  system: string,
  request: RunRequest,
  flags: ConformFlags,
  record: FailureRecord,
  console: CliConsole,
  distribute: Distribute | undefined,
): Promise<number> {
  const context = contextOf(console);
  const reports = openReports({ ...flags, out: request.out }, console);
  const { print, layout } = reports;
  const { isVerbose } = layout;
  const lines = isVerbose ? createRunLinePrinter(request.sim === true, print) : createBriefLinePrinter(print);
  let hasPrintedError = false;
  const warnings: Report[] = [];
  const { summary, verdict, followUp, code } = await testConformance(system, request, context, {
    layout,
    print,
    distribute: distribute?.(request, context),
    onSkipped: lines.addSkipped,
    onRun: (run, history) => reports.add(run.report, history),
    onVerdict(run, errorText) {
      lines.add(run);
      if (run.warning !== undefined) warnings.push(run.warning);
      if (errorText === undefined || (hasPrintedError && !isVerbose)) return;
      hasPrintedError = true;
      console.err(errorText);
    },
    onSearchFailure: (report, history) => reports.add(report, history),
    // The files are written before shrinking, which the user may interrupt. Only the JSON document waits for it.
    onSummary({ results, code, toFix: next }) {
      const { summary, skipped, unselected, plannedRuns, search, suiteReport, isExcused, additions } = results;
      recordSuiteFailures(record, request, results);
      lines.flush();
      print(isVerbose ? `\n${formatConformanceResults(results, layout)}\n` : formatBriefVerdict(results, code, layout));
      const subject = `${summary.system}, ${summary.scenarios.started} of ${summary.scenarios.total} scenarios`;
      const html = {
        isOverview: plannedRuns > 1,
        summary: renderSummaryHtml(summary, additions),
        subject,
        next,
      };
      const markdown = renderSummaryMarkdown(summary, additions);
      reports.write({
        markdown,
        skipped,
        unselected,
        html,
        overall: suiteReport,
        isExcused,
        requirements: summary.requirements,
        nameOf: (report) => nameScenarioOf(report, search),
        warnings,
      });
      const hasSearchFailed = search?.code === EXIT.notAsExpected;
      const rest = hasSearchFailed ? 'search failed' : suiteReport && 'undecided';
      if (flags.badge !== undefined) writeOutputFile('--badge', flags.badge, renderBadge(summary, rest));
    },
    ...(isVerbose && { onConclusion: (text) => print(`${text}\n`) }),
  });
  if (!isVerbose) print(formatBriefConclusion(verdict, followUp, layout));
  else if (followUp.nextStep !== '') print(`\n${followUp.nextStep}`);
  reports.printJson({
    outcome: outcomeOfExitCode(code),
    asExpected: code === EXIT.asExpected,
    conformance: summary,
    ...followUp.toJson(),
  });
  return code;
}
