import { EXIT } from '../../../app/exit-code.js';
import { parseIntegerFlag } from '../../../app/options/numbers.js';
import { parseRunRequest, pickFlags } from '../../../app/options/run-request.js';
import { executeRuns, type FinishedRun } from '../../../app/run/execute-runs.js';
import { MAX_PLANNED_RUNS, planRuns, planSeeds } from '../../../app/run/plan-runs.js';
import { saveGeneratedScenario } from '../../../app/scenario-files.js';
import { UsageError } from '../../../app/usage-error.js';
import type { AddCommand } from '../../../cli/command.js';
import { type CliConsole, contextOf } from '../../../cli/console.js';
import { declareOption } from '../../../cli/flags/option-flags.js';
import { addReportFlags, HTML_OPTION, openReports, type ReportFlags } from '../../../cli/output/report-files.js';
import { createRunPrinter } from '../../../cli/output/run-results.js';
import { escapeTerminal } from '../../../report/escape.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import { formatScenarioYaml } from '../../../scenario/yaml/writer.js';
import { parseBinFlag } from './node-flags.js';
import { printRequestedLogs } from './print-logs.js';
import { checkNodeArguments } from './stray-arguments.js';
import { addMaelstromFlags, type MaelstromFlags } from './test-flags.js';
import { buildMaelstromScenario, noteOmittedPartitions } from './test-scenario.js';

type Flags = MaelstromFlags & ReportFlags & { printScenario?: boolean };

/** `touchstone maelstrom test`. The program translates its exit codes to Maelstrom's. */
export const addMaelstromCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('maelstrom')
    .description('test a node that was written for Maelstrom, with the flags of "maelstrom test"')
    .usage('test --bin <file> [options] [--] [args...]')
    .argument('<command>', 'the Maelstrom command, which must be test')
    .argument('[args...]', 'arguments for the node; put -- before them if one begins with a hyphen');
  addMaelstromFlags(command)
    .option('--print-scenario', 'print the scenario that the flags describe, and run nothing')
    .addOption(declareOption('sim'))
    .addOption(declareOption('simulator'))
    .addOption(declareOption('seed', 'the seed for operations, latencies and faults (default: 1)'))
    .addOption(
      declareOption('out', "the directory for the scenario, and for each test's history, verdict and node logs"),
    )
    .option(...HTML_OPTION);
  addReportFlags(command)
    .addHelpText('after', HELP)
    .action(async (name: string, args: string[], flags: Flags) => {
      if (name !== 'test') throw unsupportedCommandError(name);
      const known = command.options.flatMap(({ long }) => long ?? []);
      for (const warning of checkNodeArguments(args, known, flags))
        console.err(`warning: ${escapeTerminal(warning)}\n`);
      finish(await runMaelstromTest(args, flags, console));
    });
};

const HELP = `
Examples:
  touchstone maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 10
  touchstone maelstrom test -w broadcast --bin ./node --node-count 5 --time-limit 20 --rate 10 --nemesis partition
  touchstone maelstrom test -w lin-kv --bin ./raft.py --concurrency 2n --nemesis partition,pause --sim --test-count 20
  touchstone maelstrom test -w g-set --bin python3 --print-scenario -- node.py --verbose > my-scenario.yaml

Workloads: echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, kafka, txn-list-append, txn-rw-register.
Jepsen's flags for SSH, --leave-db-running and --logging-json are accepted and have no effect.

The exit codes are Maelstrom's: 0 valid, 1 invalid, 2 unknown, 254 bad usage, 255 the test could not complete.
`;

function unsupportedCommandError(name: string): UsageError {
  const hint = name === 'serve' ? ' To view a run, use "touchstone report HISTORY" or pass --html FILE.' : '';
  return new UsageError(`"maelstrom ${name}" is not supported. Use "touchstone maelstrom test".${hint}`);
}

async function runMaelstromTest(args: readonly string[], flags: Flags, console: CliConsole): Promise<number> {
  // Other flags of Maelstrom share their names with options, as --node does, but mean something else.
  const request = await parseRunRequest(pickFlags(flags, ['sim', 'simulator', 'seed', 'out']));
  const { seed } = request;
  const testCount = parseIntegerFlag('--test-count', flags.testCount, 1);
  if (testCount > MAX_PLANNED_RUNS)
    throw new UsageError(`--test-count must be at most ${MAX_PLANNED_RUNS}, but got ${testCount}.`);
  const document = buildMaelstromScenario(flags, parseBinFlag(flags.bin, args));
  const text = formatScenarioYaml({ ...document, ...(seed !== undefined && { seed }) }, []);
  const parsed = parseScenario(text, 'the scenario for these flags', SCENARIO_CONTEXT);
  if (flags.printScenario === true) {
    console.out(text);
    return EXIT.asExpected;
  }

  const reports = openReports(flags, console);
  const file = saveGeneratedScenario(request.out, flags.workload, text);
  const [planned] = planRuns([{ ...parsed, file }], request, contextOf(console));
  const review = (run: FinishedRun): FinishedRun => {
    printRequestedLogs(run, flags, console);
    const remarks = [...(run.report.remarks ?? []), ...noteOmittedPartitions(flags, document)];
    // A node that does not start also violates the protocol, but Maelstrom counts that as a test that did not complete.
    const code = run.report.broken === undefined ? run.code : EXIT.broken;
    return { ...run, code, report: { ...run.report, remarks } };
  };
  const runs = planSeeds(planned, testCount);
  const { onRun, finish } = createRunPrinter(runs, reports, console);
  const end = await executeRuns(runs, request.jobs ?? 1, request, contextOf(console), {
    onRun,
    review,
    shouldStop: ({ code }) => code !== EXIT.asExpected,
  });
  return finish(end);
}
