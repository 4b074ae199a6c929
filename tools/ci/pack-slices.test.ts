import type { JobRow } from './job-table.js';
import { MAX_SLICE_SECONDS, packSlices } from './pack-slices.js';

const HALF = MAX_SLICE_SECONDS / 2;

/** Returns the part of each job that has a row. The jobs are those with a cost. */
function pack(previous: Record<string, string>, costs: Record<string, number>): Record<string, string> {
  const rows = Object.entries(previous).map(([job, part]): JobRow => ({ job, part, cpuSeconds: 10 }));
  const packed = packSlices(Object.keys(costs), rows, new Map(Object.entries(costs)));
  return Object.fromEntries(packed.map(({ job, part }) => [job, part]));
}

test('a job keeps its slice, and a new one joins the lightest', () => {
  expect(pack({ a: '1', b: '1', c: '2' }, { a: 50, b: 50, c: 10, d: 500 })).toEqual({ a: '1', b: '1', c: '2', d: '2' });
});

test('a full slice gives up its cheapest job, to a new slice if no other has room', () => {
  const costs = { a: HALF, b: HALF, c: 20 };
  expect(pack({ a: '1', b: '1', c: '1', d: '2' }, { ...costs, d: 5 })).toMatchObject({ a: '1', b: '1', c: '2' });
  expect(pack({ a: '1', b: '1', c: '1' }, costs)).toEqual({ a: '1', b: '1', c: '2' });
});

test('a cheap test file needs no row, but a cheap campaign does', () => {
  const costs = { 'new.test.ts': 2, 'slow.test.ts': 2, 'faster.test.ts': 1, 'campaign:a': 1 };
  expect(pack({ 'slow.test.ts': '1', 'faster.test.ts': '1' }, costs)).toEqual({
    'slow.test.ts': '1',
    'campaign:a': '1',
  });
});

test('the fixed part keeps its jobs at any cost, and a deleted job loses its row', () => {
  const previous = { 'a.test.ts': 'fast', 'b.test.ts': 'core', 'gone.test.ts': 'core' };
  expect(pack(previous, { 'a.test.ts': 9, 'b.test.ts': 0 })).toEqual({ 'a.test.ts': 'fast', 'b.test.ts': 'core' });
});

test('a job that was not measured keeps its cost, or gets one', () => {
  const known = { job: 'a.test.ts', part: '1', cpuSeconds: 7 };
  expect(packSlices(['a.test.ts', 'b.test.ts', 'check:new'], [known], new Map())).toEqual([
    known,
    { job: 'check:new', part: '1', cpuSeconds: 60 },
  ]);
});
