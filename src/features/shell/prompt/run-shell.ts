import { EXIT } from '../../../app/exit-code.js';
import { parseRunRequest } from '../../../app/options/run-request.js';
import { resolveSystemArgument } from '../../../app/system-argument.js';
import { UsageError } from '../../../app/usage-error.js';
import type { CliConsole } from '../../../cli/console.js';
import { contextOf } from '../../../cli/console.js';
import { openReports } from '../../../cli/output/report-files.js';
import { truncateText } from '../../../support/text/format-text.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { courseOf } from '../../courses/banks/courses.js';
import { readTextArgument } from '../../courses/inputs/read-text.js';
import type { CheckedDeployment } from '../../courses/live/live-deployment.js';
import { loadInputSets } from '../commands/input-sets.js';
import { formatDeploymentHeading } from '../commands/inspection.js';
import { completeShellLine } from './completion.js';
import { type DeploymentPlan, initialSetup, planDeployment, type ShellFlags } from './deployment-plan.js';
import { openLineReader } from './line-reader.js';
import { createOperationPrinter, createOperationPrompt } from './operation-prompt.js';
import { runShellLine } from './run-line.js';
import { createScreen } from './screen.js';
import { openShellSession, type SessionOptions, type ShellSession } from './session.js';

/** Implements `touchstone shell`, and returns the exit code. */
export async function runShell(name: string, flags: ShellFlags, console: CliConsole): Promise<number> {
  const definition = resolveSystemArgument(name);
  const { prompt = createOperationPrompt(definition), createPrinter = createOperationPrinter } =
    courseOf(definition) ?? {};
  const system = { ...definition, prompt, createPrinter, definition };
  const request = await parseRunRequest(flags);
  const reports = openReports(flags, console);
  const plan = planDeployment(system, initialSetup(system, request), request, contextOf(console));
  if (flags.input !== undefined) {
    if (flags.input === '-')
      throw new UsageError('--input needs a file, because the shell reads its commands from standard input.');
    // Reject an invalid input before a deployment starts.
    const { text, file } = readTextArgument('--input', flags.input, 'a file');
    prompt.open(plan.setup).load(text, file);
  }

  const { results, isInterrupted, hasSkippedLine } = await console.interruptible((signal) =>
    runSession(plan, { system, flags, request, console }, signal),
  );
  for (const { report, history } of results) reports.add(report, history);
  const code = reports.finish();
  if (isInterrupted) return EXIT.interrupted;
  return hasSkippedLine ? EXIT.badInput : code;
}

/** Starts the deployment, runs lines until the session ends, and stops the deployment whatever happens. */
async function runSession(
  plan: DeploymentPlan,
  options: SessionOptions,
  interruption: AbortSignal,
): Promise<{ results: CheckedDeployment[]; isInterrupted: boolean; hasSkippedLine: boolean }> {
  const { system, flags, console } = options;
  const abortRun = new AbortController();
  let session: ShellSession | undefined;
  let isAtPrompt = false;
  let isInterrupted = false;
  let failed = 0;

  /** At the prompt, nothing is cut short, so the run can still settle and get a full verdict. */
  function interrupt(): void {
    if (!isAtPrompt) abortRun.abort();
    isInterrupted = true;
    input.close();
  }

  function complete(line: string): [string[], string] {
    const roles = Object.keys(system.spec.roles ?? {});
    return completeShellLine(line, system.prompt.commands, [
      ...(session?.deployment.plan ?? plan).setup.nodes,
      ...roles,
    ]);
  }

  const input = openLineReader(console, { name: system.name, complete, onInterrupt: interrupt });
  const screen = createScreen(console, flags.json === true ? 'err' : 'out', input, flags.verbose);
  interruption.addEventListener('abort', interrupt);

  async function runLines(session: ShellSession): Promise<void> {
    if (input.isInteractive) screen.print(`${formatDeploymentHeading(session)}. Type "help" to list the commands.`);
    if (flags.input !== undefined) loadInputSets(session, flags.input);
    for (let number = 1; !session.isOver; number++) {
      isAtPrompt = true;
      const line = await input.read();
      // A terminal that closes ends the input and also sends SIGHUP, in either order. That must not abort the settling.
      isAtPrompt = line === undefined && input.isInteractive;
      if (line === undefined || isInterrupted) break;
      const error = await screen.withProgress(truncateText(line, 30), () => runShellLine(session, line));
      if (error === undefined || isInterrupted) continue;
      failed++;
      screen.warn(input.isInteractive ? error : `line ${number}: ${error}`);
    }
    if (failed > 0 && !input.isInteractive)
      screen.warn(`${pluralize(failed, 'line')} failed. The verdict covers only what ran.`);
  }

  let results: CheckedDeployment[] = [];
  try {
    const sessionOptions = { ...options, signal: abortRun.signal };
    session = await screen.withProgress(system.name, () => openShellSession(plan, screen, sessionOptions));
    if (session.deployment.run.endReason() === undefined) await runLines(session);
  } finally {
    input.close();
    if (session !== undefined) results = await screen.withProgress('stopping', session.close);
  }
  // At a terminal, the user has seen each error and typed the line again.
  return { results, isInterrupted, hasSkippedLine: failed > 0 && !input.isInteractive };
}
