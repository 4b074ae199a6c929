import { setTimeout as sleep } from 'node:timers/promises';
import { JetStreamApiError, jetstream } from '@nats-io/jetstream';
import { type KV, Kvm } from '@nats-io/kv';
import type { NatsConnection } from '@nats-io/transport-node';

const WRONG_LAST_SEQUENCE = 10071;
const RETRY_MS = 100;

/** Repeats an action until the broker answers. An attempt that failed may have taken effect. */
export async function retry<Result>(action: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await action();
    } catch (error) {
      console.error(`retrying after ${error}`);
      await sleep(RETRY_MS);
    }
  }
}

/** In a cluster, a direct get may be answered by a replica that lags. */
export function openBucket(nats: NatsConnection): Promise<KV> {
  return retry(() => new Kvm(jetstream(nats, { timeout: 1000 })).create('ledger', { history: 8, allow_direct: false }));
}

/** Returns the new revision, or undefined if the key is no longer at `revision`. Without one, it always writes. */
export async function write(bucket: KV, key: string, value: string, revision?: number): Promise<number | undefined> {
  try {
    return await bucket.put(key, value, { previousSeq: revision });
  } catch (error) {
    if (error instanceof JetStreamApiError && error.code === WRONG_LAST_SEQUENCE) return undefined;
    throw error;
  }
}
