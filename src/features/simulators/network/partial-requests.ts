/**
 * Faults see a request when its last byte is written, but a server may act on less. PostgreSQL runs an Execute before its Sync
 * arrives, and an HTTP handler starts before the body. So in a run that may lose requests, the start of such a request is kept back
 * and travels with its end. A sender that pauses may be waiting for the server, so the start then goes on, and that request can no
 * longer be lost.
 */

import type { TrafficExchange } from '../../../history/exchange.js';
import type { Timer } from '../../../hosts/node-api/program.js';
import type { LiveDecoder, WireMessage, WrittenMessage } from './wire.js';

/** In ns. */
const MAX_PAUSE = 50e6;
const MAX_KEPT_BYTES = 1024 * 1024;
const NO_BYTES = new Uint8Array(0);

export interface PartialRequests {
  /** Takes a write with the messages that it completes. Returns what goes on now, with the positions of those messages in it. */
  add(bytes: Uint8Array, written: WrittenMessage[]): { bytes: Uint8Array; written: WrittenMessage[] };
  /** Passes what is kept back to `send` if the sender pauses, or at `flush`. Call it once the result of `add` is on its way. */
  awaitRest(send: (bytes: Uint8Array) => void): void;
  flush(): void;
  /** Returns whether the server may have acted on a part of this message. */
  hasGoneAhead(message: WireMessage): boolean;
}

export interface PartialRequestPorts {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  /** Without this, nothing is kept back. */
  mayLoseRequests?: boolean | undefined;
}

/** Serves one direction of a connection. */
export function createPartialRequests(decoder: LiveDecoder | undefined, ports: PartialRequestPorts): PartialRequests {
  let kept: Uint8Array = NO_BYTES;
  let goneAhead: TrafficExchange | undefined;
  let waiting: { timer: Timer; send(bytes: Uint8Array): void } | undefined;

  function stopWaiting(): void {
    waiting?.timer.cancel();
    waiting = undefined;
  }

  function flush(): void {
    if (waiting === undefined) return;
    const { send } = waiting;
    const bytes = kept;
    stopWaiting();
    [kept, goneAhead] = [NO_BYTES, decoder?.findPartialRequest()];
    send(bytes);
  }

  return {
    add(bytes, written) {
      const partial = ports.mayLoseRequests ? decoder?.findPartialRequest() : undefined;
      if (partial === undefined && kept.length === 0) return { bytes, written };
      stopWaiting();
      const all = Buffer.concat([kept, bytes]);
      const moved = written.map(({ message, end }) => ({ message, end: end + kept.length }));
      const start = moved.at(-1)?.end ?? 0;
      if (all.length - start > MAX_KEPT_BYTES) goneAhead = partial ?? goneAhead;
      const size = partial === undefined || partial === goneAhead ? all.length : start;
      kept = all.subarray(size);
      return { bytes: all.subarray(0, size), written: moved };
    },
    awaitRest(send) {
      if (kept.length > 0) waiting = { send, timer: ports.schedule(ports.now() + MAX_PAUSE, flush) };
    },
    flush,
    hasGoneAhead: ({ exchange }) => exchange === goneAhead,
  };
}
