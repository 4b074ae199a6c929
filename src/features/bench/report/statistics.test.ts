import { measuredDuration } from '../../../report/throughput.js';
import type { TimedOutcome } from './baseline.js';
import { computeRecoveries } from './recovery.js';

const MS = 1e6;
type Range = [from: number, to: number];

/** An operation is due every 10 ms for 3 s. It takes 5 ms after any stall that it falls into. Times are in ms. */
function recover([from, to]: Range, stalls: Range[], fails: (due: number) => boolean = () => false) {
  const operations = Array.from({ length: 300 }, (_, nth): TimedOutcome => {
    const due = nth * 10;
    const served = stalls.find(([start, end]) => due >= start && due < end)?.[1] ?? due;
    return { start: due * MS, end: (served + 5) * MS, outcome: fails(due) ? 'fail' : 'ok' };
  });
  const fault = { label: 'crash', start: from * MS, end: to * MS, isLasting: true };
  return computeRecoveries([fault], () => operations, { origin: 0, end: 3000 * MS })[0];
}

test.each([0, 300, 690])('a first election of %d ms does not hide an outage', (election) => {
  const stalls: Range[] = [
    [0, election],
    [700, 1100],
  ];
  expect(recover([700, 1100], stalls)).toMatchObject({ recoveryMs: 405, latencyLimitMs: 15 });
});

test('an outage for most of the run does not raise the limit', () => {
  expect(recover([300, 2900], [[300, 2900]])).toMatchObject({ recoveryMs: 2605, latencyLimitMs: 15 });
});

test('a harmless fault has no effect, even if some operations always fail', () => {
  expect(recover([1000, 1400], [[0, 300]])).toMatchObject({ recoveryMs: 0 });
  expect(recover([1000, 1400], [], (due) => due % 50 === 0)).toMatchObject({ recoveryMs: 0 });
});

test.each([
  ['during the first election', (due: number) => due < 200],
  ['all the time', (due: number) => due % 50 === 0],
])('failures %s do not hide an outage in which operations fail quickly', (_, fails) => {
  const recovery = recover([1000, 1400], [], (due) => fails(due) || (due >= 1000 && due < 1400));
  expect(recovery!.recoveryMs).toBeGreaterThan(390);
});

test('the effect is unknown without a baseline, or if the limit could hide it', () => {
  expect(recover([100, 1000], [[100, 1000]])).toMatchObject({
    recoveryMs: null,
    unknown: expect.stringContaining('baseline'),
  });
  expect(recover([1000, 1008], [[1000, 1008]])).toMatchObject({
    recoveryMs: null,
    unknown: expect.stringContaining('shorter'),
  });
});

test('N paced operations take at least N intervals', () => {
  expect(measuredDuration(405 * MS, 5, 10)).toBe(500 * MS);
  expect(measuredDuration(900 * MS, 5, 10)).toBe(900 * MS);
  expect(measuredDuration(405 * MS, 5, null)).toBe(405 * MS);
});
