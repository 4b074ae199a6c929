import type { ReplyClass } from '../../../checkers/evidence/calls/classify-reply.js';
import type { Timer } from '../../hosts/node-api/program.js';
import type { OperationStep } from '../../scenario/scenario.js';
import type { ClientOperation } from '../../system/clients/operation.js';
import type { RunPlacement } from '../../system/clients/placement.js';
import type { ClientSession, OperationCompletion } from '../../system/clients/session.js';
import type { NodeAliases } from '../../system/faults/aliases.js';
import type { Episode, PlannedFault, WaitCondition } from '../../system/faults/fault.js';
import type { Resharder } from '../../system/resharding.js';
import type { EarlierResults } from '../clients/earlier-results.js';
import type { Patience } from '../patience.js';
import type { Participants } from '../runner/participants.js';
import type { RunContext } from '../runner/run-context.js';
import type { ProbeInterpreter } from './calm-replies.js';

/**
 * Decides which operations the clients perform, and when. The runner starts its driver once all nodes are ready, and moves
 * on to settling and the final reads when the driver is done. The clients themselves are listed in the run's header.
 */
export interface ClientDriver {
  /** The total number of operations, for progress reports. Omitted if it is not known in advance. */
  readonly plannedOperations?: number | undefined;
  /** The optional features that the operations need. If a node lacks one, the driver is not started. */
  readonly requiredFeatures?: readonly string[];
  /** Describes how far the driver is, for progress reports, if the number of operations does not show that. */
  stage?(): string | undefined;
  /** Starts issuing operations. Must call `done` when there will be no more, and may do so before returning. */
  start(context: DriverContext, done: () => void): void;
  /** Replaces `given` and `start`, for a driver that prepares and reads the system's state itself. The run ends at `done`, without final reads. */
  takeOver?(ports: RunPorts, done: () => void): void;
  /**
   * Called if the run is aborted or ends early after `start` and before `done`. From then on, `perform` ignores new
   * operations and never calls back. A driver needs this only to release resources, such as timers or standard input.
   */
  cancel?(): void;
}

/** What a driver gets if it takes over a run. */
export interface RunPorts {
  run: RunContext;
  context: DriverContext;
  participants: Participants;
  /** Absent if the scenario has no `given`. */
  givenSession: ClientSession | undefined;
  /** Sends the requests of `given`, if there are any. If one fails, the run ends and `then` is not called. */
  sendGiven(then: () => void, undo?: UndoRequests): void;
  /** Starts the schedule of faults. Until then no trigger counts, if the scenario has `given`. */
  startFaults(): void;
}

/** Undoes what the requests so far have written, if that is possible. `then` learns whether anything has changed. */
export type UndoRequests = (then: (wasChanged: boolean) => void) => void;

/** What a driver needs in order to generate and time operations. */
export interface WorkloadContext {
  seed: number;
  nodes: readonly string[];
  accounts: readonly string[];
  placement: RunPlacement;
  /** The system's operations, by name. */
  operations: Readonly<Record<string, ClientOperation>>;
  /** The system's configuration, for the generators of arguments. */
  config?: Readonly<Record<string, unknown>>;
  /** Required if a request has references. */
  results?: EarlierResults | undefined;
  /** The ordinals below this, and thus their unique values, belong to `given`. */
  firstOrdinal?: number | undefined;
  /** Returns the host's real or virtual time, in ns. */
  now(): number;
  schedule(time: number, action: () => void): Timer;
}

/** A driver's view of the run. */
export interface DriverContext extends WorkloadContext {
  isRealTime?: boolean;
  /** The clients, by name. Each performs one operation at a time. */
  clients: ReadonlyMap<string, Pick<ClientSession, 'perform'>>;
  /** The clients that find out whether the nodes serve requests. Empty unless the scenario waits for that. */
  probeClients: DriverContext['clients'];
  classify(operation: string, completion: OperationCompletion): ReplyClass;
  /** Starts the schedule of faults of a workload that has waited for service. */
  startFaults(): void;
  /** Present if the run has the client `admin`, which `clients` does not include. */
  resharder?: Resharder | undefined;
  /** Calls `then` once the system has settled, or with false when the scenario's `limits.settle` expires. */
  awaitSettled(then: (settled: boolean) => void): void;
  /** Calls `then` with the node that meets the condition, or with undefined when `limits.settle` expires. */
  awaitCondition(condition: WaitCondition, then: (node: string | undefined) => void): void;
  /** Sends `init` again, unless the node uses stdio. */
  probe(node: string): void;
  /** Records that the driver gives up before its last operation. The run then cannot pass. By default, `limits.settle` has expired. */
  recordStuck(why: string, limit?: 'patience'): void;
  /** Whether a step has got what it expects. */
  meetsExpectation(step: OperationStep, completion: OperationCompletion): boolean;
  /** Records that the client's next operation is another attempt at its last step. */
  recordRetry(client: string): void;
  patience?: Patience | undefined;
  /** Starts the faults of an episode. Those of a workload without episodes start with the driver. */
  beginEpisode(episode: Episode): void;
  /** Begins no more faults of the episode, and calls `then` once those that have begun are over. */
  endEpisode(then: () => void): void;
  /** Ends the run if it is already certain to fail. Returns whether its workload is over. */
  stopIfViolated(): boolean;
  /** Ends all faults for good, and calls `then` once they are over. */
  beginCalm(then: () => void): void;
  /** Says what a reply in a calm phase shows. Without it, any error counts as an answer. */
  interpretProbe?: ProbeInterpreter;
  /** Records the end of the warm-up. */
  recordWarmedUp(): void;
  /** Records that this many operations were due but never started. */
  recordSkipped(operations: number, why: string): void;
  /** Begins or ends the scenario's fault with this number. */
  toggleFault(what: 'begin' | 'end', fault: number, aliases?: NodeAliases): void;
  /** Calls `then` when the commands that begin or end outside faults have finished, which may be at once. */
  awaitFaults(then: () => void): void;
  /** Adds a fault that the scenario did not have when the run started. Only a run for which `hasUnplannedSteps` holds may do that. */
  addFault(fault: PlannedFault): void;
  /** Returns the nodes and client processes that do not support an optional feature. */
  findLacking(feature: string): string[];
  /** Returns the number of events recorded so far. */
  eventCount(): number;
}
