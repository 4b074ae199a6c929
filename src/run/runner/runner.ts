import { holdersOf } from '../../history/groups.js';
import type { Header } from '../../history/header.js';
import type { Recorder } from '../../history/recorder.js';
import type { Host, HostListener } from '../../hosts/host.js';
import type { Scenario } from '../../scenario/scenario.js';
import { createRunPlacement } from '../../system/clients/placement.js';
import type { System } from '../../system/system.js';
import type { ClientDriver } from '../drivers/driver.js';
import { sectionDriverOf } from '../drivers/section-driver.js';
import { createTimeoutScheduler } from '../timeouts.js';
import { explainWithheldVariables } from '../withheld-variables.js';
import type { ActiveRun } from './active-run.js';
import { createRunComponents } from './components.js';
import { createHostListener } from './dispatch.js';
import { createInvariantWatch } from './invariant-watch.js';
import { createMemberWatch } from './member-watch.js';
import type { Supervise } from './participants.js';
import { isPhaseBefore, type RunPhase } from './phase.js';
import { PHASE_HANDLERS } from './phase-handlers.js';
import type { RunProgress } from './progress.js';
import type { RunContext } from './run-context.js';

/**
 * Executes one run on any host, with any client driver:
 *
 *     starting -> working -> settling -> final reads -> stopping -> finished
 *
 * phase-handlers.ts defines what each phase does. To use a runner, create the host with its `listener`, then call `start`.
 */
export interface Runner {
  listener: HostListener;
  start(host: Host, supervise: Supervise): void;
  /** Stops the run and records it as unsettled. If called before `start`, it takes effect then. */
  abort(problem: string): void;
  phase(): RunPhase;
  /** See Participants.describePreparation. */
  isPreparing(): boolean;
  /** Returns whether the history has been sealed. */
  finished(): boolean;
  /** Returns how far the run is and what it is waiting for. */
  progress(): RunProgress;
  /** Writes the buffered events to the sink, so that they survive if this process is killed. */
  flush(): void;
  /** Returns why the run was aborted: the harness or broker failed, or a node did not start. */
  broken(): string | undefined;
  /** Returns the error that prevented the history from being written. Such an error aborts the run. */
  writeError(): Error | undefined;
  /** Describes the unresponsive nodes or client, or the limit, that made the run end early. */
  silent(): string | undefined;
}

export interface RunnerOptions {
  scenario: Scenario;
  system: System;
  header: Header;
  driver: ClientDriver;
  /** Creates the recorder. If it cannot write, it must call `fail` rather than throw. */
  recorder(now: () => number, fail: (error: Error) => void): Recorder;
  onNotice?: ((text: string) => void) | undefined;
  /** Called once, after the history has been sealed. */
  onFinish?(): void;
}

export function createRunner(options: RunnerOptions): Runner {
  /** Undefined until `start`. */
  let active: ActiveRun | undefined;
  let phase: RunPhase = 'starting';
  let abortReason: string | undefined;
  let writeError: Error | undefined;
  let firstSilent: string | undefined;

  function start(host: Host, supervise: Supervise): void {
    const { scenario, system, header, onFinish = () => {} } = options;
    const driver = sectionDriverOf(scenario)?.drive(options.driver) ?? options.driver;
    const recorder = options.recorder(host.now, (error) => {
      writeError = error;
      host.schedule(host.now(), () => abort(error.message));
    });
    recorder.flush();
    const invariants = createInvariantWatch(header.spec, scenario.workload?.episodes !== undefined);
    const members = createMemberWatch(header);
    const run: RunContext = {
      scenario,
      system,
      header,
      host,
      scheduleTimeout: createTimeoutScheduler(host),
      placement: createRunPlacement(holdersOf(header), header.nodes),
      firedFaults: new Set(),
      record(event) {
        if (phase === 'finished') return -1;
        if (event.v === 'fault' && event.k !== 'missed') run.firedFaults.add(event.fault!);
        const row = recorder.record(event);
        invariants.observe(event, row);
        members.observe(event, host.now);
        components.participants.onRecorded(event);
        return row;
      },
      phase: () => phase,
      advanceTo,
      abort,
      abortOnFlood,
      giveUp,
      notify: (text) => options.onNotice?.(text),
    };
    const components = createRunComponents(run, supervise, {
      onAllReady: () => PHASE_HANDLERS[phase].onAllReady?.(active!),
      onAllExited: () => PHASE_HANDLERS[phase].onAllExited?.(active!),
      onSilent: endEarly,
    });
    active = {
      run,
      components,
      driver,
      recorder,
      invariants,
      members,
      isDriverDone: false,
      isSettled: false,
      hasTimedOut: false,
      onFinish,
    };
    if (abortReason === undefined) PHASE_HANDLERS.starting.enter(active);
    else abort(abortReason);
  }

  function advanceTo(next: RunPhase): void {
    if (next === 'stopping' && abortReason === undefined) active!.components.participants.review();
    if (!isPhaseBefore(phase, next)) return;
    const previous = phase;
    phase = next;
    PHASE_HANDLERS[previous].leave?.(active!);
    // A driver's `cancel` may have aborted the run.
    if (phase === next) PHASE_HANDLERS[next].enter(active!);
  }

  function abort(problem: string): void {
    if (!isPhaseBefore(phase, 'stopping')) return;
    const isStartFailure = phase === 'starting' && problem !== 'interrupted';
    // The hint depends on the caller's environment, so the history does not get it.
    abortReason ??= problem + (isStartFailure ? explainWithheldVariables(options.scenario, problem) : '');
    if (active === undefined) return;
    active.run.record({ v: 'run', k: 'unsettled', why: problem });
    advanceTo('stopping');
  }

  function abortOnFlood(why: string): void {
    if (!isPhaseBefore(phase, 'stopping')) return;
    const { run } = active!;
    abortReason ??= why;
    run.record({ v: 'run', k: 'unsettled', why, body: JSON.stringify({ isFlood: true }) });
    run.host.schedule(run.host.now(), () => advanceTo('stopping'));
  }

  function giveUp(why: string): void {
    if (!isPhaseBefore(phase, 'stopping')) return;
    firstSilent ??= why;
    active!.run.record({ v: 'run', k: 'unsettled', why, body: JSON.stringify({ isLimit: true }) });
    advanceTo('stopping');
  }

  /** Skips the remaining operations, which would only time out against a silent participant. Without any node, so would the final reads. */
  function endEarly(participant: string, why: string): void {
    const { run, components } = active!;
    firstSilent ??= `${participant} ${why}`;
    if (!isPhaseBefore(phase, 'stopping')) return;
    run.record({
      v: 'run',
      k: 'silent',
      node: participant,
      life: components.supervisor.incarnationOf(participant),
      why,
    });
    const isWaitNeedless = run.host.kind !== 'sim' && !components.supervisor.hasNodeLeft();
    advanceTo(isWaitNeedless ? 'stopping' : 'settling');
  }

  return {
    listener: { broken: abort, ...createHostListener(() => active!) },
    start,
    abort,
    phase: () => phase,
    isPreparing: () => active?.components.participants.describePreparation() !== undefined,
    finished: () => phase === 'finished',
    progress: () => progressOf(active!),
    flush() {
      if (phase !== 'finished') active?.recorder.flush();
    },
    broken: () => abortReason,
    writeError: () => writeError,
    silent: () => active?.components.detector?.describe() ?? firstSilent,
  };
}

function progressOf({ run, components, driver }: ActiveRun): RunProgress {
  const { nodes, clientProcesses, clients, relay, participants } = components;
  const phase = run.phase();
  return {
    phase,
    time: run.host.now(),
    completed: clients.completedCount(),
    open: clients.openCount(),
    planned: driver.plannedOperations,
    stage: phase === 'starting' ? participants.describePreparation() : driver.stage?.(),
    awaited: [...nodes, ...clientProcesses.keys()].filter((id) => PHASE_HANDLERS[phase].isWaitingFor(components, id)),
    inFlight: relay.inFlight(),
  };
}
