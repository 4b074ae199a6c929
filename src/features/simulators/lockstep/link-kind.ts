import type { Envelope } from '../../../hosts/node-api/envelope.js';
import type { LinkStalls } from '../../../hosts/node-api/stalls.js';
import type { IncarnationContext } from '../../../hosts/sim/incarnation.js';
import type { StreamNetwork } from '../network/stream-network.js';
import type { LinkCommand } from './environment.js';
import type { Frame } from './frames.js';
import type { InputWords } from './hosted/link-api.js';
import type { LinkOutput } from './link-output.js';
import type { Answerer } from './link-process.js';
import type { ProcessEnd } from './monitor.js';

/**
 * What differs between portable nodes (portable-kind.ts), adapters (adapter-kind.ts), and native nodes and servers (native/machine.ts).
 * An instance serves one incarnation.
 */
export interface LinkKind {
  transport: LinkTransport;
  /** Whether a stall holds a thread of the operating system, and not a goroutine. */
  stallsThreads: boolean;
  /** Returns the payload of `start`. `stalls` is set if the link can stall. Throws NotSimulableError. */
  boot(seed: number, stalls: LinkStalls | undefined, dataFolder: string): Buffer;
  answer?: Answerer;
  /** Applies a frame that only this kind of link sends. Throws NotSimulableError. */
  applyFrame?(frame: Frame): void;
  /** Explains an `unsupported` frame. */
  refuse(frame: Frame): Error;
  /** Explains a process that ended before its link had announced itself. */
  refuseUnlinked(end: ProcessEnd): Error;
  /** Explains a process that ended or hung during a step. Returns undefined if that is evidence against the program. */
  refuseEnd(end: ProcessEnd): Error | undefined;
  /** Returns what to log about an `exit` frame, or ''. Throws NotSimulableError. */
  explainExit(code: number, frame: Frame): string;
  /** Refuses the program if the simulator may have caused its exit. */
  reviewExit?(hasFailed: boolean, outputTail: string): void;
  /** See SimulatedCode. */
  finishStartup?(): void;
  end?(): void;
}

/** How messages reach a program, and what its stdout means. */
export interface LinkTransport {
  deliver(delivery: number, payload: Uint8Array | Envelope): void;
  readStdout(frame: Frame): void;
  /** Receives what the process has written to its real stdout and stderr, past its link. */
  reviewDirectOutput?(text: string): void;
  explainMissingReply(hasFailed: boolean, hasEnded: boolean): string | undefined;
}

/** The incarnation that a LinkKind serves. */
export interface LinkedNode {
  command: LinkCommand;
  context: LinkContext;
  output: LinkOutput;
  /** See LinkProcess. */
  readCpuMs(): number | undefined;
  /** Runs the step that handles the current delivery. */
  step(words: InputWords, payload?: Uint8Array | Envelope): void;
  /** Runs a step that neither a delivery nor a timer has caused. */
  interrupt(words: InputWords, payload?: Uint8Array): void;
}

export interface LinkContext extends IncarnationContext {
  network: StreamNetwork;
}
