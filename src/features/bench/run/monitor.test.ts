import { createBenchProgress, findBottlenecks } from './monitor.js';

test('progress shows the elapsed time, the operations done and the rate of the last interval', () => {
  const describe = createBenchProgress();
  const at = (seconds: number, completed: number) =>
    describe({
      phase: 'working',
      time: seconds * 1e9,
      completed,
      open: 0,
      planned: undefined,
      stage: seconds < 7 ? 'warm-up' : undefined,
      awaited: [],
      inFlight: 0,
    });
  expect([at(5, 0), at(6, 2000), at(8, 2100)]).toEqual([
    '5 s, 0 done (warm-up)',
    '6 s, 2,000 done, 2,000 tps (warm-up)',
    '8 s, 2,100 done, 50 tps',
  ]);
});

test('only a resource that was saturated between the samples is a bottleneck', () => {
  const sample = (eventLoop: number, machine: number, total: number) => ({
    eventLoop: { busy: eventLoop, total },
    machine: { busy: machine, total },
  });
  const first = sample(1000, 1000, 1000);
  expect(findBottlenecks(first, first)).toEqual([]);
  expect(findBottlenecks(first, sample(1050, 1050, 1100))).toEqual([]);
  expect(findBottlenecks(first, sample(1095, 1050, 1100))).toEqual([
    expect.stringContaining('event loop was 95% busy'),
  ]);
  expect(findBottlenecks(first, sample(1050, 1100, 1100))).toEqual([
    expect.stringMatching(/^the machine .* 100% busy/),
  ]);
});
