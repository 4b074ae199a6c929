/** The state of the running incarnation, and its exchanges with the simulator. */

import type {
  AdapterMachine,
  InputFrame,
  LinkChannel,
  ProgramLaunch,
} from '../../src/features/simulators/lockstep/hosted/link-api.js';
import type { BrokerFacts } from '../../src/features/simulators/simulated-broker.js';
import type { Envelope } from '../../src/hosts/node-api/envelope.js';
import { formatCallSite } from '../../src/support/user-code/call-site.js';
import { answerQuery, stopIfAsked } from './queries.js';
import { realm } from './real.js';

export interface Incarnation {
  readonly channel: LinkChannel;
  readonly launch: ProgramLaunch;
  readonly isStdio: boolean;
  /** The values of `perIncarnation`. */
  readonly slots: unknown[];
  readonly seed: number;
  readonly env: Readonly<Record<string, string>>;
  /** Set for a node on NATS. */
  readonly broker: BrokerFacts | undefined;
  /** Set for a cluster's adapter, which alone has sockets. */
  readonly machine: AdapterMachine | undefined;
  receivePackets?(payload: Buffer): void;
  readonly startNs: number;
  /** The monotonic clock. */
  nowNs: number;
  /** How far readings have advanced the clocks beyond the simulator's. `nowNs` includes this, and `wallNs` does not. */
  leadNs: number;
  /** The wall clock in nanoseconds, as the simulator sent it. It is too large for a number. */
  wallNs: string;
  isDiskFull: boolean;
  /** Counts inputs from the simulator. */
  step: number;
  ended: boolean;
  /** Counts the attempts to unwind the user's code after the end. */
  unwinds: number;
  /** Callbacks of completed I/O, in order. The event loop runs them. */
  readonly completions: (() => void)[];
  /** Deliveries that the program has not received yet. */
  readonly deliveries: { number: string | number; data: Buffer; envelope: Envelope | undefined }[];
  lastSyncId: number;
  /** The callbacks of unanswered syncs, by ID. */
  readonly syncs: Map<number, (ok: boolean) => void>;
  /** The number of open connections. They keep the program alive. */
  connections: number;
  /** Whether the program has connected to NATS. */
  usesNats: boolean;
  /** Release what the incarnation holds outside the heap. */
  readonly cleanups: (() => void)[];
}

/** How this process was started. */
export const PROCESS_LAUNCH: ProgramLaunch = {
  argv: process.argv,
  execArgv: process.execArgv,
  env: { ...process.env },
};

/** Before the first incarnation, this is one that has ended. */
export let incarnation: Incarnation = {
  ...createIncarnation({} as LinkChannel, PROCESS_LAUNCH, { words: [], payload: Buffer.from('{"seed":0,"env":{}}') }),
  ended: true,
};

/** Several incarnations take turns in a hosted link. */
export function switchIncarnation(next: Incarnation): void {
  incarnation = next;
}

/** Creates an incarnation from its `start` frame. */
export function createIncarnation(
  channel: LinkChannel,
  launch: ProgramLaunch,
  { words, payload }: InputFrame,
): Incarnation {
  const { seed, env, broker, machine } = JSON.parse(payload.toString());
  return {
    channel,
    launch,
    isStdio: env.TOUCHSTONE_TRANSPORT === 'stdio',
    slots: [],
    seed,
    env,
    broker,
    machine,
    startNs: Number(words[1]),
    nowNs: Number(words[1]),
    leadNs: 0,
    wallNs: String(words[2]),
    isDiskFull: words.includes('full'),
    step: 0,
    ended: false,
    unwinds: 0,
    completions: [],
    deliveries: [],
    lastSyncId: 0,
    syncs: new Map(),
    connections: 0,
    usesNats: false,
    cleanups: [],
  };
}

let slotCount = 0;

/** Returns a getter for state that each incarnation creates when it first needs it. */
export function perIncarnation<State>(create: () => State): () => State {
  const slot = slotCount++;
  return () => (incarnation.slots[slot] ??= create()) as State;
}

/** Sends a frame, unless the incarnation has ended. */
export function sendFrame(header: string, payload: string | Uint8Array = ''): void {
  if (!incarnation.ended) incarnation.channel.write(header, payload);
}

export function endStep(how: 'idle' | 'block', untilNs?: number): void {
  if (!incarnation.ended) incarnation.channel.wait(how, untilNs);
}

/** Ends the step inside a call of the user's code, and applies the next input. No user code runs in here. */
export function awaitInput(how: 'idle' | 'block', untilNs?: number): void {
  endStep(how, untilNs);
  applyInput(incarnation.channel.read());
}

export function applyInput({ words, payload, envelope }: InputFrame): void {
  if (words[0] === 'end') {
    incarnation.ended = true;
    return;
  }
  if (words[0] === 'query') return sendFrame('log', answerQuery(words[1]));
  stopIfAsked();
  incarnation.step++;
  const sentNs = Number(words[1]);
  incarnation.nowNs = Math.max(incarnation.nowNs, sentNs);
  incarnation.leadNs = incarnation.nowNs - sentNs;
  incarnation.wallNs = String(words[2]);
  incarnation.isDiskFull = words.includes('full');
  if (words[0] === 'deliver') {
    incarnation.deliveries.push({ number: words[3], data: payload, envelope });
  } else if (words[0] === 'packets') {
    incarnation.receivePackets?.(payload);
  } else if (words[0] === 'synced') {
    const id = Number(words[3]);
    incarnation.syncs.get(id)?.(words[4] === 'ok');
    incarnation.syncs.delete(id);
  }
}

/** Blocks the user's code until `isDone` returns true. */
export function blockUntil(isDone: () => boolean, untilNs?: number): void {
  while (!incarnation.ended && !isDone()) awaitInput('block', untilNs);
  unwindIfEnded();
}

export function blockFor(durationNs: number): void {
  const untilNs = incarnation.nowNs + Math.ceil(durationNs);
  blockUntil(() => incarnation.nowNs >= untilNs, Number.isFinite(untilNs) ? untilNs : undefined);
}

/** Sends the incarnation's last frame. */
export function endIncarnation(header: string, text?: string): void {
  if (incarnation.ended) return;
  sendFrame(header, text);
  incarnation.channel.flush();
  incarnation.ended = true;
}

const ENDED = new Error('the simulated incarnation has ended');
const MAX_UNWINDS = 1000;

/**
 * JavaScript cannot be stopped, so an exception unwinds the user's code when the incarnation ends inside a call. Code that
 * catches it runs on, but can neither send frames nor change files. If it retries forever, the process is abandoned.
 */
export function unwindIfEnded(): void {
  if (incarnation.ended) unwind();
}

export function unwind(): never {
  if (++incarnation.unwinds > MAX_UNWINDS) incarnation.channel.abandon();
  throw ENDED;
}

/** Reports that the node cannot be simulated. `action` continues the sentence "it ...". */
export function refuse(action: string, location = formatCallSite()): never {
  endIncarnation(incarnation.usesNats ? 'unsupported nats' : 'unsupported', `it ${action}${location}`);
  unwind();
}

/** Call before a program does what would affect the other incarnations in a hosted link. Its run is repeated in processes. */
export function requireOwnProcess(): void {
  if (!realm.isHosted) return;
  incarnation.channel.abandon();
  incarnation.ended = true;
  unwind();
}
