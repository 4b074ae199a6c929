import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AppContext } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { writeOutputFile } from '../../../app/reports/output-paths.js';
import { rerunArguments } from '../../../app/run/run-one.js';
import type { EventLine } from '../../../history/event.js';
import { rolesOf } from '../../../history/groups.js';
import type { Group } from '../../../history/header.js';
import { systemReference } from '../../../run/open-system.js';
import type { ScenarioRunOptions } from '../../../run/run-options.js';
import type { AssignmentCommand } from '../../courses/course/assignment.js';
import { type CheckedDeployment, openLiveDeployment } from '../../courses/live/live-deployment.js';
import type { LiveRun } from '../../courses/live/live-run.js';
import type { StepDocument } from '../../courses/live/live-scenario.js';
import type { DeploymentPlan, SystemWithPrompt } from './deployment-plan.js';
import { createDeploymentState, type DeploymentState } from './deployment-state.js';
import { formatSavedScenario, type ObservedStep } from './saved-scenario.js';

/** A fault that a step has started. */
export interface StartedFault {
  name: string;
  /** In scenario syntax, such as `{crash: 'n1'}`. */
  fault: Record<string, unknown>;
}

/** One running deployment of a session, with its own history. */
export interface ShellDeployment {
  plan: DeploymentPlan;
  run: Pick<LiveRun, 'path' | 'progress' | 'ended' | 'endReason'>;
  state: DeploymentState;
  groups: Readonly<Record<string, Group>> | undefined;
  /** Whether any step has run. */
  isUsed(): boolean;
  /** Whether any step has done more than let time pass. */
  isExercised(): boolean;
  /** Runs a step in scenario syntax. Returns whether it ended without a timeout. */
  execute(step: StepDocument): Promise<boolean>;
  /** Runs a command of the assignment, and returns its output unescaped. */
  runCommand(command: AssignmentCommand): Promise<string[]>;
  activeFaults(): StartedFault[];
  /** Lets time pass while `condition` holds, for about three seconds at most. */
  waitWhile(condition: () => boolean): Promise<void>;
  /** Waits in the same way until every cluster has a leader. */
  awaitLeaders(): Promise<void>;
  /** Writes the steps so far as a scenario, and returns the arguments of the command that runs it. */
  save(file: string): string[];
  /** Checks the history so far. The deployment keeps running. */
  check(): Promise<CheckedDeployment>;
  /** Stops the deployment, seals its history and checks it. */
  close(): Promise<CheckedDeployment>;
  /** Removes the directory of a closed deployment. */
  discard(): void;
}

export interface DeploymentOptions extends Pick<ScenarioRunOptions, 'onProgress' | 'signal'> {
  system: SystemWithPrompt;
  request: RunRequest;
  context: AppContext;
  onEvent(event: EventLine, time: number): void;
}

/** The steps of `waitWhile`. An `until` step would hold up the prompt for `limits.settle` if a cluster has no quorum. */
const WAITS_MS = [20, 230, 750, 2000];

/** Starts a deployment and waits until its nodes are ready. If they cannot start, `run.endReason()` says why. */
export async function openShellDeployment(plan: DeploymentPlan, options: DeploymentOptions): Promise<ShellDeployment> {
  const { system, request, context, onEvent, ...runOptions } = options;
  const { scenario, setup } = plan;
  const groups = system.groups?.(scenario.config, setup.nodes);
  const state = createDeploymentState(rolesOf({ spec: system.spec, ...(groups && { groups }) }));
  const observed: ObservedStep[] = [];
  const faults = new Map<string, StartedFault['fault']>();
  const deployment = await openLiveDeployment(plan, request, context, {
    ...runOptions,
    createPrinter: system.createPrinter,
    nodes: setup.nodes,
    onEvent(event, time) {
      state.onEvent(event);
      onEvent(event, time);
    },
  });
  const { run } = deployment;

  async function execute(step: StepDocument): Promise<boolean> {
    const outcome = await run.execute(step);
    observed.push(outcome);
    if ('fault' in step) faults.set(step.as as string, step.fault as StartedFault['fault']);
    return outcome.timedOut === undefined;
  }

  async function waitWhile(condition: () => boolean): Promise<void> {
    for (const ms of WAITS_MS) if (condition()) await execute({ wait: `${ms}ms` });
  }

  function save(file: string): string[] {
    const document = { ...(scenario.source as object), system: systemReference(system, dirname(file)) };
    writeOutputFile('save', file, formatSavedScenario(document, run.steps(), observed));
    return rerunArguments(plan, request, [file]);
  }

  /** A report ends with the command that repeats the run, so the steps are saved beside the history. */
  function saveForReport(): string[] {
    if (run.path !== undefined) return save(join(dirname(run.path), 'scenario.yaml'));
    const [, ...sameFlags] = rerunArguments(plan, request, [systemReference(system)]);
    return ['shell', ...sameFlags];
  }

  return {
    plan,
    run,
    state,
    groups,
    isUsed: () => run.steps().length > 0,
    isExercised: () => run.steps().some((step) => !('wait' in step || 'until' in step)),
    execute,
    runCommand: (command) => deployment.runCommand(command, execute),
    activeFaults: () => run.activeFaults().map((name) => ({ name, fault: faults.get(name) ?? {} })),
    waitWhile,
    awaitLeaders: () => waitWhile(() => state.roles.some((role) => role.startsWith('leader') && !state.holderOf(role))),
    save,
    check: () => deployment.check(saveForReport),
    discard() {
      if (run.path !== undefined) rmSync(dirname(run.path), { recursive: true, force: true });
    },
    close: () => deployment.close(saveForReport),
  };
}
