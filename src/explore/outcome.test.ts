import { evaluateExploration } from './outcome.js';
import { createSeedTally, mergeTally, type SeedTally } from './tally.js';

const finding = (seed: number) => ({ runs: 1, seeds: [seed], summary: 'so it was' });
const pass: SeedTally = { ...createSeedTally(), runs: 1, pass: 1, asExpected: 1 };
const undecided: SeedTally = { ...createSeedTally(), runs: 1, unknown: 1, undecided: { why: finding(2) } };
const fails = (...rules: string[]): SeedTally => ({
  ...createSeedTally(),
  runs: 1,
  rules: Object.fromEntries(rules.map((rule) => [rule, finding(3)])),
});
const unmet: SeedTally = { ...createSeedTally(), runs: 1, unmet: { '4:5': finding(4) } };
const broken: SeedTally = { ...createSeedTally(), runs: 1, broken: { boom: finding(5) } };

function sum(...tallies: SeedTally[]): SeedTally {
  const total = createSeedTally();
  for (const tally of tallies) mergeTally(total, tally);
  return total;
}

test.each([
  ['pass', { verdict: 'pass' as const }, sum(pass, pass), 'as expected'],
  ['nothing was run', { verdict: 'pass' as const }, createSeedTally(), 'undecided'],
  ['one seed is undecided', { verdict: 'pass' as const }, sum(pass, undecided), 'undecided'],
  ['one seed fails', { verdict: 'pass' as const }, sum(pass, undecided, broken, fails('a/b')), 'not as expected'],
  ['a step is not as expected', { verdict: 'pass' as const }, sum(pass, unmet), 'not as expected'],
  ['one run breaks down', { verdict: 'pass' as const }, sum(pass, undecided, broken), 'broken'],
  ['a failure shows on some seeds', { fail: ['a/b'] }, sum(pass, fails('a/b'), undecided), 'as expected'],
  ['two failures show on different seeds', { fail: ['a/b', 'a/c'] }, sum(fails('a/b'), fails('a/c')), 'as expected'],
  ['a failure never shows', { fail: ['a/b'] }, sum(pass, pass), 'not as expected'],
  ['one of two failures never shows', { fail: ['a/b', 'a/c'] }, sum(pass, fails('a/b')), 'not as expected'],
  ['another failure shows', { fail: ['a/b'] }, sum(fails('a/b'), fails('a/b', 'x/y')), 'not as expected'],
  ['unknown', { verdict: 'unknown' as const }, sum({ ...undecided, asExpected: 1 }), 'as expected'],
  [
    'unknown, and one seed is decided',
    { verdict: 'unknown' as const },
    sum({ ...undecided, asExpected: 1 }, { ...pass, asExpected: 0 }),
    'not as expected',
  ],
])('%s', (_what, expect_, tally, kind) => {
  expect(evaluateExploration(expect_, tally).kind).toBe(kind);
});

test('tallies add up: counts, the first seeds of each finding and what was said of the first', () => {
  const late = { ...fails('a/b'), rules: { 'a/b': { runs: 2, seeds: [8, 9], summary: 'late' } } };
  const early = {
    ...fails('a/b'),
    rules: { 'a/b': { runs: 2, seeds: [1, 4], summary: 'early' } },
    firstNonPass: { seed: 1, because: 'early' },
  };
  const total = sum(late, early, pass);
  expect({ runs: total.runs, pass: total.pass, rules: total.rules, firstNonPass: total.firstNonPass }).toEqual({
    runs: 3,
    pass: 1,
    rules: { 'a/b': { runs: 4, seeds: [1, 4, 8], summary: 'early' } },
    firstNonPass: { seed: 1, because: 'early' },
  });
});
