import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type CliConsole, contextOf } from '../../../cli/console.js';
import { formatBriefResult, renderTerminalReport } from '../../../report/terminal/terminal-report.js';
import type { DeploymentSetup } from '../../courses/course/assignment.js';
import type { InputSet, PromptAction, PromptReader } from '../../courses/course/prompt.js';
import type { CheckedDeployment } from '../../courses/live/live-deployment.js';
import { type DeploymentOptions, openShellDeployment, type ShellDeployment } from './deployment.js';
import { type DeploymentPlan, planDeployment, type ShellFlags, type SystemWithPrompt } from './deployment-plan.js';
import type { Screen } from './screen.js';
import { createTraceFormatter, type TraceLevel } from './trace.js';

/** The state that commands work on. A session has one deployment at a time. */
export interface ShellSession {
  readonly system: SystemWithPrompt;
  readonly screen: Screen;
  readonly reader: PromptReader;
  /** The command that starts Touchstone. */
  readonly program: readonly string[];
  deployment: ShellDeployment;
  trace: TraceLevel;
  /** The input file that `load` has read. `next` and `last` are indexes of its sets. */
  loaded?: { file: string; sets: InputSet[]; next: number; last?: number };
  /** The number of faults that commands have started, which makes their names unique. */
  faultCount: number;
  /** Whether a command has ended the session. */
  isOver: boolean;
  /** Executes the action that the reader returned. */
  perform(action: PromptAction): Promise<void>;
  /** Stops the deployment and prints its verdict. Returns the results of all deployments. */
  close(): Promise<CheckedDeployment[]>;
}

export interface SessionOptions extends Pick<DeploymentOptions, 'system' | 'request' | 'signal'> {
  flags: ShellFlags;
  console: CliConsole;
}

export async function openShellSession(
  firstPlan: DeploymentPlan,
  screen: Screen,
  options: SessionOptions,
): Promise<ShellSession> {
  const { flags, console, ...deploymentOptions } = options;
  const { system, request, signal } = options;
  const results: CheckedDeployment[] = [];
  const reader = system.prompt.open(firstPlan.setup);
  /** The deployment that takes commands. Undefined while one starts or stops. */
  let running: ShellDeployment | undefined;

  async function startDeployment(plan: DeploymentPlan): Promise<ShellDeployment> {
    const formatTrace = createTraceFormatter(system.spec.background);
    const deployment = await openShellDeployment(plan, {
      ...deploymentOptions,
      onProgress: screen.showProgress,
      context: contextOf({ ...console, err: screen.writeError }),
      onEvent(event, time) {
        const line = formatTrace(event, time, running === undefined ? 'off' : session.trace);
        if (line !== undefined) screen.write(`${line}\n`);
        if (running !== undefined && event.v === 'run' && event.k === 'exit')
          screen.warn(`${event.node} exited unexpectedly: ${event.why}`);
      },
    });
    running = deployment;
    // If the first deployment does not start, there is no prompt, and the report gives the reason.
    if (plan === firstPlan && deployment.run.endReason() !== undefined) return deployment;
    void deployment.run.ended.then((reason) => {
      if (running !== deployment || reason === undefined || signal?.aborted) return;
      screen.warn(`The run has ended: ${reason}\nUse "flush" for a new cluster, or "quit" for the verdict.`);
    });
    return deployment;
  }

  async function stopDeployment(isLast: boolean): Promise<void> {
    if (running === undefined) return;
    const deployment = running;
    running = undefined;
    const { report, history } = await deployment.close();
    // A deployment that ran no operation or fault is undecided, which must not outweigh the verdicts of those that did.
    const isIdle = !deployment.isExercised() && report.verdict !== 'fail' && report.broken === undefined;
    if (isIdle && !(isLast && results.length === 0)) return deployment.discard();
    // Only the HTML report needs the history later.
    results.push({ report, history: flags.html === undefined ? undefined : history });
    if (isLast || !report.asExpected) screen.write(`\n${renderTerminalReport(report, history, screen.layout())}`);
    else
      screen.write(formatBriefResult({ ...report, scenario: `previous cluster: ${report.history}` }, screen.layout()));
  }

  async function replaceDeployment(setup: DeploymentSetup): Promise<void> {
    const plan = planDeployment(system, setup, request, contextOf(console));
    const isFresh = running !== undefined && !running.isUsed() && running.run.endReason() === undefined;
    if (isFresh && isDeepStrictEqual(plan.scenario.source, running!.plan.scenario.source)) return;
    await stopDeployment(false);
    if (!signal?.aborted) session.deployment = await startDeployment(plan);
  }

  const session: ShellSession = {
    system,
    screen,
    reader,
    program: console.program,
    deployment: await startDeployment(firstPlan),
    trace: 'off',
    faultCount: 0,
    isOver: false,
    async perform({ restart, commands, isEnd }) {
      if (restart !== undefined) await replaceDeployment(restart);
      for (const command of commands) {
        for (const line of await session.deployment.runCommand(command)) screen.print(line);
        // A simulation never waits, and would otherwise keep Ctrl-C from being handled.
        await setImmediate();
      }
      session.isOver ||= isEnd === true;
    },
    async close() {
      await stopDeployment(true);
      return results;
    },
  };
  return session;
}
