import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findMutationSites } from '../../support/mutation-sites.js';
import { inTempDir } from '../temp-dir.js';
import { tryMutants } from './try-mutants.js';

const SOURCE = `
const FIRST = 1;
export function sumUpTo(last: number, sum = 0): number {
  let next = FIRST;
  while (next <= last) sum += next++;
  return sum;
}
export function count(limit: number): number {
  let steps = 0;
  while (steps < limit) steps++;
  return steps;
}
for (const isEndless = false; isEndless; );
export const isLarge = (n: number) => n > 10;
export const isSmall = (n: number) => n < 10;
export const quit = (isDone: boolean) => !isDone || process.exit(1);
`;

const TESTS = `
import { count, isLarge, quit, sumUpTo } from './source.js';
test.each([[3, 6]])('sums up to %d', (last, sum) => expect(sumUpTo(last)).toBe(sum));
describe('count', () => test('ends', () => expect(count(2)).toBe(2)));
test('compares', () => expect(isLarge(20)).toBe(true));
test('stays', () => void quit(false));
test('is not selected', () => expect(isLarge(10)).toBe(false));
`;

/** Tries the mutants of `SOURCE` whose old and new text are given, and returns the outcome of each. */
function tryChanges(tests: string, changes: [from: string, to: string][]) {
  return inTempDir(async (folder) => {
    writeFileSync(join(folder, 'source.ts'), SOURCE);
    writeFileSync(join(folder, 'source.test.ts'), tests);
    const sites = findMutationSites(SOURCE, 'typescript').map((site) => ({ file: 'source.ts', ...site }));
    const mutants = changes.map(([from, to]) => sites.find((site) => site.from === from && site.to === to)!);
    const outcomes: string[] = [];
    const selections = [{ file: 'source.test.ts', titles: /^(?!is not)/ }];
    for await (const { killedBy, tests } of tryMutants(realpathSync(folder), mutants, selections))
      outcomes.push(killedBy ?? `survives ${tests} tests`);
    expect(readFileSync(join(folder, 'source.ts'), 'utf8')).toBe(SOURCE);
    return outcomes;
  });
}

test('names the test that kills each mutant, and goes on after one that crashes or loops', async () => {
  const changes: [string, string, string][] = [
    ['!isDone', '(isDone)', 'a crash or an endless loop'],
    ['false', 'true', 'a crash or an endless loop'],
    ['steps++;', ';', 'source.test.ts: count ends'],
    ['1', '2', 'source.test.ts: sums up to 3'],
    ['next <= last', 'next < last', 'source.test.ts: sums up to 3'],
    ['sum += next++', 'sum -= (next++)', 'source.test.ts: sums up to 3'],
    ['n > 10', 'n >= 10', 'survives 1 tests'],
    ['n < 10', 'n <= 10', 'survives 0 tests'],
  ];
  const outcomes = await tryChanges(
    TESTS,
    changes.map(([from, to]) => [from, to]),
  );
  expect(outcomes).toEqual(changes.map(([, , outcome]) => outcome));
});

test('a test that fails without a mutant kills nothing', async () => {
  const tests = `${TESTS} test('is broken', () => expect(1).toBe(2));`;
  await expect(tryChanges(tests, [['1', '2']])).rejects.toThrow('source.test.ts fails without a mutant');
});
