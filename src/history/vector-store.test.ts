import { createVectorStore } from './vector-store.js';

test('keeps a vector until its last release, then reuses its slot', () => {
  const store = createVectorStore(2, (length) => new Int32Array(length));
  const vectorAt = (slot: number) => [...store.data.subarray(slot * 2, slot * 2 + 2)];
  const first = store.put(Int32Array.of(7, 3, 1), 1, 2);
  const second = store.put(Int32Array.of(1, 4), 0, 1);
  expect([vectorAt(first), vectorAt(second)]).toEqual([
    [3, 1],
    [1, 4],
  ]);
  store.release(first);
  store.release(second);
  expect(store.put(Int32Array.of(9, 0), 0, 1)).toBe(second);
  expect(vectorAt(first)).toEqual([3, 1]);
  store.release(first);
  expect(store.put(Int32Array.of(0, 9), 0, 1)).toBe(first);
});

test('grows to hold many vectors', () => {
  const store = createVectorStore(1, (length) => new Float64Array(length));
  const slots = Array.from({ length: 1000 }, (_, n) => store.put(Float64Array.of(n), 0, 1));
  expect(slots.map((slot) => store.data[slot])).toEqual(slots.map((_, n) => n));
});
