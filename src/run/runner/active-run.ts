import type { Recorder } from '../../history/recorder.js';
import type { ClientDriver } from '../drivers/driver.js';
import { isAnyParticipantBusy, isNodeUnresponsive } from './components.js';
import type { RunComponents } from './dispatch.js';
import type { InvariantWatch } from './invariant-watch.js';
import type { MemberWatch } from './member-watch.js';
import type { RunContext } from './run-context.js';
import { awaitSettled } from './settle.js';

/** Everything that the phases of one run work with. */
export interface ActiveRun {
  readonly run: RunContext;
  readonly components: RunComponents;
  readonly driver: ClientDriver;
  readonly recorder: Recorder;
  readonly invariants: InvariantWatch;
  readonly members: MemberWatch;
  /** Whether the driver has called `done`. */
  isDriverDone: boolean;
  /** Whether the system settled. It is written to the history's seal. */
  isSettled: boolean;
  /** Whether the system was still active when the settle timeout expired. */
  hasTimedOut: boolean;
  onFinish(): void;
}

/** The behavior of one phase. A phase ends when it, or anything else, calls `run.advanceTo`. */
export interface PhaseHandler {
  enter(active: ActiveRun): void;
  /** Called after the next phase has become current, and before that phase's `enter`. */
  leave?(active: ActiveRun): void;
  /** Called when all running nodes and client processes have replied to `init`. */
  onAllReady?(active: ActiveRun): void;
  /** Called when no process is left. */
  onAllExited?(active: ActiveRun): void;
  /** Returns whether the phase is waiting for this node or client process, for progress reports. */
  isWaitingFor(components: RunComponents, id: string): boolean;
}

export function recordSettled(active: ActiveRun, inTime: boolean): void {
  const { run, components } = active;
  // While a node is unresponsive, it is unknown whether the system has settled, so neither event is recorded.
  active.isSettled = inTime && !run.header.nodes.some((node) => isNodeUnresponsive(components, node));
  if (active.isSettled) run.record({ v: 'run', k: 'settled' });
  else if (!inTime) run.record({ v: 'run', k: 'unsettled' });
  active.hasTimedOut = !inTime;
}

export function awaitRunSettled({ run, components }: ActiveRun, done: (settled: boolean) => void): void {
  const { host, scenario } = run;
  const latestStart = host.now() + scenario.limits.start;
  const isStarting = () => host.kind === 'sim' && !components.supervisor.ready() && host.now() < latestStart;
  awaitSettled(host, components.relay, scenario.limits, () => isAnyParticipantBusy(components), done, isStarting);
}
