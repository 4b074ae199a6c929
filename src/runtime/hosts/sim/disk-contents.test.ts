import { integerIn, keyedRandom, randomSequence } from '../../node-api/random.js';
import { createDiskContents } from './disk-contents.js';

test('paged contents agree with two plain buffers', () => {
  const random = randomSequence(keyedRandom(1, 'test', ''));
  const size = () => 2048 * integerIn(random(), 0, 6) + integerIn(random(), 0, 1);
  const contents = createDiskContents();
  let [cached, stored] = [Buffer.alloc(0), Buffer.alloc(0)];
  const actions = [
    () => {
      const [at, bytes] = [size(), Buffer.alloc(size(), integerIn(random(), 0, 2))];
      contents.write(at, bytes);
      cached = Buffer.concat([cached], Math.max(cached.length, at + bytes.length));
      cached.set(bytes, at);
    },
    () => {
      cached = Buffer.concat([cached], size());
      contents.truncate(cached.length);
    },
    () => {
      contents.markSynced(contents.unsynced.length);
      stored = cached;
    },
    () => {
      contents.rollBack(0, 0);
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
  contents.markSyncFailed(1, true);
  contents.write(4098, Uint8Array.of(5));
  contents.markSynced(1);
  contents.rollBack(0, 0);
  expect([...contents.copy().subarray(4094)]).toEqual([0, 0, 3, 4, 5]);
});
