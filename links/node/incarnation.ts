/** The state of the running incarnation, and its exchanges with the simulator. */
import { formatCallSite } from './call-site.js';
import { flushFrames, type InputFrame, readFrame, writeFrame } from './channel.js';
import { realExit } from './real.js';

interface Incarnation {
  readonly seed: number;
  readonly env: Readonly<Record<string, string>>;
  readonly startNs: number;
  /** The monotonic clock. */
  nowNs: number;
  /** The wall clock in nanoseconds, as the simulator sent it. It is too large for a number. */
  wallNs: string;
  /** Counts inputs from the simulator. */
  step: number;
  ended: boolean;
  /** Counts the attempts to unwind the user's code after the end. */
  unwinds: number;
  /** Callbacks of completed I/O, in order. The event loop runs them. */
  readonly completions: (() => void)[];
  /** Deliveries that the program has not received yet. */
  readonly deliveries: { number: string; data: Buffer }[];
  lastSyncId: number;
  /** The callbacks of unanswered syncs, by ID. */
  readonly syncs: Map<number, (ok: boolean) => void>;
  /** The number of open connections. They keep the program alive. */
  connections: number;
  /** Whether the program has connected to NATS or imported JetStream. */
  usesNats: boolean;
  /** Release what the incarnation holds outside the heap. */
  readonly cleanups: (() => void)[];
}

/** Before the first incarnation, this is one that has ended. */
export let incarnation: Incarnation = { ...createIncarnation(0, {}, ['start', '0', '0']), ended: true };

export function beginIncarnation({ words, payload }: InputFrame): void {
  const { seed, env } = JSON.parse(payload.toString());
  incarnation = createIncarnation(seed, env, words);
}

function createIncarnation(seed: number, env: Incarnation['env'], words: string[]): Incarnation {
  return {
    seed,
    env,
    startNs: Number(words[1]),
    nowNs: Number(words[1]),
    wallNs: words[2],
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

/** Returns a getter for state that each incarnation creates when it first needs it. */
export function perIncarnation<State>(create: () => State): () => State {
  let owner: Incarnation | undefined;
  let state: State;
  return () => {
    if (owner !== incarnation) [state, owner] = [create(), incarnation];
    return state;
  };
}

/** Sends a frame, unless the incarnation has ended. */
export function sendFrame(header: string, payload?: string | Uint8Array): void {
  if (!incarnation.ended) writeFrame(header, payload);
}

/** Ends the step and applies the next input. No user code runs in here. */
export function awaitInput(how: 'idle' | 'block', untilNs?: number): void {
  writeFrame(`${how} ${untilNs ?? '-'}`);
  flushFrames();
  const { words, payload } = readFrame();
  if (words[0] === 'end') {
    incarnation.ended = true;
    return;
  }
  incarnation.step++;
  incarnation.nowNs = Number(words[1]);
  incarnation.wallNs = words[2];
  if (words[0] === 'deliver') {
    incarnation.deliveries.push({ number: words[3], data: payload });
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
  writeFrame(header, text);
  flushFrames();
  incarnation.ended = true;
}

const ENDED = new Error('the simulated incarnation has ended');
const MAX_UNWINDS = 1000;

/**
 * JavaScript cannot be stopped, so an exception unwinds the user's code when the incarnation ends inside a call. Code that
 * catches it runs on, but can neither send frames nor change files. If it retries forever, the process exits.
 */
export function unwindIfEnded(): void {
  if (incarnation.ended) unwind();
}

export function unwind(): never {
  if (++incarnation.unwinds > MAX_UNWINDS) realExit(0);
  throw ENDED;
}

/** Reports that the node cannot be simulated. `action` continues the sentence "it ...". */
export function refuse(action: string, location = formatCallSite()): never {
  endIncarnation(incarnation.usesNats ? 'unsupported nats' : 'unsupported', `it ${action}${location}`);
  unwind();
}
