/** Each instance announces its transfers, and notifies its users of everyone's. A fault may lose an announcement. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { KV } from '@nats-io/kv';
import type { NatsConnection } from '@nats-io/transport-node';
import type { Transfer } from './book';
import { NOTIFY_CONCURRENTLY } from './bugs';
import { withLock } from './lock';
import { retry } from './store';
import { trace } from './trace';

const SUBJECT = 'ledger.posted';

/** Returns a function that announces a transfer in the background. NATS orders only one publisher's messages, so instances take turns. */
export function startAnnouncing(nats: NatsConnection, bucket: KV, instance: string): (transfer: Transfer) => void {
  const pending: Transfer[] = [];
  const takeTurn = () =>
    withLock(bucket, instance, async () => {
      for (const transfer of pending.splice(0)) nats.publish(SUBJECT, JSON.stringify(transfer));
      await retry(() => nats.flush());
    });
  // The first turn frees a lock that this instance held when it crashed.
  let lastTurn = takeTurn();
  return (transfer) => {
    pending.push(transfer);
    if (pending.length === 1) lastTurn = lastTurn.then(takeTurn);
  };
}

export async function followAnnouncements(nats: NatsConnection): Promise<void> {
  for await (const message of nats.subscribe(SUBJECT)) {
    const notified = notify(message.json<Transfer>());
    if (!NOTIFY_CONCURRENTLY) await notified;
  }
}

/** Stands for a push to the users of this instance, which takes a varying time. */
async function notify({ tx }: Transfer): Promise<void> {
  await sleep(Math.random() * 10);
  trace('notified', { tx });
}
