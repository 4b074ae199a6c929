import { buildHistoryReport, runSelectedChecks } from '../../app/history-report.js';
import { UsageError } from '../../app/usage-error.js';
import { type ReplayResult, replayRecordedRun } from '../../explore/replay/replay.js';
import type { ReplayDifference } from '../../explore/replay/replay-nodes.js';
import { tryDetectLogFormat } from '../../history/import/formats.js';
import { openLogSource } from '../../history/import/source.js';
import { parseHistory } from '../../history/io/read.js';
import { escapeTerminal } from '../../report/escape.js';
import { renderTerminalReport } from '../../report/terminal/terminal-report.js';
import type { AddCommand } from '../command.js';
import { type CliConsole, layoutFor } from '../console.js';
import type { RunFlags } from '../execution/run-one.js';
import { EXIT, exitCodeOf } from '../exit-code.js';
import { addReportFlags, ensureReportFilesWritable, writeReports } from '../output/report-files.js';
import { runScenarioFiles } from './run.js';

/** `touchstone replay`: does a recorded run again, exactly, or says where it first comes out differently. */
export const addReplayCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('replay')
    .description('runs a recorded history again, or a scenario with a seed, and says where it diverges')
    .argument('<history-or-scenario>', 'history.jsonl of a run; or a scenario, with --seed')
    .option('--seed <N>', 'with a scenario: the seed')
    .option('--sim', 'with a scenario: in virtual time (the default)')
    .option('--nats <broker>', 'with a scenario: on a broker, as in run')
    .option('--out <dir>', "with a scenario: where the run's folder is made", 'runs');
  addReportFlags(command)
    .addHelpText('after', HELP)
    .action(async (file: string, options: RunFlags) => {
      if (isScenario(file)) return finish(await rerunScenario(file, options, console));
      for (const flag of ['seed', 'sim', 'nats'] as const) {
        if (options[flag] !== undefined) throw new UsageError(`--${flag} goes with a scenario; ${file} is a history.`);
      }
      ensureReportFilesWritable(options);
      const bytes = readHistoryBytes(file);
      const history = parseHistory(bytes, file);
      if (history.header.scenario === null)
        throw new UsageError(`${file} was not recorded by a run: its header holds no scenario to replay.`);
      const result = replayRecordedRun(history, bytes, file);
      const print = options.json === true ? console.err : console.out;
      printReplayResult(result, print);
      const report = {
        ...buildHistoryReport(history, file, runSelectedChecks(history), {}, console.program),
        again: ['replay', file],
      };
      print(renderTerminalReport(report, history, layoutFor(console, options.json === true ? 'err' : 'out')));
      writeReports([report], options, console);
      finish(result.difference === undefined ? exitCodeOf(report) : EXIT.notAsExpected);
    });
};

const HELP = `
Examples:
  touchstone replay runs/slow-replies-42/history.jsonl
  touchstone replay scenarios/mutex-ledger/reference-slow-replies.yaml --seed 42

A history that was recorded in simulation is simulated again and must come out byte for byte. One that was recorded on a
broker is enforced on the programs: each node is given what it was given then, in the same order, and must say the same.
Only programs that come with Touchstone are run; what other nodes did is taken from the record, and said to be.
`;

function isScenario(file: string): boolean {
  return /\.ya?ml$/.test(file);
}

function rerunScenario(file: string, options: RunFlags, console: CliConsole): Promise<number> {
  if (options.seed === undefined) throw new UsageError('a scenario is replayed with a seed: add --seed N.');
  return runScenarioFiles([file], { ...options, ...(options.nats === undefined && { sim: true }) }, console);
}

function printReplayResult(
  { method: how, compared, difference, externalNodes: foreign }: ReplayResult,
  print: (text: string) => void,
): void {
  const unit = how === 'simulated again' ? 'lines of the record' : 'messages and events of nodes';
  if (foreign.length > 0) {
    print(`not exact: ${foreign.join(', ')} are programs of their own, which a replay does not run\n`);
  }
  if (difference === undefined && compared === 0) print('nothing was run again: what follows judges the record\n\n');
  else if (difference === undefined) print(`replayed (${how}): ${compared} ${unit} came out the same\n\n`);
  else
    print(
      `replayed (${how}): ${compared} ${unit} came out the same, then it diverged\n${formatReplayDifference(difference)}`,
    );
}

function formatReplayDifference({ row, node, recorded, replayed }: ReplayDifference): string {
  return `  at event ${row}, ${node}\n    recorded: ${escapeTerminal(recorded)}\n    replayed: ${escapeTerminal(replayed)}\n`;
}

/** The bytes of a history of our own. Throws UsageError, or HistoryError, where it is something else. */
function readHistoryBytes(file: string): Uint8Array {
  const source = openLogSource(file);
  const format = tryDetectLogFormat(source);
  if (format !== undefined && format !== 'touchstone')
    throw new UsageError(
      `${file} is a log of another tool (${format}), so there is no run to do again. "check" judges it.`,
    );
  return source.bytes.subarray(0, source.size);
}
