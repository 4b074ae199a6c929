import { Option } from 'commander';
import { buildHistoryReport, runSelectedChecks } from '../../../app/history-report.js';
import { openWithSettings } from '../../../app/options/deployment-settings.js';
import { VERDICT_OPTIONS } from '../../../app/options/option-table.js';
import {
  formatOptions,
  type OptionFlags,
  parseRunRequest,
  runRequirementsOf,
} from '../../../app/options/run-request.js';
import { excerptDifference } from '../../../app/run/early-stop-text.js';
import { noSocketsError } from '../../../app/run/pcap-option.js';
import { createScenarioOverride } from '../../../app/run/scenario-overrides.js';
import { resolveSystemFlag } from '../../../app/system-argument.js';
import { UsageError } from '../../../app/usage-error.js';
import type { AddCommand } from '../../../cli/command.js';
import { runScenarioFiles } from '../../../cli/commands/run.js';
import { type CliConsole, contextOf } from '../../../cli/console.js';
import { addOptions, declareOption } from '../../../cli/flags/option-flags.js';
import { addReportFlags, openReports, type ReportFlags } from '../../../cli/output/report-files.js';
import { readHistorySource } from '../../../history/io/read.js';
import { tryDetectLogFormat } from '../../../history/logs/read-log.js';
import { headOfLog, loadLog, withLogBytes } from '../../../history/logs/source.js';
import { isFromOtherRelease } from '../../../history/revision.js';
import { escapeTerminal } from '../../../report/escape.js';
import { wrapText } from '../../../report/terminal/layout.js';
import { renderTerminalReport } from '../../../report/terminal/terminal-report.js';
import { openScenario, parseRecordedScenario } from '../../../run/open-scenario.js';
import { withActivity } from '../../../support/activity.js';
import { fileOfScenarioPath } from '../../../support/scenario-path.js';
import { listPlaceholders } from '../../../support/secrets/secret-placeholders.js';
import type { System } from '../../../system/system.js';
import { debugRun, type InspectionFlags, inspectRun } from '../replay/inspect-run.js';
import { type ReplayResult, replayRecordedRun } from '../replay/replay.js';
import type { ReplayDifference } from '../replay/replay-nodes.js';
import {
  describeMissingPrograms,
  openReplayedScenario,
  type RecordedRun,
  replayWithPrograms,
  runsSystemCommand,
} from '../replay/replay-with-programs.js';

type ReplayFlags = ReportFlags & OptionFlags & InspectionFlags;

/** `touchstone replay`. */
export const addReplayCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('replay')
    .description('replay a recorded history and report the first difference, or rerun a scenario with a given seed')
    .argument('<history-or-scenario>', "a run's history.jsonl, or a scenario file together with --seed");
  addOptions(command, [
    declareOption('seed', 'the seed with which to rerun a scenario'),
    declareOption('node', 'the command that starts your node; a command in a history is never run'),
    'transport',
    'simulator',
    declareOption(
      'system',
      "the file that defines the history's system; a file that a history names is never loaded",
      '--system <file>',
    ),
    declareOption(
      'config',
      "set a key of a scenario's configuration, or confirm a recorded one that becomes a part of the members' commands (repeatable)",
    ),
    declareOption('client', 'the command that starts your client'),
    declareOption('sim', 'rerun in the simulator (the default, except for a history from a broker)'),
    declareOption('nats', 'rerun on this broker: embedded, server or a URL'),
    declareOption('out', 'the directory in which the new run gets a subdirectory'),
    'pcap',
    ...VERDICT_OPTIONS,
  ]);
  const others = addReportFlags(command).options.map((option) => option.attributeName());
  const exec = new Option('--exec <command>', 'run this shell command there and print its output, instead of checking');
  const inspect = new Option(
    '--inspect <node>',
    'stop this Node.js or Python node there for a debugger, instead of checking',
  );
  command
    .option('--at <event>', 'stop a simulated run after this event, or at a time such as 1530.25ms')
    .addOption(exec.conflicts(others.filter((name) => !['system', 'config', 'seed', 'sim'].includes(name))))
    .option('--on <member>', "give the command this member's address, its variables and a copy of its folder")
    .addOption(inspect.conflicts(['exec', 'on', ...others.filter((name) => !INSPECT_FLAGS.includes(name))]))
    .addHelpText('after', HELP)
    .action(async (file: string, options: ReplayFlags) => {
      ensureFlagsApply(file, options);
      const isInspection = (options.at ?? options.exec ?? options.on ?? options.inspect) !== undefined;
      finish(
        await (isInspection ? inspectFile : isScenario(file) ? rerunScenario : replayHistory)(file, options, console),
      );
    });
};

const INSPECT_FLAGS = ['system', 'config', 'seed', 'sim', 'node', 'transport', 'client'];

const HELP = `
Examples:
  touchstone replay runs/slow-replies-42/history.jsonl
  touchstone replay runs/slow-replies-42/history.jsonl --node "python3 fixed_node.py"
  touchstone replay runs/lock-42/history.jsonl --system ./lock.yaml
  touchstone replay scenarios/mutex-ledger/reference-slow-replies.yaml --seed 42
  touchstone replay runs/lock-42/history.jsonl --node "node node.mjs" --at 42 --inspect n1
  touchstone replay runs/shop-7/history.jsonl --system ./system.yaml --at 42 --on db1 --exec 'psql -c "TABLE stock"'
  touchstone replay failures/oversold.yaml --at 1530ms --exec 'curl -s {first:{address.http}}/stock'

A history from the simulator is simulated again and must match byte for byte. For a history from a broker, each node gets
its recorded inputs in the recorded order and must produce the recorded outputs. A history of another release is run
again, and only the verdicts are compared.

A command in a history is never run, so name your programs with --node and --client. They run in the recorded scenario
with the recorded seed, and the output says whether the violation is still there. A history from a broker cannot be
repeated exactly, so a violation that does not occur again gives exit code 3 (undecided).
`;

const NOTHING_REPLAYED = 'nothing was replayed; the report below checks the recorded history\n\n';

function isScenario(file: string): boolean {
  return /\.ya?ml$/i.test(fileOfScenarioPath(file));
}

function ensureFlagsApply(file: string, options: ReplayFlags): void {
  if (isScenario(file) && options.system !== undefined)
    throw new UsageError(`--system applies only to a history, but ${file} is a scenario.`);
  if (!isScenario(file) && options.seed !== undefined)
    throw new UsageError(`--seed applies only to a scenario, but ${file} is a history.`);
}

function rerunScenario(file: string, options: ReplayFlags, console: CliConsole): Promise<number> {
  if (options.seed === undefined) throw new UsageError('replaying a scenario requires a seed. Add --seed N.');
  return runScenarioFiles([file], { ...options, ...(options.nats === undefined && { sim: true }) }, console);
}

async function replayHistory(file: string, options: ReplayFlags, console: CliConsole): Promise<number> {
  const request = await parseRunRequest(options);
  const system = resolveSystemFlag(request.system);
  const hasNamedPrograms = options.node !== undefined || options.client !== undefined;
  for (const flag of ['sim', 'nats'] as const) {
    if (options[flag] !== undefined && !hasNamedPrograms && system?.node === undefined)
      throw new UsageError(`--${flag} applies only to a scenario or with --node, but ${file} is a history.`);
  }
  const reports = openReports(options, console);
  const { bytes, history } = openRecordedRun(file, system);
  const selection = { ...runRequirementsOf(request), ...(system && { system }) };
  const checked = buildHistoryReport(history, file, runSelectedChecks(history, selection), selection, console.program);
  const hasUnmetExpectation = checked.unmet.length > 0;
  const recorded: RecordedRun = { file, bytes, history, checks: checked.checks, hasUnmetExpectation, system };
  const hasPrograms = hasNamedPrograms || runsSystemCommand(recorded);
  const { print, layout } = reports;
  const printSentences = (sentences: readonly string[]): void => {
    if (sentences.length > 0) print(`${sentences.flatMap((text) => wrapText('', 0, text, layout)).join('\n')}\n\n`);
  };

  const missing = describeMissingPrograms(recorded, request);
  const comparesEvents = !isFromOtherRelease(history.header);
  // Without the user's programs, only a history from a broker can be replayed, and only in part.
  if (hasPrograms || (missing === undefined ? !comparesEvents : history.header.host === 'sim')) {
    const replay = await replayWithPrograms(recorded, request, contextOf(console));
    if (replay.comparison !== undefined) printReplayResult(replay.comparison, print);
    printSentences(replay.conclusion);
    print(renderTerminalReport(replay.report, replay.history, layout));
    reports.add(replay.report, replay.history, replay.code);
    return reports.finish();
  }
  if (request.pcap !== undefined) throw noSocketsError(history.header.system);
  const result = comparesEvents
    ? withActivity('replaying', file, () => replayRecordedRun(history, bytes, file, system))
    : undefined;
  if (result === undefined) print(NOTHING_REPLAYED);
  else printReplayResult(result, print);
  printSentences(missing === undefined ? [] : [missing]);
  const systemFlags = formatOptions(options, ['system']);
  const report = {
    ...checked,
    again: ['replay', file, ...systemFlags, ...formatOptions(options, VERDICT_OPTIONS)],
    showFlags: systemFlags,
  };
  print(renderTerminalReport(report, history, layout));
  const difference = { where: 'replay', summary: 'the replay differs from the recorded run', events: [] };
  reports.add(
    result?.difference === undefined ? report : { ...report, asExpected: false, unmet: [...report.unmet, difference] },
    history,
  );
  return reports.finish();
}

async function inspectFile(file: string, options: ReplayFlags, console: CliConsole): Promise<number> {
  const request = await parseRunRequest(options);
  const system = resolveSystemFlag(request.system);
  const recorded = isScenario(file) ? undefined : openRecordedRun(file, system);
  const missing = recorded && describeMissingPrograms({ ...recorded, file, system }, request);
  if (missing !== undefined) throw new UsageError(missing);
  const scenario = recorded
    ? openReplayedScenario({ ...recorded, file, system }, request).scenario
    : createScenarioOverride(request)(
        openWithSettings(request.config, (config) => openScenario(file, undefined, config)),
      );
  if (options.inspect !== undefined) return debugRun(scenario, recorded?.history, options, contextOf(console));
  const { stdout, stderr, notes, code } = inspectRun(scenario, recorded, options, contextOf(console));
  // Members are untrusted, and the command repeats what they say.
  const escapeLines = (text: string) => text.replaceAll('\r\n', '\n').replace(/[^\t\n]+/g, escapeTerminal);
  console.out(escapeLines(stdout).replace(/[^\n]$/, '$&\n'));
  console.err(escapeLines([stderr.trimEnd() || [], ...notes, ''].flat().join('\n')));
  return code;
}

function openRecordedRun(file: string, system: System | undefined): Pick<RecordedRun, 'bytes' | 'history'> {
  const { bytes, history } = readHistoryAndBytes(file);
  if (history.header.scenario === null)
    throw new UsageError(`${file} cannot be replayed, because its header contains no scenario.`);
  if (history.header.custom !== undefined && system === undefined)
    throw new UsageError(
      `${file} is a history of the user-defined system ${history.header.system}, and replay never loads a file that a history names. Pass --system with the path of the system's file.`,
    );
  const source = parseRecordedScenario(history, file, system).source as object;
  const [secret] = listPlaceholders(JSON.stringify({ ...source, nodes: undefined }));
  if (secret !== undefined)
    throw new UsageError(
      `the scenario in ${file} needs the secret ${secret}. A history cannot choose among your secrets, so set it and list it under inheritEnv in the system file, or run the scenario file.`,
    );
  return { bytes, history };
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
  else if (compared === 0) print(NOTHING_REPLAYED);
  else print(`${matched}\n\n`);
}

function formatReplayDifference({ row, node, recorded, replayed }: ReplayDifference): string {
  const [before, after] = excerptDifference(recorded, replayed);
  return `  at event ${row}, ${escapeTerminal(node)}\n    recorded: ${before}\n    replayed: ${after}\n`;
}

/** Reads a Touchstone history. Throws UsageError or HistoryError if the file is anything else. */
function readHistoryAndBytes(file: string): Pick<RecordedRun, 'bytes' | 'history'> {
  return withLogBytes(
    file,
    () => Infinity,
    (source) => {
      const format = tryDetectLogFormat(headOfLog(source));
      if (format !== undefined && format !== 'touchstone')
        throw new UsageError(
          `${file} is another tool's log (${format}), which cannot be replayed. Use "touchstone check" to check it.`,
        );
      // The parser applies its limits before the whole file is in memory.
      const history = readHistorySource(source);
      const { bytes, size } = loadLog(source);
      return { history, bytes: bytes.subarray(0, size) };
    },
  );
}
