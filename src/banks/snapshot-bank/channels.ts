import type { Message } from '../../hosts/node-api/message.js';
import type { NodeContext } from '../../hosts/node-api/program.js';

/** A node's unconsumed messages, by sender. Used in manual mode, where clients decide when a node consumes them. */
export interface InboundChannels {
  /** Buffers a message that has just arrived. */
  put(message: Message): void;
  /** Consumes the next message from `from`, or from a random nonempty channel. */
  take(from?: string): Message | undefined;
  /**
   * Consumes all buffered messages in random order, and later ones as they arrive. Calls `done` when all channels are
   * empty.
   */
  drain(done: () => void): void;
  /** Resumes buffering once all channels are empty, and then calls `done`. */
  stopDraining(done: () => void): void;
}

/** Longest pause before the next message is consumed, in milliseconds. */
const MAX_PAUSE_MS = 1;

/** `consume` processes a message and returns false if it was a duplicate. */
export function createInboundChannels(node: NodeContext, consume: (message: Message) => boolean): InboundChannels {
  const channels = new Map<string, Message[]>(node.peers.map((peer) => [peer, []]));
  let isDraining = false;
  let isTimerSet = false;
  let waiting: (() => void)[] = [];

  const nonEmptyChannels = () => [...channels.keys()].filter((from) => channels.get(from)!.length > 0);

  function take(from?: string): Message | undefined {
    for (;;) {
      const chosen = from ?? pickRandom(nonEmptyChannels());
      if (chosen === undefined) return undefined;
      const message = channels.get(chosen)!.shift();
      // A duplicate does not count as a receipt, so continue with the next message.
      if (message === undefined || consume(message)) return message;
    }
  }

  function pickRandom(choices: readonly string[]): string | undefined {
    return choices[Math.floor(node.random() * choices.length)];
  }

  /** While draining, consumes one message at a time until all channels are empty. */
  function continueDraining(): void {
    if (nonEmptyChannels().length === 0) return finish();
    if (isTimerSet || !isDraining) return;
    isTimerSet = true;
    node.after(Math.round(node.random() * MAX_PAUSE_MS), () => {
      isTimerSet = false;
      if (!isDraining) return;
      take();
      continueDraining();
    });
  }

  function finish(): void {
    const callbacks = waiting;
    waiting = [];
    for (const done of callbacks) done();
  }

  return {
    take,
    put(message) {
      channels.get(message.src)!.push(message);
      continueDraining();
    },
    drain(done) {
      isDraining = true;
      waiting.push(done);
      continueDraining();
    },
    stopDraining(done) {
      waiting.push(() => {
        isDraining = false;
        done();
      });
      continueDraining();
    },
  };
}
