import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createCommandOutput } from '../../app/live/command-output.js';
import { assignmentStep } from '../../app/live/input-scenario.js';
import { writeOutputFile } from '../../app/reports/output-paths.js';
import { describeHostChoice } from '../../app/run/host-choice.js';
import { reportRun, rerunArguments } from '../../app/run/run-one.js';
import { buildRunReport } from '../../app/run/run-report.js';
import type { EventLine } from '../../history/event.js';
import { rolesOf } from '../../history/groups.js';
import type { Group } from '../../history/header.js';
import type { History } from '../../history/history.js';
import type { Report } from '../../report/report.js';
import { type LiveRun, openLiveRun } from '../../run/live/live-run.js';
import type { StepDocument } from '../../run/live/live-scenario.js';
import { systemReference } from '../../run/open-system.js';
import type { ScenarioRunOptions } from '../../run/run.js';
import type { AssignmentCommand } from '../../system-api/assignment.js';
import type { CliConsole } from '../console.js';
import type { ClusterPlan, ShellFlags, SystemWithPrompt } from './cluster-plan.js';
import { type ClusterState, createClusterState } from './cluster-state.js';
import { formatSavedScenario, type ObservedStep } from './saved-scenario.js';

export interface CheckedCluster {
  report: Report;
  history: History | undefined;
}

/** A fault that a step has started. */
export interface StartedFault {
  name: string;
  /** In scenario syntax, such as `{crash: 'n1'}`. */
  fault: Record<string, unknown>;
}

/** One running cluster of a session, with its own history. */
export interface ShellCluster {
  plan: ClusterPlan;
  run: Pick<LiveRun, 'path' | 'progress' | 'ended' | 'endReason'>;
  state: ClusterState;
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
  /** Checks the history so far. The cluster keeps running. */
  check(): Promise<CheckedCluster>;
  /** Stops the cluster, seals its history and checks it. */
  close(): Promise<CheckedCluster>;
  /** Removes the directory of a closed cluster. */
  discard(): void;
}

export interface ClusterOptions
  extends Pick<ScenarioRunOptions, 'checkOverrides' | 'onProgress' | 'onJoin' | 'signal'> {
  system: SystemWithPrompt;
  flags: ShellFlags;
  console: CliConsole;
  onEvent(event: EventLine, time: number): void;
}

/** The steps of `waitWhile`. An `until` step would hold up the prompt for `limits.settle` if a cluster has no quorum. */
const WAITS_MS = [20, 230, 750, 2000];

/** Starts a cluster and waits until its nodes are ready. If they cannot start, `run.endReason()` says why. */
export async function openShellCluster(plan: ClusterPlan, options: ClusterOptions): Promise<ShellCluster> {
  const { system, flags, console, onEvent, ...runOptions } = options;
  const { scenario, hostChoice, setup } = plan;
  const groups = system.groups?.(scenario.config, setup.nodes);
  const state = createClusterState(rolesOf({ spec: system.spec, ...(groups && { groups }) }));
  const printer = system.createPrinter!(scenario.config, setup.nodes, hostChoice.kind);
  const output = createCommandOutput(setup.nodes, printer);
  const observed: ObservedStep[] = [];
  const faults = new Map<string, StartedFault['fault']>();
  const startedAt = performance.now();
  const run = await openLiveRun(scenario, {
    ...runOptions,
    host: hostChoice,
    out: flags.out,
    onEvent(event, time) {
      state.onEvent(event);
      output.onEvent(event, time);
      onEvent(event, time);
    },
  });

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
    return rerunArguments(scenario, hostChoice, [file], flags);
  }

  /** A report ends with the command that repeats the run, so the steps are saved beside the history. */
  function saveForReport(): string[] {
    if (run.path !== undefined) return save(join(dirname(run.path), 'scenario.yaml'));
    const [, ...sameFlags] = rerunArguments(scenario, hostChoice, [systemReference(system)], flags);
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
    async runCommand(command) {
      const step = assignmentStep(setup.nodes, command);
      if (step !== undefined) await execute(step);
      const history = 'needsHistory' in command ? await run.history() : undefined;
      return output.linesAfter(command, history && { history, length: history.length });
    },
    activeFaults: () => run.activeFaults().map((name) => ({ name, fault: faults.get(name) ?? {} })),
    waitWhile,
    awaitLeaders: () => waitWhile(() => state.roles.some((role) => role.startsWith('leader') && !state.holderOf(role))),
    save,
    async check() {
      const result = await run.check();
      const report = buildRunReport(
        result,
        describeHostChoice(hostChoice, result.scenario),
        saveForReport(),
        console.program,
      );
      return { report, history: result.log };
    },
    discard() {
      if (run.path !== undefined) rmSync(dirname(run.path), { recursive: true, force: true });
    },
    async close() {
      const result = await run.close();
      const seconds = (performance.now() - startedAt) / 1000;
      const report = reportRun(result, { hostChoice, again: saveForReport(), seconds }, flags, console);
      return { report, history: result.log };
    },
  };
}
