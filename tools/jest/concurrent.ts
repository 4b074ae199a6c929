import { addEventHandler } from 'jest-circus';

/**
 * Implements `test.concurrent`, which jest-light-runner ignores. The first test of a batch waits for the others, so that none
 * outlives its file when a name pattern skips it. Such tests cannot use `beforeEach` or `afterEach`.
 */
const BATCH_SIZE = 4;

const openBatches = new WeakMap<object, (() => Promise<unknown>)[]>();

addEventHandler((event, { currentDescribeBlock: block }) => {
  const added = block.children.at(-1);
  if (event.name !== 'add_test' || added?.type !== 'test' || !added.concurrent || added.mode === 'skip') return;
  const work = added.fn as () => Promise<unknown>;
  let result: Promise<unknown> | undefined;
  const batch = openBatches.get(block) ?? [];
  batch.push(() => (result ??= work()));
  openBatches.set(block, batch.length < BATCH_SIZE ? batch : []);
  added.fn = async () => {
    await Promise.allSettled(batch.map((start) => start()));
    await result;
  };
});
