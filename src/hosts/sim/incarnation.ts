import type { LazyJson } from '../../history/json/lazy-json.js';
import type { RecordedStall } from '../../history/stall-events.js';
import type { ExitStatus } from '../host.js';
import type { Envelope } from '../node-api/envelope.js';
import type { Timer } from '../node-api/program.js';
import type { LinkStalls } from '../node-api/stalls.js';
import type { OrderClaims } from '../publication.js';
import type { SimulatedClock } from './clock.js';
import type { SimulatedDisk } from './disk.js';

/**
 * The running code of one incarnation: a built-in program (built-in-node.ts) or the user's process (see `Launcher`).
 * The simulator implements inboxes, crashes, pauses, clocks and disks once, for both.
 */
export interface SimulatedCode {
  /** Passes a message to the code. Called in delivery order. */
  consume(delivery: number, payload: Uint8Array | Envelope): void;
  /** Returns the delivery that the code is handling, also after a sync that the handler has requested. */
  handling(): number | undefined;
  /** See Host.explainMissingReply. It may be called after `end`. */
  explainMissingReply?(): string | undefined;
  /** Returns the last lines that the code has printed. */
  outputTail?(): string;
  /** Returns its log so far. */
  outputText?(): string;
  /** Passes the code's stores through memory maps to the disk. */
  flushMappings?(): void;
  /** Whether the code can answer `query` now. */
  canAnswer?(topic: QueryTopic): boolean;
  /** Looks into a program between two of its steps. Returns undefined if that has ended it. See specs/lockstep.md. */
  query?(topic: QueryTopic, argument?: string): string | undefined;
  /** Called when all machines of the run are ready. */
  finishStartup?(): void;
  /** Whether the code has failed in the step whose effects are being applied. */
  isFailing?(): boolean;
  /** Sends a signal to all processes of a native machine. */
  signal?(number: number): void;
  /** Handles an error that was thrown by `consume` or by a callback. */
  handleError(error: unknown): void;
  /** Releases the incarnation's resources. Called once, however it ends, and before a crash damages the disk. */
  end?(): void;
}

export type QueryTopic = 'state' | 'debug';

/** A user's program that a launcher has made ready for the simulator. */
export interface LaunchedProgram {
  /** Runs one incarnation, which begins after `bootDelay` ns. */
  start(context: IncarnationContext, bootDelay: number): SimulatedCode;
}

/** What the simulator must tell the network between the machines' sockets. Messages between nodes do not use it. */
export interface MachineNetwork {
  /** Closes the sockets of a machine whose program has ended. After a power loss, their peers hear nothing. */
  detach(node: string, losesPower: boolean): void;
  pause(node: string, paused: boolean): void;
  /** Reports the traffic so far to the listener. */
  flushTraffic(): void;
}

/** What the simulator provides to an incarnation. */
export interface IncarnationContext {
  node: string;
  incarnation: number;
  /** The seed of the run. */
  seed: number;
  clock: SimulatedClock;
  disk: SimulatedDisk;
  network: MachineNetwork;
  stalls: LinkStalls;
  /** Returns whether the run's faults have ended. */
  isHealed(): boolean;
  /** Reports that a goroutine has begun to stall. */
  stalled(stall: RecordedStall): void;
  /** See SimulatorOptions. */
  onStep?: ((node: string, isStartup: boolean) => void) | undefined;
  /** Reports text that the code has just printed. */
  printed(text: string): void;
  /** Returns virtual time, in ns. */
  now(): number;
  /** Passes `action` to `runCallback` after `delay` ns of virtual time. */
  after(delay: number, action: () => void): Timer;
  /** Guards each call that has an effect, so that `kill soon` can crash the node between any two. */
  allowCall(): boolean;
  /** Runs `action` unless the incarnation has ended. If the node is paused, defers it until the node resumes. */
  runCallback(action: () => void): void;
  /** Publishes a message, if `allowCall` permits. */
  publish(to: string, payload: Uint8Array | Envelope, order: OrderClaims): void;
  /** Publishes a local event, if `allowCall` permits. */
  report(payload: Uint8Array | LazyJson, order: OrderClaims): void;
  /** Ends the incarnation, whose code has exited. Does nothing if it has already ended. */
  exit(status: ExitStatus): void;
  /** Reports that the code has broken a rule of its transport. `why` completes a sentence whose subject is the node. */
  misbehaved(why: string): void;
  /** Aborts the run because the code has stopped responding. `why` completes a sentence whose subject is the node. */
  hang(why: string): void;
  /** Abandons the simulation: `Simulator.run` throws `error`. */
  fail(error: unknown): void;
  /** Stores what the incarnation has printed. */
  saveOutput(text: string): void;
}
