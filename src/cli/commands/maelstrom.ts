import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { EXIT } from '../../app/exit-code.js';
import { parseIntegerFlag } from '../../app/options/numbers.js';
import { HTML_OPTION } from '../../app/reports/html-file.js';
import { createOutputDirectory, writeOutputFile } from '../../app/reports/output-paths.js';
import { type FinishedRun, MAX_PLANNED_RUNS } from '../../app/run/execute-runs.js';
import { chooseHost } from '../../app/run/host-choice.js';
import type { RunFlags } from '../../app/run/run-one.js';
import { UsageError } from '../../app/usage-error.js';
import { formatScenarioYaml } from '../../explore/shrink/yaml-writer.js';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { withSeed } from '../../scenario/overrides.js';
import { parseScenario } from '../../scenario/parse.js';
import type { AddCommand } from '../command.js';
import type { CliConsole } from '../console.js';
import { parseBinFlag } from '../maelstrom/node-flags.js';
import { printRequestedLogs } from '../maelstrom/print-logs.js';
import { addMaelstromFlags, type MaelstromFlags } from '../maelstrom/test-flags.js';
import { buildMaelstromScenario } from '../maelstrom/test-scenario.js';
import { addReportFlags, ensureReportFilesWritable } from '../output/report-files.js';
import { runScenarios } from '../output/run-results.js';

type Flags = MaelstromFlags & Omit<RunFlags, 'node'> & { printScenario?: boolean };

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
    .option('--sim', 'run in the deterministic simulator, where the same seed always gives the same history')
    .option('--seed <N>', 'the seed for operations, latencies and faults (default: 1)')
    .option('--out <dir>', "the directory for the scenario, and for each test's history, verdict and node logs", 'runs')
    .option(...HTML_OPTION);
  addReportFlags(command)
    .addHelpText('after', HELP)
    .action(async (name: string, args: string[], flags: Flags) => {
      if (name !== 'test') throw unsupportedCommandError(name);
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
  const seed = flags.seed === undefined ? undefined : parseIntegerFlag('--seed', flags.seed, 0);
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

  // Here --node names a node, whereas the runner would take it for a command.
  const { node: _ids, ...options } = flags;
  const hostChoice = chooseHost(parsed, options, console.env);
  ensureReportFilesWritable(options);
  const scenario = { ...parsed, file: saveScenario(text, flags) };
  const planned = Array.from({ length: testCount }, (_, i) => ({
    scenario: withSeed(scenario, (scenario.seed + i) % 2 ** 53),
    hostChoice,
  }));
  const review = (run: FinishedRun): FinishedRun => {
    printRequestedLogs(run, flags, console);
    // A node that does not start also violates the protocol, but Maelstrom counts that as a test that did not complete.
    return run.report.broken === undefined ? run : { ...run, code: EXIT.broken };
  };
  return runScenarios(planned, 1, options, console, { review, shouldStop: ({ code }) => code !== EXIT.asExpected });
}

/** Saves the scenario for `run` and `explore`. Its name depends on its text, so other tests do not replace it. */
function saveScenario(text: string, { out, workload }: Flags): string {
  createOutputDirectory(out);
  const file = join(out, `${workload}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}.yaml`);
  writeOutputFile('--out', file, text);
  return file;
}
