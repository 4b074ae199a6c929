import type { ListenOptions, SocketAddress, SocketInput, SocketProtocol, TcpSegment, TcpTimeouts } from './packets.js';
import type { ReplyRule } from './reply-loss.js';
import type { MachineRoute } from './routes.js';
import { createTimeWaitTable, type TimeWaitTable } from './time-wait.js';

/** What the network knows about one machine. It outlasts the machine's programs. */
export interface MachineKernel {
  readonly name: string;
  /** Passes input to the running program, if there is one. */
  receive: ((input: SocketInput) => void) | undefined;
  isPaused: boolean;
  hasPower: boolean;
  /** Counts power losses. Nothing that was sent before one is sent again after it. */
  powerLosses: number;
  /** The hosts at which the running program has listened, by port. */
  listening: Record<SocketProtocol, Map<number, SocketAddress>>;
  /** Of its TCP listeners, by port. */
  readonly listenOptions: Map<number, ListenOptions>;
  /** The number of connections that it has accepted during the current pause, by port. */
  readonly acceptedInPause: Map<number, number>;
  readonly timeWait: TimeWaitTable;
  /** The probability of each active `split` fault. */
  readonly splitProbabilities: number[];
  /** The active `lose-reply` and `lose-request` faults. */
  readonly replyRules: Set<ReplyRule>;
  /** The open ends of connections, by their ID. */
  readonly ends: Map<number, ConnectionEnd>;
  nextIncomingId: number;
}

export interface ConnectionEnd {
  readonly route: MachineRoute;
  send(segment: TcpSegment): void;
  configure(timeouts: TcpTimeouts): void;
  /** See TcpTimers. */
  onWindow(isFull: boolean): void;
  countAcknowledgedBytes(): number;
  /** Drops the `connect` that has opened this end, because the backlog is full. The client sends it again later. */
  overflow(): void;
  /** Closes the end of a program that has ended. The peer is notified, unless the machine has lost power. */
  abandon(): void;
  /** Resets the connection at both ends, and discards what this one has sent. */
  reset(): void;
  /**
   * Makes an established connection deliver nothing more in either direction, and returns whether it did until now. From
   * `resetsAt` on, whatever an end sends is answered with a reset.
   */
  drop(resetsAt: number): boolean;
  /** Called after a change of partitions or power. */
  onNetworkChange(): void;
}

export function createMachineKernel(name: string, now: () => number): MachineKernel {
  return {
    name,
    receive: undefined,
    isPaused: false,
    hasPower: true,
    powerLosses: 0,
    listening: { tcp: new Map(), udp: new Map() },
    listenOptions: new Map(),
    acceptedInPause: new Map(),
    timeWait: createTimeWaitTable(now),
    splitProbabilities: [],
    replyRules: new Set(),
    ends: new Map(),
    nextIncomingId: 1,
  };
}
