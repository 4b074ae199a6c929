import { integerIn, keyedRandom, randomSequence } from '../node-api/random.js';
import { countWriteCalls, createDiskContents } from './disk-contents.js';

test('paged contents agree with two plain buffers', () => {
  const random = randomSequence(keyedRandom(1, 'test', ''));
  const size = () => 2048 * integerIn(random(), 0, 6) + integerIn(random(), 0, 1);
  const contents = createDiskContents();
  let cached = Buffer.alloc(0);
  let stored = Buffer.alloc(0);
  const actions = [
    () => {
      const at = size();
      const bytes = Buffer.alloc(size(), integerIn(random(), 0, 2));
      contents.write(at, bytes);
      cached = Buffer.concat([cached], Math.max(cached.length, at + bytes.length));
      cached.set(bytes, at);
    },
    () => {
      cached = Buffer.concat([cached], size());
      contents.truncate(cached.length);
    },
    () => {
      contents.markSynced(contents.beginSync());
      stored = cached;
    },
    () => {
      contents.rollBack([]);
      cached = stored;
    },
  ];
  for (let step = 0; step < 3000; step++) {
    actions[integerIn(random(), 0, actions.length - 1)]!();
    expect(cached.equals(contents.copy())).toBe(true);
  }
});

test('a write after a failed sync saves the rest of its page, but not the page before', () => {
  const contents = createDiskContents();
  contents.write(4094, Uint8Array.of(1, 2, 3, 4));
  contents.markSyncFailed(contents.beginSync(), true);
  contents.write(4098, Uint8Array.of(5));
  contents.markSynced(contents.beginSync());
  contents.rollBack([]);
  expect([...contents.copy().subarray(4094)]).toEqual([0, 0, 3, 4, 5]);
});

test('repeated writes to one page take bounded memory, and merging them changes nothing that a sync stores', () => {
  const contents = createDiskContents();
  contents.write(0, new Uint8Array(6000).fill(9));
  const position = contents.beginSync();
  let longest = 0;
  for (let i = 0; i < 30_000; i++) {
    if (i % 1000 === 999) contents.truncate(5000);
    contents.write(8192 + (i % 3000), Uint8Array.of(i));
    contents.mergeWrites();
    longest = Math.max(longest, contents.unsynced.length);
  }
  expect(longest).toBeLessThan(10_000);
  const expected = Buffer.from(contents.copy());
  expect(countWriteCalls(contents.markSynced(position))).toBe(1);
  expect(countWriteCalls(contents.markSynced(contents.beginSync()))).toBe(30_030);
  contents.rollBack([]);
  expect(expected.equals(contents.copy())).toBe(true);
});
