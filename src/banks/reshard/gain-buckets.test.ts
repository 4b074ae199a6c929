import { createGainBuckets, type GainBuckets, queueVertex, topVertex, unqueueVertex } from './gain-buckets.js';

function drain(buckets: GainBuckets, queue: number): number[] {
  const vertices: number[] = [];
  for (let v = topVertex(buckets, queue); v >= 0; v = topVertex(buckets, queue)) {
    vertices.push(v);
    unqueueVertex(buckets, v);
  }
  return vertices;
}

test('orders small and huge gains', () => {
  const gains = [1e15, 1e6, 9e5, 66, 64, 63, 1, 0, -1, -63, -64, -1e6, -1e15];
  const buckets = createGainBuckets(gains.length, 1);
  for (const [v, gain] of gains.entries()) queueVertex(buckets, 0, v, gain);
  expect(drain(buckets, 0)).toEqual([...gains.keys()]);
});

test('prefers the latest of equal gains, and keeps one entry per vertex', () => {
  const buckets = createGainBuckets(4, 2);
  for (const v of [0, 1, 2, 3, 0]) queueVertex(buckets, 0, v, 5);
  queueVertex(buckets, 1, 2, -5);
  expect([drain(buckets, 0), drain(buckets, 1)]).toEqual([[0, 3, 1], [2]]);
});
