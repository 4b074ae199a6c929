import { setImmediate } from 'node:timers/promises';
import { runSlots, waitUntilWorkersPay } from './further-workers.js';

/** Simulates a suite whose runs take these CPU times. Returns how many are left when further workers start, or 0 if none do. */
async function countLeftAtStart(costs: number[]) {
  const ended = new AbortController();
  const begins = costs.map((_, i) => costs.slice(0, i).reduce((sum, ms) => sum + ms, 0));
  let cpuMs = 0;
  const countRunsLeft = () => begins.filter((begin) => begin > cpuMs).length;
  await waitUntilWorkersPay(countRunsLeft, ended.signal, (limitMs) => {
    const end = cpuMs + limitMs;
    return () => {
      cpuMs += 1500;
      if (countRunsLeft() === 0) ended.abort();
      return cpuMs >= end;
    };
  });
  return countRunsLeft();
}

const runs = (count: number, ms: number) => Array<number>(count).fill(ms);

test('a short suite gets one worker, although its first runs are slow', async () => {
  expect(await countLeftAtStart([1400, 1800, ...runs(60, 100)])).toBe(0);
});

test('a suite of many runs gets all workers at once', async () => {
  expect(await countLeftAtStart(runs(1000, 10))).toBe(999);
});

test('a long suite gets further workers after one measurement', async () => {
  expect(await countLeftAtStart(runs(100, 300))).toBe(89);
});

test('a suite of a few costly runs gets further workers during the first', async () => {
  expect(await countLeftAtStart(runs(3, 20_000))).toBe(2);
});

test('a suite whose runs become costly gets further workers then', async () => {
  expect(await countLeftAtStart([...runs(40, 100), ...runs(20, 1500)])).toBeGreaterThan(15);
});

test('a suite that ends with a few costly runs gets further workers during the first of them', async () => {
  expect(await countLeftAtStart([...runs(3, 100), ...runs(4, 60_000)])).toBe(3);
});

test.each([
  ['all jobs that the user has asked for', { ready: 0, countRunsLeft: undefined }, 4],
  ['one slot for a few runs', { ready: 0, countRunsLeft: () => 5 }, 1],
  ['a slot for each worker that is ready', { ready: 2, countRunsLeft: () => 5 }, 2],
  ['all slots for many runs', { ready: 1, countRunsLeft: () => 1000 }, 4],
])('runSlots starts %s, and waits for them', async (_, options, expected) => {
  let ended = 0;
  await runSlots(() => setImmediate().then(() => void ended++), { jobs: 4, ...options });
  expect(ended).toBe(expected);
});
