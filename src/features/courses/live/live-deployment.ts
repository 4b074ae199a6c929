import type { AppContext } from '../../../app/context.js';
import { checkOverridesOf, type RunRequest } from '../../../app/options/run-request.js';
import { describeHostChoice } from '../../../app/run/host-choice.js';
import type { PlannedRun } from '../../../app/run/plan-runs.js';
import { reportRun } from '../../../app/run/run-one.js';
import { buildRunReport } from '../../../app/run/run-report.js';
import type { EventLine } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import type { Report } from '../../../report/report.js';
import type { ScenarioRunOptions } from '../../../run/run-options.js';
import type { AssignmentCommand, DeploymentSetup } from '../course/assignment.js';
import type { Course } from '../course/course.js';
import { createCommandOutput } from '../inputs/command-output.js';
import { assignmentStep } from '../inputs/input-scenario.js';
import { type LiveRun, openLiveRun } from './live-run.js';
import type { StepDocument } from './live-scenario.js';

/** A running deployment that takes the commands of an assignment one at a time. */
export interface LiveDeployment {
  run: LiveRun;
  /** The lines that the assignment's program prints before the first command. */
  greeting: readonly string[];
  /** Runs a command, and returns its output unescaped. `execute` replaces the function that runs its step. */
  runCommand(command: AssignmentCommand, execute?: (step: StepDocument) => Promise<unknown>): Promise<string[]>;
  /** Checks the history so far. The deployment keeps running. `again` returns the arguments that repeat the run. */
  check(again: () => readonly string[]): Promise<CheckedDeployment>;
  /** Stops the deployment, seals its history, checks it and writes verdict.json. */
  close(again: () => readonly string[]): Promise<CheckedDeployment>;
}

export interface CheckedDeployment {
  report: Report;
  history: History | undefined;
}

export interface LiveDeploymentOptions extends Pick<ScenarioRunOptions, 'onProgress' | 'signal'> {
  createPrinter: Course['createPrinter'];
  /** The IDs of the nodes, in the order in which commands number them. */
  nodes: DeploymentSetup['nodes'];
  onEvent?(event: EventLine, time: number): void;
}

/** Starts a deployment and waits until its nodes are ready. If they cannot start, `run.endReason()` says why. */
export async function openLiveDeployment(
  { scenario, hostChoice }: PlannedRun,
  request: RunRequest,
  context: AppContext,
  { createPrinter, nodes, onEvent, ...runOptions }: LiveDeploymentOptions,
): Promise<LiveDeployment> {
  const printer = createPrinter(scenario.config, nodes, hostChoice.kind);
  const output = createCommandOutput(nodes, printer);
  const startedAt = performance.now();
  const greeting = printer.onStart();
  const run = await openLiveRun(scenario, {
    ...runOptions,
    host: hostChoice,
    out: request.out,
    checkOverrides: checkOverridesOf(request),
    onJoin: context.onJoin,
    onEvent(event, time) {
      output.onEvent(event, time);
      onEvent?.(event, time);
    },
  });
  return {
    run,
    greeting,
    async runCommand(command, execute = (step) => run.execute(step)) {
      const step = assignmentStep(nodes, command);
      if (step !== undefined) await execute(step);
      const history = 'needsHistory' in command ? await run.history() : undefined;
      return output.linesAfter(command, history && { history, length: history.length });
    },
    async check(again) {
      const result = await run.check();
      const where = describeHostChoice(hostChoice, result.scenario);
      return { report: buildRunReport(result, where, again(), context.program), history: result.log };
    },
    async close(again) {
      const result = await run.close();
      const seconds = (performance.now() - startedAt) / 1000;
      return {
        report: reportRun(result, { hostChoice, again: again(), seconds }, request, context),
        history: result.log,
      };
    },
  };
}
