import type { LazyJson } from '../history/json/lazy-json.js';
import type { RecordedStall } from '../history/stall-events.js';
import type { RouteTraffic } from '../history/traffic-events.js';
import type { Envelope } from './node-api/envelope.js';
import type { ClockSkew, DiskCall, DiskFaults } from './node-api/machine-faults.js';
import type { Timer } from './node-api/program.js';
import type { OrderClaims } from './publication.js';

/**
 * Runs node programs, either as OS processes or in the simulator. A host transports bytes, starts and stops
 * nodes, and provides the clock. It does not route or delay messages: the relay does that, identically for every host.
 */
export interface Host {
  /** `nats` stands for OS processes, also for those that use stdio. */
  readonly kind: 'sim' | 'nats';
  /** Returns monotonic real or virtual time since the host was created, in ns. */
  now(): number;
  /** Calls `action` at `time` (ns) or as soon as possible afterward. Actions with equal times run in call order. */
  schedule(time: number, action: () => void): Timer;
  /** Returns for how long in total the machine has kept the run's processes from running, in ns. Real time only. */
  lagTime?(): number;
  /** Returns the pending timers of the running nodes, or of one. This method and the next exist only in the simulator. */
  listTimers?(node?: string): PendingTimer[];
  /** Returns how many actions have been scheduled so far, as a measure of the run's cost. */
  countSteps?(): number;
  /** Starts an incarnation of a node. The listener is notified later, never during this call. */
  start(node: string, incarnation: number): void;
  /**
   * Ends an incarnation; the listener's `exited` follows. `stop` requests a clean exit and kills the node after two
   * seconds. `kill` crashes it at exactly this point in its execution, and `kill soon` at some point shortly after.
   * If `losesPower` is true, a simulated disk loses unsynced writes even if the system does not tolerate that. If it is false,
   * they stay in the cache.
   */
  end(node: string, incarnation: number, how: 'stop' | 'kill' | 'kill soon', losesPower?: boolean): void;
  /** Suspends or resumes an incarnation. It keeps all its state. */
  pause(node: string, incarnation: number, paused: boolean): void;
  /** Skews a node's clock, or restores it. This method and the next two are optional: see FAULT_KINDS. */
  setClock?(node: string, skew: ClockSkew | undefined): void;
  /** Changes the faults of a node's disk. */
  setDisk?(node: string, faults: DiskFaults): void;
  /** Closes every node's connection, as a broker restart would. */
  disconnectAll?(): void;
  /** Lets no more goroutines stall. Only the simulator stalls them. */
  endStalls?(): void;
  /** Reports the remaining traffic of simulated machines to the listener. */
  flushTraffic?(): void;
  /** Returns sentences, without the final period, about why an incarnation may not have replied to `init`. */
  explainMissingReply?(node: string, incarnation: number): string | undefined;
  /** Returns how many deliveries are known to wait because the incarnation has not read earlier ones. */
  countUnread?(node: string, incarnation: number): number;
  /** Delivers a payload. `delivery` numbers an incarnation's deliveries from 1, without gaps. */
  deliver(node: string, incarnation: number, delivery: number, payload: Uint8Array | Envelope): void;
}

/** A node's timer. Both times are in ns. */
export interface PendingTimer {
  due: number;
  delay: number;
}

/** Receives a host's notifications, one at a time and in the order in which the events occurred. */
export interface HostListener {
  /**
   * An incarnation has started, so the harness can begin sending `init`. The host queues deliveries until the node has
   * subscribed and then passes them on in order, so that the delivery numbers have no gaps.
   */
  started(node: string, incarnation: number): void;
  /** The node published a message. */
  published(node: string, incarnation: number, to: string, payload: Uint8Array | Envelope, order: OrderClaims): void;
  /** The node published a local event. */
  reported(node: string, incarnation: number, payload: Uint8Array | LazyJson, order: OrderClaims): void;
  /** The incarnation has ended. No further notifications about it follow. */
  exited(node: string, incarnation: number, status: ExitStatus): void;
  /** The node broke a rule of its transport. `what` completes a sentence whose subject is the node. */
  misbehaved?(node: string, incarnation: number, what: string): void;
  /** A disk event occurred. Only simulated disks report events. */
  disk?(node: string, incarnation: number, kind: string, fields: Record<string, unknown>): void;
  /** A node has made a call to its simulated disk. `handling` is the delivery that caused it, if any. */
  diskCalled?(node: string, call: DiskCall, incarnation: number, handling: number | undefined): void;
  /** A simulated program has added this text to its log. */
  printed?(node: string, incarnation: number, text: string): void;
  /** A goroutine of a simulated node has begun to stall. */
  stalled?(node: string, incarnation: number, stall: RecordedStall): void;
  /** Reports what simulated machines have sent over TCP and UDP since the last call. */
  traffic?(routes: RouteTraffic[]): void;
  /** The harness itself failed, so the run cannot produce a verdict. */
  broken(problem: string): void;
}

export interface ExitStatus {
  code: number | null;
  signal: string | null;
  /** Whether the harness requested the exit. */
  planned: boolean;
  /** Set if the process could not be spawned. */
  neverStarted?: true;
  /** Set if the node exited after a failed sync or a full disk. That is a crash, and the node must be restarted. */
  afterDiskError?: true;
  /** The last lines of stderr, for error messages. */
  stderrTail?: string;
}
