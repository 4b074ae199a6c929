import type { LinkStalls } from '../../../hosts/node-api/stalls.js';
import { createGilHandovers, findGilRole, type GilHandovers } from './gil-handovers.js';

const MS = 1e6;
const SEEDS = Array.from({ length: 30 }, (_, seed) => seed);
const createForSeeds = (plan: LinkStalls = { longest: 20 * MS }) =>
  SEEDS.flatMap((seed) => createGilHandovers(seed, plan) ?? []);

/** Releases a lock every millisecond, and returns the time at which a release stalls. */
function releaseUntilStall(handovers: GilHandovers, from = 0): number {
  for (let now = from; now < from + 1000 * MS; now += MS) if (handovers.pass('release', now) > 0) return now;
  throw new Error('no release stalled');
}

test.each([
  ['/usr/bin/python3.11', 'sem_post', 'release'],
  ['/usr/lib/libpython3.12.so.1.0', 'pthread_mutex_lock', 'mutex'],
  ['/usr/bin/python3.11', 'sem_wait', undefined],
  ['/usr/lib/python3.11/_sqlite3.so', 'sem_post', undefined],
])('in %s, %s has the role %s', (path, callee, role) => {
  expect(findGilRole(path, callee)).toBe(role);
});

test('only some incarnations with long random stalls have handovers', () => {
  expect(createForSeeds().length).toBeGreaterThan(0);
  expect(createForSeeds().length).toBeLessThan(SEEDS.length);
  expect(createForSeeds({ longest: 5 * MS })).toEqual([]);
  expect(createForSeeds({ longest: 20 * MS, listed: [] })).toEqual([]);
});

test('only the second mutex after a stalled release stalls', () => {
  const handovers = createForSeeds()[0]!;
  const lockThrice = (now: number) => [1, 2, 3].map(() => handovers.pass('mutex', now));
  expect(lockThrice(0)).toEqual([0, 0, 0]);
  const stalledAt = releaseUntilStall(handovers);
  expect(lockThrice(stalledAt + 5 * MS)).toEqual([0, 0, 0]);
  expect(lockThrice(stalledAt + 6 * MS)).toEqual([0, 2 * MS, 0]);
});

test('handovers become rarer after a burst', () => {
  const handovers = createForSeeds()[0]!;
  const times = [releaseUntilStall(handovers)];
  while (times.length < 100) times.push(releaseUntilStall(handovers, times.at(-1)));
  const gaps = times.slice(1).map((time, index) => time - times[index]!);
  expect(Math.min(...gaps.slice(0, 29))).toBeLessThan(24 * MS);
  expect(Math.min(...gaps.slice(29))).toBeGreaterThanOrEqual(24 * MS);
});
