import type { ObjectStore } from 'nats';
import { type QueueConnection, REQUEST_TIMEOUT_MS } from './connection.js';
import { namesOfJob } from './names.js';
import { type RetryLimits, retryRequest, untilAborted } from './retry.js';

/** A job's object store. It holds whatever may be larger than the server's `max_payload`. */
export interface JobObjects {
  put(name: string, data: Uint8Array, limits: RetryLimits): Promise<void>;
  /** Returns undefined if the object does not exist or is too large. */
  get(name: string, limits: RetryLimits): Promise<Uint8Array | undefined>;
  delete(name: string, limits: RetryLimits): Promise<void>;
}

/** Larger objects are not read, because they could exhaust the memory. */
export const MAX_OBJECT_BYTES = 256 * 2 ** 20;
/** The slowest transfer that does not time out. */
const MIN_BYTES_PER_MS = 200;

export async function openJobObjects(
  { js, jsm }: QueueConnection,
  id: string,
  limits: RetryLimits,
): Promise<JobObjects> {
  const { bucket, bucketStream } = namesOfJob(id);
  const open = async (): Promise<ObjectStore> => {
    // The package creates a store that is missing, which would bring back a part of a removed job.
    await jsm.streams.info(bucketStream);
    // If the job is removed just now, the server refuses to create a store with this many replicas.
    return js.views.os(bucket, { replicas: 100 });
  };
  const store = await retryRequest('open the job', open, limits);
  const timeoutFor = (bytes: number): number => REQUEST_TIMEOUT_MS + Math.ceil(bytes / MIN_BYTES_PER_MS);

  async function read(name: string): Promise<Uint8Array | undefined> {
    const info = await store.info(name);
    if (info === null || info.deleted || !(info.size <= MAX_OBJECT_BYTES) || info.options?.link) return undefined;
    // The package waits forever for chunks that do not arrive.
    return (await untilAborted(store.getBlob(name), AbortSignal.timeout(timeoutFor(info.size)))) ?? undefined;
  }

  return {
    async put(name, data, limits) {
      const write = () => store.putBlob({ name }, data, { timeout: timeoutFor(data.length) });
      await retryRequest('store an object', write, limits);
    },
    get: (name, limits) => retryRequest('read an object', () => read(name), limits),
    async delete(name, limits) {
      await retryRequest('delete an object', () => store.delete(name), limits);
    },
  };
}
