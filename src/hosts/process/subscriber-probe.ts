import { type EncodedHeaders, isNoResponders, type NatsClient } from '../../nats/client.js';

/**
 * Finds out whether somebody listens to a subject, by what every NATS broker says when nobody does: the status 503 to
 * the reply subject, before it answers the ping behind the publication. Needs no rights that a harness lacks, so
 * that it works with any broker.
 */
export interface SubscriberProbe {
  /** Publishes it again and again until somebody was there to get it, once. False: `giveUp` said so first. */
  publishUntilReceived(
    subject: string,
    data: Uint8Array,
    headers: EncodedHeaders,
    giveUp: () => boolean,
  ): Promise<boolean>;
  /**
   * Resolves when nobody listens any more. A broker drops the subscriptions of a lost connection after it has read
   * what was sent over it, so that all of that has been handed over by then. Waits two seconds at most.
   */
  waitUntilUnsubscribed(subject: string): Promise<void>;
}

const FIRST_PAUSE_MS = 4;
const PAUSE_MS = 20;
const UNSUBSCRIBE_TIMEOUT_MS = 2000;

export function createSubscriberProbe(client: NatsClient, run: string): SubscriberProbe {
  const inbox = `_INBOX.ts-${run}`;
  const noResponders = new Set<string>();
  let probes = 0;
  client.subscribe(`${inbox}.*`, (message) => {
    if (isNoResponders(message)) noResponders.add(message.subject);
  });

  /** Whether somebody was there. */
  async function probe(subject: string, data: Uint8Array, headers?: EncodedHeaders): Promise<boolean> {
    const reply = `${inbox}.${++probes}`;
    client.publish(subject, data, headers, reply);
    await client.flush();
    return !noResponders.delete(reply);
  }

  return {
    async publishUntilReceived(subject, data, headers, giveUp) {
      for (let pause = FIRST_PAUSE_MS; !giveUp(); pause = PAUSE_MS) {
        if (await probe(subject, data, headers)) return true;
        await sleep(pause);
      }
      return false;
    },
    async waitUntilUnsubscribed(subject) {
      const deadline = performance.now() + UNSUBSCRIBE_TIMEOUT_MS;
      while ((await probe(subject, new Uint8Array(0))) && performance.now() < deadline) await sleep(FIRST_PAUSE_MS);
    },
  };
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
