import { EXIT, worstExitCode } from '../../../app/exit-code.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { formatOptions } from '../../../app/options/run-request.js';
import { planRuns } from '../../../app/run/plan-runs.js';
import { rerunArguments } from '../../../app/run/run-one.js';
import { type CliConsole, contextOf, layoutFor } from '../../../cli/console.js';
import type { CommandReports } from '../../../cli/output/report-files.js';
import { escapeTerminalData } from '../../../report/escape.js';
import { renderTerminalReport } from '../../../report/terminal/terminal-report.js';
import type { System } from '../../../system/system.js';
import { courseOf } from '../banks/courses.js';
import type { AssignmentCommand, AssignmentInput } from '../course/assignment.js';
import { parseInputSettings } from '../inputs/input-settings.js';
import { STANDARD_INPUT } from '../inputs/read-text.js';
import { RunEndedError } from '../live/errors.js';
import { openLiveDeployment } from '../live/live-deployment.js';
import { parseLiveScenario } from '../live/live-scenario.js';
import type { GrowingText } from './growing-text.js';
import { findNewCommands, readPartialInput } from './partial-input.js';

/** Implements `run --input -` for an input that arrives gradually. Each command runs as soon as its meaning is known. */
export async function streamAssignmentInput(
  system: System,
  input: GrowingText,
  request: RunRequest,
  reports: CommandReports,
  console: CliConsole,
): Promise<number> {
  return console.interruptible(async (signal) => {
    const stream: InputStream = { system, input, request, reports, console, signal };
    try {
      for (let index = 0; await runPart(stream, index); index++);
    } finally {
      if (reports.reports.length > 0) reports.write();
    }
    return signal.aborted ? EXIT.interrupted : worstExitCode(reports.codes);
  });
}

interface InputStream {
  system: System;
  input: GrowingText;
  request: RunRequest;
  reports: CommandReports;
  console: CliConsole;
  signal: AbortSignal;
}

/** Runs one part of the input, from the initial state. Returns whether another part follows. */
async function runPart(stream: InputStream, index: number): Promise<boolean> {
  const { system, input, console, signal } = stream;
  const settings = parseInputSettings(system, stream.request);
  let deployment: PartDeployment | undefined;
  let executed: AssignmentInput | undefined;
  /** The number of output lines so far. A new deployment does not repeat them. */
  let printed = 0;
  try {
    while (!signal.aborted) {
      const { text, isComplete: hasEnded } = input.read();
      const { parts, isComplete } = readPartialInput(system, text, hasEnded, settings);
      const part = parts[index];
      if (part !== undefined && part.commands.length > 0) {
        let commands = executed && findNewCommands(executed, part);
        if (commands === undefined) {
          if (deployment !== undefined) console.err(RESTART_NOTICE);
          await deployment?.close();
          let lineCount = 0;
          deployment = await openPartDeployment(stream, part, index, (line) => {
            if (++lineCount > printed) console.out(`${escapeTerminalData(line)}\n`);
            printed = Math.max(printed, lineCount);
          });
          commands = part.commands;
        }
        for (const command of commands) await deployment!.execute(command);
        executed = part;
      }
      if (isComplete || parts.length > index + 1) return parts.length > index + 1;
      await input.waitForMore(deployment?.endSignal ?? signal);
      if (deployment?.endSignal.aborted) break;
    }
  } catch (error) {
    // The report says why.
    if (!(error instanceof RunEndedError)) throw error;
  } finally {
    await deployment?.close();
    if (executed?.warning !== undefined) console.err(`Note: ${executed.warning}.\n`);
  }
  return false;
}

const RESTART_NOTICE =
  'The latest input changes the cluster, so the commands so far are run again on a new one. The report of the old one follows.\n';

interface PartDeployment {
  /** Runs a command and prints its output. Throws RunEndedError. */
  execute(command: AssignmentCommand): Promise<void>;
  /** Aborted when the run has ended or been interrupted. */
  endSignal: AbortSignal;
  /** Ends the run and prints its report. Later calls do nothing. */
  close(): Promise<void>;
}

async function openPartDeployment(
  { system, request, reports, console, signal }: InputStream,
  { nodes, config }: AssignmentInput,
  index: number,
  print: (line: string) => void,
): Promise<PartDeployment> {
  const title = `${system.name} from ${STANDARD_INPUT}${index === 0 ? '' : `, part ${index + 1}`}`;
  const document = { scenario: title, system: system.name, nodes: { count: nodes.length }, config };
  const [planned] = planRuns([parseLiveScenario(document, STANDARD_INPUT)], request, contextOf(console));
  const deployment = await openLiveDeployment(planned, request, contextOf(console), {
    createPrinter: courseOf(system)!.createPrinter,
    nodes,
    signal,
  });
  const { run } = deployment;
  for (const line of deployment.greeting) print(line);
  const ending = new AbortController();
  void run.ended.then(() => ending.abort());
  let isClosed = false;
  return {
    async execute(command) {
      if (ending.signal.aborted) throw new RunEndedError(run.endReason());
      for (const line of await deployment.runCommand(command)) print(line);
    },
    endSignal: ending.signal,
    async close() {
      if (isClosed) return;
      isClosed = true;
      const source = ['--system', system.name, '--input', '-', ...formatOptions(request.flags, ['config'])];
      const { report, history } = await deployment.close(() => rerunArguments(planned, request, source));
      console.err(renderTerminalReport(report, history, layoutFor(console, 'err', reports.layout.isVerbose)));
      reports.add(report, history);
    },
  };
}
