import type { InputFrame, LinkChannel } from '../../src/features/simulators/lockstep/hosted/link-api.js';
import { ERRNO, IncarnationEndError } from './errors.js';

/** One incarnation's side of the lockstep protocol: what it has received from the simulator, and how it sends and waits. */
export interface Steps {
  /** The monotonic clock, in ns. */
  now: number;
  /** The wall clock minus the monotonic clock. */
  wallOffset: bigint;
  /** Counts the steps, from 1. */
  count: number;
  /** Whether the run's faults have ended. */
  isHealed: boolean;
  isDiskFull: boolean;
  /** Input that the module has not read yet. */
  stdin: Buffer;
  /** Called before a step ends with `idle`. It may throw IncarnationEndError. */
  onIdle?(): void;
  print(stream: 'stdout' | 'log', bytes: Buffer): void;
  /** Returns the end of what the module has logged. */
  recentLog(): string;
  send(header: string, payload?: string | Uint8Array): void;
  beginSync(handle: number): StartedSync;
  /** Ends the step and blocks until the next one begins. Throws IncarnationEndError if there is none. */
  wait(state: 'idle' | 'block', until?: number): void;
}

export interface StartedSync {
  /** Set when the sync has finished, to 0 if it succeeded. */
  errno?: number;
}

const MAX_JOINED_BYTES = 1 << 16;
const MAX_RECENT_FRAMES = 16;

export function createSteps(channel: LinkChannel, start: InputFrame): Steps {
  const syncs = new Map<string, StartedSync>();
  let syncCount = 0;
  /** Consecutive writes to one stream are joined, because frames are costly. */
  let printed: { stream: string; parts: Buffer[]; length: number } | undefined;
  const logged: Buffer[] = [];

  function flushPrinted(): void {
    if (printed === undefined) return;
    const bytes = Buffer.concat(printed.parts, printed.length);
    channel.write(printed.stream, bytes);
    if (printed.stream === 'log' && logged.push(bytes) > MAX_RECENT_FRAMES) logged.shift();
    printed = undefined;
  }

  function begin({ words, payload }: InputFrame): void {
    const [word, monotonic, wall, id, result] = words;
    if (word === 'end') throw new IncarnationEndError();
    // Reading the clock advances it, so it may be ahead of the simulator's.
    steps.now = Math.max(steps.now, Number(monotonic));
    steps.wallOffset = BigInt(wall!) - BigInt(monotonic!);
    steps.count++;
    steps.isHealed = words.at(-1) === 'healed';
    steps.isDiskFull = words.includes('full');
    if (word === 'deliver') steps.stdin = steps.stdin.length === 0 ? payload : Buffer.concat([steps.stdin, payload]);
    if (word === 'synced') {
      syncs.get(String(id))!.errno = result === 'ok' ? 0 : ERRNO.IO;
      syncs.delete(String(id));
    }
  }

  const steps: Steps = {
    now: 0,
    wallOffset: 0n,
    count: 0,
    isHealed: false,
    isDiskFull: false,
    stdin: Buffer.alloc(0),
    print(stream, bytes) {
      if (printed?.stream !== stream || printed.length > MAX_JOINED_BYTES) flushPrinted();
      printed ??= { stream, parts: [], length: 0 };
      printed.parts.push(bytes);
      printed.length += bytes.length;
    },
    recentLog() {
      flushPrinted();
      return Buffer.concat(logged).toString();
    },
    send(header, payload = '') {
      flushPrinted();
      channel.write(header, payload);
    },
    beginSync(handle) {
      const sync: StartedSync = {};
      syncs.set(String(++syncCount), sync);
      steps.send(`sync ${handle} ${syncCount}`);
      return sync;
    },
    wait(state, until = Infinity) {
      if (state === 'idle') steps.onIdle?.();
      flushPrinted();
      channel.wait(state, until < Number.MAX_SAFE_INTEGER ? until : undefined);
      begin(channel.read());
    },
  };
  begin(start);
  return steps;
}
