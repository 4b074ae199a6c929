import { planJobs } from './jobs.js';

const CORE = ['checkers/a/b.slow.test.ts', 'src/run/a.slow.test.ts', 'test/contracts/bank/system.slow.test.ts'];
const LOGS = 'src/features/logs/a.slow.test.ts';
const SEARCH = 'test/features/search/a.slow.test.ts';
const SERVICES = 'src/features/services/a.slow.test.ts';
const LINK = 'links/wasi/a.slow.test.ts';
const MANUAL = 'test/product/docs/pages.slow.test.ts';
const OTHERS = [LOGS, SEARCH, SERVICES, LINK, MANUAL, 'campaign:disk', 'check:lint-c'];
const JOBS = [...CORE, 'check:lint-and-types', ...OTHERS];
const SEEDS = Array.from({ length: 100 }, (_, seed) => String(seed));

test("every commit runs the core's tests and the lint, and no job is left out", () => {
  const { required, further } = planJobs(JOBS, [], '1');
  expect(required).toEqual([...CORE, 'check:lint-and-types']);
  expect(further.toSorted()).toEqual(OTHERS.toSorted());
});

test('changed tests come first, then those of a changed feature, and then those of features that may import it', () => {
  for (const seed of SEEDS)
    expect(planJobs(JOBS, ['src/features/search/x.ts', MANUAL], seed).further.slice(0, 3)).toEqual([
      MANUAL,
      SEARCH,
      SERVICES,
    ]);
});

test('a change of the native link needs the lint of C, and starts with the tests of the simulators', () => {
  const { required, further } = planJobs(JOBS, ['links/native/calls/table.c'], '1');
  expect(required).toContain('check:lint-c');
  expect(further[0]).toBe(LINK);
});

test('a seed repeats its order, and every job comes first for some seed', () => {
  expect(planJobs(JOBS, [], '7')).toEqual(planJobs(JOBS.slice(), [], '7'));
  expect(new Set(SEEDS.map((seed) => planJobs(JOBS, [], seed).further[0]))).toEqual(new Set(OTHERS));
});
