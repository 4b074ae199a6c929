/**
 * A lock is a key that holds its owner's name. It has no lease, because a paused owner would go on working after its lease had
 * expired. The price is that the others wait for a crashed owner to restart, so no request may depend on this lock.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { KV } from '@nats-io/kv';
import { LOCK_WITHOUT_REVISION } from './bugs';
import { retry, write } from './store';
import { trace } from './trace';

const KEY = 'lock';
const FREE = '(free)';
const POLL_MS = 100;

/** An instance must not call this again before it has returned. */
export async function withLock(bucket: KV, instance: string, work: () => Promise<void>): Promise<void> {
  const revision = await retry(() => acquire(bucket, instance));
  trace('locked');
  try {
    await work();
  } finally {
    trace('unlocked');
    // With the revision, a repeated or delayed release cannot free the lock of the next owner.
    await retry(() => write(bucket, KEY, FREE, revision));
  }
}

async function acquire(bucket: KV, instance: string): Promise<number> {
  for (;;) {
    const entry = await bucket.get(KEY);
    // An instance finds its own name after a crash or a lost reply.
    if (entry === null || [FREE, instance].includes(entry.string())) {
      const revision = await write(bucket, KEY, instance, LOCK_WITHOUT_REVISION ? undefined : (entry?.revision ?? 0));
      if (revision !== undefined) return revision;
    }
    await sleep(POLL_MS);
  }
}
