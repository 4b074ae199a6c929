import { createStallSites } from './sites.js';

const MS = 1e6;

test('random stalls repeat for a seed, and cover at most a third of the time', () => {
  function stalledMilliseconds(seed: number): number[] {
    const findSite = createStallSites(seed, { longest: 20 * MS });
    const stalled = new Set<number>();
    for (let now = 0; now < 1000; now++) {
      const length = findSite(`main.go:${now % 30}`, false).pass(now * MS);
      for (let ms = now; (ms + 1 - now) * MS <= length; ms++) stalled.add(ms);
    }
    return [...stalled];
  }
  for (const seed of [1, 2, 3]) {
    expect(stalledMilliseconds(seed).length).toBeGreaterThan(50);
    expect(stalledMilliseconds(seed).length).toBeLessThanOrEqual(1000 / 3 + 50);
  }
  expect(stalledMilliseconds(1)).toEqual(stalledMilliseconds(1));
  expect(stalledMilliseconds(1)).not.toEqual(stalledMilliseconds(2));
});

test('with a list, only the listed passes stall', () => {
  const listed = [
    { at: 'a.go:1', nth: 2, length: 5 },
    { at: 'a.go:2', length: 7 },
  ];
  const findSite = createStallSites(1, { longest: MS, listed });
  const lengthsAt = (at: string) => [0, 1, 2].map((now) => findSite(at, false).pass(now));
  expect(['a.go:1', 'a.go:2', 'a.go:3'].map(lengthsAt).join(' ')).toBe('0,5,0 7,7,7 0,0,0');
});

test('counts the passes before the next listed one', () => {
  const listed = [3, 7].map((nth) => ({ at: 'some', nth, length: 5 }));
  const findSite = createStallSites(1, { longest: MS, listed: [...listed, { at: 'all', length: 5 }] });
  function countAfterEachPass(at: string): number {
    findSite(at, false).pass(0);
    return findSite(at, false).countFreePasses();
  }
  expect(Array(8).fill('some').map(countAfterEachPass)).toEqual([1, 0, 3, 2, 1, 0, 0, 0]);
  expect(countAfterEachPass('all')).toBe(0);
});

test('skipping the passes before the end of a quiet time changes no stall', () => {
  function listStalls(seed: number, skips: boolean) {
    const findSite = createStallSites(seed, { longest: 5 * MS });
    const sites = Array.from({ length: 20 }, (_, line) => findSite(`a.go:${line}`, false));
    const stalls: string[] = [];
    let skipped = 0;
    for (let pass = 0; pass < 4000; pass++) {
      const site = sites[pass % sites.length]!;
      const now = pass * 70_001;
      if (skips && now < site.findQuietEnd()) {
        site.passes++;
        skipped++;
      } else if (site.pass(now) > 0) stalls.push(`${site.at} ${site.passes}`);
    }
    return { stalls, skipped };
  }
  for (let seed = 1; seed <= 10; seed++) {
    const { stalls, skipped } = listStalls(seed, true);
    expect(stalls).toEqual(listStalls(seed, false).stalls);
    expect(skipped).toBeGreaterThan(0);
  }
});
