import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { CheckedCluster } from '../../app/live/live-cluster.js';
import { formatBriefResult, renderTerminalReport } from '../../report/terminal/terminal-report.js';
import type { ClusterSetup } from '../../systems/api/assignment.js';
import type { InputSet, PromptAction, PromptReader } from '../../systems/api/prompt.js';
import { type CliConsole, contextOf } from '../console.js';
import { type ClusterOptions, openShellCluster, type ShellCluster } from './cluster.js';
import { type ClusterPlan, planCluster, type ShellFlags, type SystemWithPrompt } from './cluster-plan.js';
import type { Screen } from './screen.js';
import { createTraceFormatter, type TraceLevel } from './trace.js';

/** The state that commands work on. A session has one cluster at a time. */
export interface ShellSession {
  readonly system: SystemWithPrompt;
  readonly screen: Screen;
  readonly reader: PromptReader;
  /** The command that starts Touchstone. */
  readonly program: readonly string[];
  cluster: ShellCluster;
  trace: TraceLevel;
  /** The input file that `load` has read. `next` and `last` are indexes of its sets. */
  loaded?: { file: string; sets: InputSet[]; next: number; last?: number };
  /** The number of faults that commands have started, which makes their names unique. */
  faultCount: number;
  /** Whether a command has ended the session. */
  isOver: boolean;
  /** Executes the action that the reader returned. */
  perform(action: PromptAction): Promise<void>;
  /** Stops the cluster and prints its verdict. Returns the results of all clusters. */
  close(): Promise<CheckedCluster[]>;
}

export interface SessionOptions extends Pick<ClusterOptions, 'system' | 'request' | 'signal'> {
  flags: ShellFlags;
  console: CliConsole;
}

export async function openShellSession(
  firstPlan: ClusterPlan,
  screen: Screen,
  options: SessionOptions,
): Promise<ShellSession> {
  const { flags, console, ...clusterOptions } = options;
  const { system, request, signal } = options;
  const results: CheckedCluster[] = [];
  const reader = system.prompt.open(firstPlan.setup);
  /** The cluster that takes commands. Undefined while one starts or stops. */
  let running: ShellCluster | undefined;

  async function startCluster(plan: ClusterPlan): Promise<ShellCluster> {
    const formatTrace = createTraceFormatter(system.spec.background);
    const cluster = await openShellCluster(plan, {
      ...clusterOptions,
      onProgress: screen.showProgress,
      context: contextOf({ ...console, err: screen.writeError }),
      onEvent(event, time) {
        const line = formatTrace(event, time, running === undefined ? 'off' : session.trace);
        if (line !== undefined) screen.write(`${line}\n`);
        if (running !== undefined && event.v === 'run' && event.k === 'exit')
          screen.warn(`${event.node} exited unexpectedly: ${event.why}`);
      },
    });
    running = cluster;
    // If the first cluster does not start, there is no prompt, and the report gives the reason.
    if (plan === firstPlan && cluster.run.endReason() !== undefined) return cluster;
    void cluster.run.ended.then((reason) => {
      if (running !== cluster || reason === undefined || signal?.aborted) return;
      screen.warn(`The run has ended: ${reason}\nUse "flush" for a new cluster, or "quit" for the verdict.`);
    });
    return cluster;
  }

  async function stopCluster(isLast: boolean): Promise<void> {
    if (running === undefined) return;
    const cluster = running;
    running = undefined;
    const { report, history } = await cluster.close();
    // A cluster that ran no operation or fault is undecided, which must not outweigh the verdicts of those that did.
    const isIdle = !cluster.isExercised() && report.verdict !== 'fail' && report.broken === undefined;
    if (isIdle && !(isLast && results.length === 0)) return cluster.discard();
    // Only the HTML report needs the history later.
    results.push({ report, history: flags.html === undefined ? undefined : history });
    if (isLast || !report.asExpected) screen.write(`\n${renderTerminalReport(report, history, screen.layout())}`);
    else
      screen.write(formatBriefResult({ ...report, scenario: `previous cluster: ${report.history}` }, screen.layout()));
  }

  async function replaceCluster(setup: ClusterSetup): Promise<void> {
    const plan = planCluster(system, setup, request, contextOf(console));
    const isFresh = running !== undefined && !running.isUsed() && running.run.endReason() === undefined;
    if (isFresh && isDeepStrictEqual(plan.scenario.source, running!.plan.scenario.source)) return;
    await stopCluster(false);
    if (!signal?.aborted) session.cluster = await startCluster(plan);
  }

  const session: ShellSession = {
    system,
    screen,
    reader,
    program: console.program,
    cluster: await startCluster(firstPlan),
    trace: 'off',
    faultCount: 0,
    isOver: false,
    async perform({ restart, commands, isEnd }) {
      if (restart !== undefined) await replaceCluster(restart);
      for (const command of commands) {
        for (const line of await session.cluster.runCommand(command)) screen.print(line);
        // A simulation never waits, and would otherwise keep Ctrl-C from being handled.
        await setImmediate();
      }
      session.isOver ||= isEnd === true;
    },
    async close() {
      await stopCluster(true);
      return results;
    },
  };
  return session;
}
