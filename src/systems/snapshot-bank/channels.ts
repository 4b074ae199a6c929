import type { Message } from '../../node-api/message.js';
import type { NodeContext } from '../../node-api/program.js';

/** What has arrived at one node and is not consumed, by sender, where nodes consume only when they are told to. */
export interface InboundChannels {
  /** Keeps a message that has just arrived. */
  put(message: Message): void;
  /** Consumes the next message from that node, or from a random one of those from whom something has come. */
  take(from?: string): Message | undefined;
  /** Consumes everything, in random order, and from then on whatever comes. `done` is called when nothing is left. */
  drain(done: () => void): void;
  /** Keeps again what comes. `done` is called when nothing is left. */
  stopDraining(done: () => void): void;
}

/** Longest pause before the next message is consumed, in milliseconds. */
const MAX_PAUSE_MS = 1;

/** `consume` deals with a message: false for one that was only a repetition of another. */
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
      // A repetition of another message is nothing that could be received: the next one is.
      if (message === undefined || consume(message)) return message;
    }
  }

  function pickRandom(choices: readonly string[]): string | undefined {
    return choices[Math.floor(node.random() * choices.length)];
  }

  /** Consumes one message after the other, if that is what there is to do, until nothing is left. */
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
