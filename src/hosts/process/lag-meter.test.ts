import { type LagSample, lagBetween } from './lag-meter.js';

const sample = (time: number, cpu: number, ...waits: number[]): LagSample => ({
  time: time * 1e6,
  cpu: cpu * 1e6,
  waits: new Map(waits.map((wait, pid) => [pid, wait * 1e6])),
});

test.each<[string, LagSample, number]>([
  ['an idle machine', sample(50, 0, 100, 100), 0],
  ['a harness that was busy', sample(3050, 3000, 100, 100), 0],
  ['a harness that was suspended', sample(3050, 0, 100, 100), 3000],
  ['processes that waited for a CPU at the same time', sample(50, 0, 120, 130), 30],
  ['a process that never got a CPU', sample(50, 0, 100, 150), 45],
  ['a new process that waited', sample(50, 0, 100, 100, 10), 10],
  ['a process that has exited', sample(50, 0, 100, 0), 0],
])('measures the time lost by %s', (_what, after, ms) => {
  expect(lagBetween(sample(0, 0, 100, 100), after)).toBe(ms * 1e6);
});
