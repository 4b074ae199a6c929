import { EXIT, exitCodeOf, worstExitCode } from '../../app/exit-code.js';
import { createCommandOutput } from '../../app/live/command-output.js';
import { assignmentStep } from '../../app/live/input-scenario.js';
import { createHtmlWriter } from '../../app/reports/html-file.js';
import { createOutputDirectory } from '../../app/reports/output-paths.js';
import { chooseHost, externalNodesOf } from '../../app/run/host-choice.js';
import { ensureProgramsRunnable } from '../../app/run/node-programs.js';
import { parseOverrideFlags, type RunFlags, reportRun, rerunArguments } from '../../app/run/run-one.js';
import type { History } from '../../history/history.js';
import { escapeTerminal } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import { renderTerminalReport } from '../../report/terminal/terminal-report.js';
import { RunEndedError } from '../../run/live/errors.js';
import { openLiveRun } from '../../run/live/live-run.js';
import { parseLiveScenario } from '../../run/live/live-scenario.js';
import type { AssignmentCommand, AssignmentInput } from '../../system-api/assignment.js';
import type { System } from '../../system-api/system.js';
import { type CliConsole, layoutFor } from '../console.js';
import { parseRequirementFlags } from '../flags/requirement-flags.js';
import { createJoinPrinter } from '../output/join-printer.js';
import { ensureReportFilesWritable, writeReports } from '../output/report-files.js';
import type { GrowingText } from './growing-text.js';
import { formatConfigFlags, parseInputSettings } from './input-settings.js';
import { findNewCommands, readPartialInput } from './partial-input.js';
import { STANDARD_INPUT } from './read-text.js';

/** Implements `run --input -` for an input that arrives gradually. Each command runs as soon as its meaning is known. */
export async function streamAssignmentInput(
  system: System,
  input: GrowingText,
  options: RunFlags,
  console: CliConsole,
): Promise<number> {
  ensureReportFilesWritable(options);
  const results = createResults(options, console);
  return console.interruptible(async (signal) => {
    const stream: InputStream = { system, input, options, console, signal, onReport: results.add };
    try {
      for (let index = 0; await runPart(stream, index); index++);
    } finally {
      results.write();
    }
    return signal.aborted ? EXIT.interrupted : results.exitCode();
  });
}

interface InputStream {
  system: System;
  input: GrowingText;
  options: RunFlags;
  console: CliConsole;
  signal: AbortSignal;
  onReport(report: Report, history: History | undefined, renameAccounts?: (message: string) => string): void;
}

/** Runs one part of the input, from the initial state. Returns whether another part follows. */
async function runPart(stream: InputStream, index: number): Promise<boolean> {
  const { system, input, console, signal } = stream;
  const settings = parseInputSettings(system, stream.options);
  let cluster: PartCluster | undefined;
  let executed: AssignmentInput | undefined;
  /** The number of output lines so far. A new cluster does not repeat them. */
  let printed = 0;
  try {
    while (!signal.aborted) {
      const { text, isComplete: hasEnded } = input.read();
      const { parts, isComplete } = readPartialInput(system, text, hasEnded, settings);
      const part = parts[index];
      if (part !== undefined && part.commands.length > 0) {
        let commands = executed && findNewCommands(executed, part);
        if (commands === undefined) {
          if (cluster !== undefined) console.err(RESTART_NOTICE);
          await cluster?.close();
          let lineCount = 0;
          cluster = await openPartCluster(stream, part, index, (line) => {
            if (++lineCount > printed) console.out(`${escapeTerminal(line)}\n`);
            printed = Math.max(printed, lineCount);
          });
          commands = part.commands;
        }
        for (const command of commands) await cluster!.execute(command);
        executed = part;
      }
      if (isComplete || parts.length > index + 1) return parts.length > index + 1;
      await input.waitForMore(cluster?.endSignal ?? signal);
      if (cluster?.endSignal.aborted) break;
    }
  } catch (error) {
    // The report says why.
    if (!(error instanceof RunEndedError)) throw error;
  } finally {
    await cluster?.close();
  }
  return false;
}

const RESTART_NOTICE =
  'The latest input changes the cluster, so the commands so far are run again on a new one. The report of the old one follows.\n';

interface PartCluster {
  /** Runs a command and prints its output. Throws RunEndedError. */
  execute(command: AssignmentCommand): Promise<void>;
  /** Aborted when the run has ended or been interrupted. */
  endSignal: AbortSignal;
  /** Ends the run and prints its report. Later calls do nothing. */
  close(): Promise<void>;
}

async function openPartCluster(
  { system, options, console, signal, onReport }: InputStream,
  { nodes, config, renameAccounts }: AssignmentInput,
  index: number,
  print: (line: string) => void,
): Promise<PartCluster> {
  const title = `${system.name} from ${STANDARD_INPUT}${index === 0 ? '' : `, part ${index + 1}`}`;
  const document = { scenario: title, system: system.name, nodes: { count: nodes.length }, config };
  const scenario = parseOverrideFlags(options)(parseLiveScenario(document, STANDARD_INPUT));
  const hostChoice = chooseHost(scenario, options, console.env);
  ensureProgramsRunnable([scenario], externalNodesOf(hostChoice));
  const checkOverrides = await parseRequirementFlags(options);
  createOutputDirectory(options.out);
  const printer = system.createPrinter!(scenario.config, nodes, hostChoice.kind);
  const output = createCommandOutput(nodes, printer);
  const startedAt = performance.now();
  const greeting = printer.onStart();
  const run = await openLiveRun(scenario, {
    host: hostChoice,
    out: options.out,
    checkOverrides,
    signal,
    onEvent: output.onEvent,
    onJoin: createJoinPrinter(console),
  });
  for (const line of greeting) print(line);
  const ending = new AbortController();
  void run.ended.then(() => ending.abort());
  let isClosed = false;
  return {
    async execute(command) {
      if (ending.signal.aborted) throw new RunEndedError(run.endReason());
      const step = assignmentStep(nodes, command);
      if (step !== undefined) await run.execute(step);
      const history = 'needsHistory' in command ? await run.history() : undefined;
      for (const line of output.linesAfter(command, history && { history, length: history.length })) print(line);
    },
    endSignal: ending.signal,
    async close() {
      if (isClosed) return;
      isClosed = true;
      const result = await run.close();
      const again = rerunArguments(
        scenario,
        hostChoice,
        ['--system', system.name, '--input', '-', ...formatConfigFlags(options)],
        options,
      );
      const seconds = (performance.now() - startedAt) / 1000;
      onReport(reportRun(result, { hostChoice, again, seconds }, options, console), result.log, renameAccounts);
    },
  };
}

/** Prints each report, and collects them for the report files and the exit code. */
function createResults(options: RunFlags, console: CliConsole) {
  const reports: Report[] = [];
  const htmlWriter = createHtmlWriter(options, 'unknown');
  return {
    add(report: Report, history: History | undefined, renameAccounts = (message: string) => message): void {
      console.err(renameAccounts(renderTerminalReport(report, history, layoutFor(console, 'err'))));
      reports.push(report);
      htmlWriter.add(report, history);
    },
    write(): void {
      if (reports.length === 0) return;
      writeReports(reports, options, console);
      htmlWriter.write();
    },
    exitCode: () => worstExitCode(reports.map((report) => exitCodeOf(report))),
  };
}
