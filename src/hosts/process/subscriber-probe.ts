import { setTimeout as sleep } from 'node:timers/promises';
import { type EncodedHeaders, isNoResponders, type NatsClient } from '../../nats/client.js';
import { probeInbox } from '../../nats/subjects.js';

/**
 * Detects whether a subject has a subscriber. If it has none, a NATS broker sends status 503 (no responders) to the reply
 * subject before it acknowledges the next flush. This needs no special permissions, so it works with any broker.
 */
export interface SubscriberProbe {
  /**
   * Republishes until a subscriber receives the message, which happens once. Returns false if `giveUp` is true first.
   */
  publishUntilReceived(
    subject: string,
    data: Uint8Array,
    headers: EncodedHeaders,
    giveUp: () => boolean,
  ): Promise<boolean>;
  /**
   * Resolves when the subject has no subscriber, or after two seconds. A broker drops a closed connection's subscriptions
   * only after reading all its data, so by then everything that the subscriber published has been forwarded.
   */
  waitUntilUnsubscribed(subject: string): Promise<void>;
}

const FIRST_PAUSE_MS = 4;
const PAUSE_MS = 20;
const UNSUBSCRIBE_TIMEOUT_MS = 2000;

export function createSubscriberProbe(client: NatsClient, run: string): SubscriberProbe {
  const inbox = probeInbox(run);
  const noResponders = new Set<string>();
  let probes = 0;
  client.subscribe(`${inbox}.*`, (message) => {
    if (isNoResponders(message)) noResponders.add(message.subject);
  });

  /** Publishes once, and returns whether there was a subscriber. */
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
