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

/** `touchstone replay`. */
export const addReplayCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('replay')
    .description('replay a recorded history and report the first difference, or rerun a scenario with a given seed')
    .argument('<history-or-scenario>', "a run's history.jsonl, or a scenario file together with --seed")
    .option('--seed <N>', 'the seed with which to rerun a scenario')
    .option('--sim', 'rerun a scenario in the simulator (the default)')
    .option('--nats <broker>', 'rerun a scenario on this broker: embedded, server or a URL')
    .option('--out <dir>', 'the directory in which a rerun scenario gets a subdirectory', 'runs');
  addReportFlags(command)
    .addHelpText('after', HELP)
    .action(async (file: string, options: RunFlags) => {
      if (isScenario(file)) return finish(await rerunScenario(file, options, console));
      for (const flag of ['seed', 'sim', 'nats'] as const) {
        if (options[flag] !== undefined)
          throw new UsageError(`--${flag} applies only to a scenario, but ${file} is a history.`);
      }
      ensureReportFilesWritable(options);
      const bytes = readHistoryBytes(file);
      const history = parseHistory(bytes, file);
      if (history.header.scenario === null)
        throw new UsageError(`${file} cannot be replayed, because its header contains no scenario.`);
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

A history from the simulator is simulated again and must match byte for byte. For a history from a broker, each node gets
its recorded inputs in the recorded order and must produce the recorded outputs. Only built-in nodes are run. The events
of external programs are copied from the history, and the output says so.
`;

function isScenario(file: string): boolean {
  return /\.ya?ml$/.test(file);
}

function rerunScenario(file: string, options: RunFlags, console: CliConsole): Promise<number> {
  if (options.seed === undefined) throw new UsageError('replaying a scenario requires a seed. Add --seed N.');
  return runScenarioFiles([file], { ...options, ...(options.nats === undefined && { sim: true }) }, console);
}

function printReplayResult(
  { method, compared, difference, externalNodes }: ReplayResult,
  print: (text: string) => void,
): void {
  const unit = method === 'simulated again' ? 'history lines' : 'node messages and events';
  if (externalNodes.length > 0)
    print(`partial replay: external programs are not run again (${externalNodes.join(', ')})\n`);
  const matched = `replayed (${method}): ${compared} ${unit} matched`;
  if (difference !== undefined) print(`${matched}, then the replay diverged\n${formatReplayDifference(difference)}\n`);
  else if (compared === 0) print('nothing was replayed; the report below checks the recorded history\n\n');
  else print(`${matched}\n\n`);
}

function formatReplayDifference({ row, node, recorded, replayed }: ReplayDifference): string {
  return `  at event ${row}, ${node}\n    recorded: ${escapeTerminal(recorded)}\n    replayed: ${escapeTerminal(replayed)}\n`;
}

/** Reads the bytes of a Touchstone history. Throws UsageError or HistoryError if the file is anything else. */
function readHistoryBytes(file: string): Uint8Array {
  const source = openLogSource(file);
  const format = tryDetectLogFormat(source);
  if (format !== undefined && format !== 'touchstone')
    throw new UsageError(
      `${file} is another tool's log (${format}), which cannot be replayed. Use "touchstone check" to check it.`,
    );
  return source.bytes.subarray(0, source.size);
}
