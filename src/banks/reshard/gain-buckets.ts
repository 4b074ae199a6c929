/**
 * The priority queues of Fiduccia-Mattheyses: vertices in doubly linked lists, one list per gain. Among equal gains,
 * the vertex that was queued last comes first, which keeps a search in one region. A vertex is in at most one queue.
 */
export interface GainBuckets {
  /** The first vertex of each bucket, or -1. Queue `q` has the buckets from `q * BUCKETS_PER_QUEUE` on. */
  head: Int32Array;
  /** For each queue, a bucket above which all are empty. */
  top: Int32Array;
  /** The bucket of each vertex, or -1. */
  bucketOf: Int32Array;
  next: Int32Array;
  previous: Int32Array;
}

/**
 * Gains below 64 have a bucket each. Larger ones share a bucket if their leading six bits agree, so the number of
 * buckets does not grow with the number of transfers between two accounts.
 */
const PRECISION_BITS = 6;
const MAX_GAIN = 2 ** 30 - 1;
const ZERO_BUCKET = rankOfMagnitude(MAX_GAIN);
const BUCKETS_PER_QUEUE = 2 * ZERO_BUCKET + 1;

function rankOfMagnitude(magnitude: number): number {
  const shift = Math.max(0, 32 - Math.clz32(magnitude) - PRECISION_BITS);
  return (shift << (PRECISION_BITS - 1)) + (magnitude >> shift);
}

export function createGainBuckets(vertexCount: number, queueCount: number): GainBuckets {
  return {
    head: new Int32Array(queueCount * BUCKETS_PER_QUEUE).fill(-1),
    top: new Int32Array(queueCount).fill(-1),
    bucketOf: new Int32Array(vertexCount).fill(-1),
    next: new Int32Array(vertexCount),
    previous: new Int32Array(vertexCount),
  };
}

/** Queues a vertex with an integer gain, replacing its earlier entry. */
export function queueVertex(buckets: GainBuckets, queue: number, v: number, gain: number): void {
  const { head, top, bucketOf, next, previous } = buckets;
  unqueueVertex(buckets, v);
  const magnitude = rankOfMagnitude(Math.min(MAX_GAIN, Math.abs(gain)));
  const rank = gain < 0 ? ZERO_BUCKET - magnitude : ZERO_BUCKET + magnitude;
  const bucket = queue * BUCKETS_PER_QUEUE + rank;
  next[v] = head[bucket];
  previous[v] = -1;
  if (head[bucket] >= 0) previous[head[bucket]] = v;
  head[bucket] = v;
  bucketOf[v] = bucket;
  if (rank > top[queue]) top[queue] = rank;
}

/** Does nothing if the vertex is not queued. */
export function unqueueVertex({ head, bucketOf, next, previous }: GainBuckets, v: number): void {
  if (bucketOf[v] < 0) return;
  if (previous[v] >= 0) next[previous[v]] = next[v];
  else head[bucketOf[v]] = next[v];
  if (next[v] >= 0) previous[next[v]] = previous[v];
  bucketOf[v] = -1;
}

/** Returns a number that orders queues by their highest gain, or -1 if the queue is empty. */
export function topRank({ head, top }: GainBuckets, queue: number): number {
  let rank = top[queue];
  while (rank >= 0 && head[queue * BUCKETS_PER_QUEUE + rank] < 0) rank--;
  top[queue] = rank;
  return rank;
}

/** Returns the vertex with the highest gain, or -1 if the queue is empty. */
export function topVertex(buckets: GainBuckets, queue: number): number {
  const rank = topRank(buckets, queue);
  return rank < 0 ? -1 : buckets.head[queue * BUCKETS_PER_QUEUE + rank];
}
