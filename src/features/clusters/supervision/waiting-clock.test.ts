import { createWaitingClock } from './waiting-clock.js';

/** Reads the clock once a second, while one thread sleeps and another waits for a CPU for `share` of the time. */
function readAfter(seconds: number, share: number, harnessShare = 0): number {
  let time = 0;
  const host = { now: () => time, lagTime: () => harnessShare * time };
  const clock = createWaitingClock(host, { readCpuWaits: () => new Map([0, 7e9 + share * time].entries()) });
  for (; time < seconds * 1e9; time += 1e9) clock();
  return clock() / 1e9;
}

test.each([
  ['members that get a CPU at once', 0, 0, 11],
  ['a thread that waits half of the time', 0.5, 0, 6],
  ['a thread that never gets a CPU', 1, 0, 2],
  ['a harness that waits at the same time', 0.5, 0.5, 5.5],
])('the waiting clock with %s', (_what, share, harnessShare, seconds) => {
  expect(readAfter(11, share, harnessShare)).toBe(seconds);
});
