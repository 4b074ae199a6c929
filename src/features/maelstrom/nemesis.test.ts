import { conditionsOfFault } from '../../history/fault-kinds.js';
import { keyedRandom } from '../../hosts/node-api/random.js';
import type { GeneratedFault } from '../../system/faults/fault.js';
import { FAULTS } from '../../system/faults/registry.js';

const nemesis = FAULTS.nemesis!;
const targetsOf = (count: number) => ({ nodes: Array.from({ length: count }, (_, i) => `n${i}`), clients: [] });

/** Returns the first faults of a nemesis with an interval of 1 s, each with the time since the start of the one before. */
function generate(of: string, nodeCount: number): (GeneratedFault & { after: number })[] {
  const targets = targetsOf(nodeCount);
  const options = nemesis.resolve(of, { interval: '1s' }, targets);
  const faults: (GeneratedFault & { after: number })[] = [];
  for (let nth = 1; nth <= 100; nth++) {
    const random = (purpose: string) => keyedRandom(1, purpose, '')(nth);
    const after = nemesis.generator!.interval(options, random, faults.at(-1));
    faults.push({ ...nemesis.generator!.next(options, targets, random), after });
  }
  return faults;
}

test('begins at once, and heals each fault before the next, with gaps of up to twice the interval', () => {
  const faults = generate('partition', 5);
  expect(faults[0]!.after).toBe(0);
  const healthy = faults.slice(1).map(({ after }, i) => after - faults[i]!.lasts);
  for (const gaps of [healthy, faults.map(({ lasts }) => lasts)]) {
    expect(Math.min(...gaps)).toBeGreaterThan(0);
    expect(Math.max(...gaps)).toBeLessThanOrEqual(2e9);
    expect(gaps.reduce((sum, gap) => sum + gap) / gaps.length / 1e9).toBeCloseTo(1, 0);
  }
});

test('drops messages around one node, less than a third, a half, or overlapping majorities', () => {
  const { nodes } = targetsOf(12);
  const shapes = generate('partition', 12).map(({ options }) => {
    const isCut = (from: string, to: string) =>
      FAULTS.partition!.decide(options, { from, to, type: 'A', nth: 1 }, () => 0)?.drop === true;
    const reachable = nodes.map((from) => nodes.filter((to) => !isCut(from, to)).length);
    return [...new Set(reachable)].sort((a, b) => a - b).join(' and ');
  });
  expect(new Set(shapes)).toEqual(new Set(['1 and 11', '3 and 9', '6', '7']));
});

test('crashes one node, a minority, a majority or all nodes', () => {
  const counts = generate('crash', 5).map(({ entry }) => (entry.crash as string[]).length);
  expect(new Set(counts)).toEqual(new Set([1, 2, 3, 5]));
});

test('breaks the guarantees that its fault breaks', () => {
  const breaks = (of: string) => conditionsOfFault(nemesis.name, nemesis.resolve(of, {}, targetsOf(2)));
  expect([breaks('partition'), breaks('duplicate')]).toEqual([{ loss: true }, { duplication: true }]);
});

test('rejects a partition of one node, and an interval without a unit', () => {
  expect(() => nemesis.resolve('partition', {}, targetsOf(1))).toThrow('at least 2 nodes');
  expect(() => nemesis.resolve('pause', { interval: '10' }, targetsOf(1))).toThrow('such as 10s');
});
