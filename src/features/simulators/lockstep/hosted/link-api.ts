/** The interface between the simulator and the Node.js link (links/node), which is bundled separately. */

import type { LazyJson } from '../../../../history/json/lazy-json.js';
import type { Envelope } from '../../../../hosts/node-api/envelope.js';

/** A frame's header without the payload's length. A hosted link gets numbers without the detour through text. */
export type InputWords = readonly (string | number)[];

export interface InputFrame {
  words: InputWords;
  payload: Buffer;
  /** Replaces the payload of a delivery to a hosted node on NATS. */
  envelope?: Envelope | undefined;
}

/** A line of a batch (see batch.ts) that has not been serialized. */
export interface BatchLine {
  dest: string;
  seq: number;
  seen: number | undefined;
  payload: Envelope | LazyJson;
}

/** How the link reaches the simulator: over FIFOs, or by direct calls if it is hosted. */
export interface LinkChannel {
  write(header: string, payload: string | Uint8Array): void;
  /** Sends a batch of about `size` bytes without serializing it. Only a hosted link can. */
  writeBatch?(lines: readonly BatchLine[], size: number): void;
  /** Sends `idle` or `block`, and flushes. */
  wait(how: 'idle' | 'block', untilNs: number | undefined): void;
  /** Called after any other frame that ends a step. */
  flush(): void;
  /** Returns the next input for a program that is inside a blocking call. */
  read(): InputFrame;
  /** Gives up the process, or the hosted run. */
  abandon(): void;
}

/** What `process` shows to a program. `argv[1]` is its script. */
export interface ProgramLaunch {
  argv: readonly string[];
  execArgv: readonly string[];
  env: Readonly<Record<string, string | undefined>>;
}

/** What a cluster's adapter sees of its machine. */
export interface AdapterMachine {
  name: string;
  cwd: string;
  /** The IPv4 address of each machine, by name. */
  addresses: Readonly<Record<string, string>>;
  /** Further text files that it can read, by path. */
  files: Readonly<Record<string, string>>;
  /** The paths of the files whose contents become `output` frames. */
  outputs: readonly string[];
}

export interface LinkHost {
  start(channel: LinkChannel, launch: ProgramLaunch, start: InputFrame): HostedIncarnation;
  /** Returns the name of a global, or of a property of a built-in object, that a program has changed. */
  findChange(): string | undefined;
}

export interface HostedIncarnation {
  /** Runs the program until it is idle or has ended. The first step has no input. */
  step(input?: InputFrame): void;
  end(): void;
}
