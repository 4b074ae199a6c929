import type { NewEvent } from '../../history/event.js';
import type { PendingWorkReport } from '../../history/pending-work.js';
import type { OperationCompletion } from '../../system/clients/session.js';
import type { NodeAction } from '../../system/faults/fault.js';
import { type FaultSurface, NO_FAULT_SURFACE } from '../relay/fault-injector.js';
import type { Relay } from '../relay/relay.js';
import type { Supervisor } from '../supervisor.js';
import type { RunContext } from './run-context.js';

/**
 * All that the runner needs to know about the processes under test. Nodes need little beyond the supervisor and the relay. Another
 * testbed may run further processes, whose messages and work the relay cannot see.
 */
export interface Participants {
  /** Must lead to `supervisor.startAll`, or else to the end of the run. */
  start(): void;
  /** Returns a progress text while `start` is busy with what must precede the nodes. A run in real time that ends then has not started. */
  describePreparation(): string | undefined;
  /** Called when the workload begins. */
  begin(): void;
  listRunning(): string[];
  readonly faults: FaultSurface;
  /** Returns false if the action is not for one of its own processes. A node or a client then gets it. */
  applyFault(action: NodeAction): boolean;
  readonly work: HiddenWork;
  /** Returns whether clients must delay their next requests. */
  holdsRequests(): boolean;
  onCompletion(operation: string, completion: OperationCompletion): void;
  /** Returns the nodes that were seen to answer a request through a broker since the last call. A broker ignores a request's `at`. */
  takeResponders(): string[];
  /** Called before a message of a node is recorded, so that the events that led to it can come first. */
  beforePublication(): void;
  onRecorded(event: NewEvent): void;
  /** Called each time before the requests of `given` are sent. */
  planGiven(awaitSettled: (then: () => void) => void): GivenWaits;
  /** The last moment at which it may abort the run. */
  review(): void;
}

/** The work that the relay cannot see, and that a run must wait for. */
export interface HiddenWork {
  /** Called when the requests and faults are over. */
  begin(): void;
  /** Calls `then` at once if there is none. */
  wait(then: () => void): void;
  /** Waits only until the processes that went down are back, for a step that waits until the system has settled. */
  waitForRestarts(then: () => void): void;
  /** Returns whether work has appeared since the wait, for example because of the final reads. */
  hasNewMessage(): boolean;
  /** Returns what has outlasted the wait. */
  findUnfinished(): PendingWorkReport | undefined;
}

/** How the requests of `given` wait for the system. */
export interface GivenWaits {
  /** Returns the ns after which a failed request is sent again because the system may still be starting, or else undefined. */
  planRepeat(operation: string, completion: OperationCompletion): number | undefined;
  /** Returns sentences to append to the reason for a failure. */
  advise(): string | undefined;
  /** Waits for what the requests have caused. */
  awaitEffects(then: () => void): void;
}

/** The components of a run that participants may use. */
export interface RunParts {
  readonly relay: Relay;
  readonly supervisor: Supervisor;
  readonly clients: Record<'openCount' | 'completedCount' | 'successCount', () => number>;
}

/** The other components are built around the participants, so `parts` may be called only after this has returned. */
export type Supervise = (run: RunContext, parts: () => RunParts) => Participants;

const NO_HIDDEN_WORK: HiddenWork = {
  begin() {},
  wait: (then) => then(),
  waitForRestarts: (then) => then(),
  hasNewMessage: () => false,
  findUnfinished: () => undefined,
};

export const superviseNodes: Supervise = ({ header, host, scenario }, parts) => ({
  start: () => parts().supervisor.startAll(),
  describePreparation: () => undefined,
  begin() {},
  listRunning: () => header.nodes.filter(parts().supervisor.isAlive),
  faults: NO_FAULT_SURFACE,
  applyFault: () => false,
  work: NO_HIDDEN_WORK,
  holdsRequests: () => false,
  onCompletion() {},
  takeResponders: () => [],
  beforePublication() {},
  onRecorded() {},
  planGiven: () => ({
    // A node has answered `init`, so it has started.
    planRepeat: () => undefined,
    advise: () => undefined,
    // Nodes whose heartbeats are recorded never settle.
    awaitEffects: (then) => void host.schedule(host.now() + scenario.limits.quiet, then),
  }),
  review() {},
});
