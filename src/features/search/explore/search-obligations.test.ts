import { obligate } from '../../../../checkers/base/obligation.js';
import { concludeObligations } from '../../../../checkers/verdict/obligations/conclude.js';
import { evaluateExploration } from './search-obligations.js';
import { createSeedTally, mergeTally, type SeedTally, tallyRun } from './tally.js';

const finding = (seed: number) => ({ runs: 1, seeds: [seed], summary: 'a summary' });
const ANSWERS = obligate('answers', 'an operation succeeds', 'workload');
const pass = tallyRun({
  seed: 1,
  checks: [],
  verdict: concludeObligations([ANSWERS.met()]),
  unmet: [],
  asExpected: true,
});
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
  ['every seed passes', { verdict: 'pass' as const }, sum(pass, pass), 'as expected'],
  ['no seed was run', { verdict: 'pass' as const }, createSeedTally(), 'undecided'],
  ['one seed is undecided', { verdict: 'pass' as const }, sum(pass, undecided), 'undecided'],
  ['one seed fails', { verdict: 'pass' as const }, sum(pass, undecided, broken, fails('a/b')), 'not as expected'],
  ['a step misses its expectation', { verdict: 'pass' as const }, sum(pass, unmet), 'not as expected'],
  ['one run cannot be completed', { verdict: 'pass' as const }, sum(pass, undecided, broken), 'broken'],
  ['an expected violation occurs on some seeds', { fail: ['a/b'] }, sum(pass, fails('a/b'), undecided), 'as expected'],
  [
    'two expected violations occur on different seeds',
    { fail: ['a/b', 'a/c'] },
    sum(fails('a/b'), fails('a/c')),
    'as expected',
  ],
  ['an expected violation never occurs', { fail: ['a/b'] }, sum(pass, pass), 'not as expected'],
  ['one of two expected violations never occurs', { fail: ['a/b', 'a/c'] }, sum(pass, fails('a/b')), 'not as expected'],
  ['an unexpected violation also occurs', { fail: ['a/b'] }, sum(fails('a/b'), fails('a/b', 'x/y')), 'not as expected'],
  [
    'unknown is expected and every seed is undecided',
    { verdict: 'unknown' as const },
    sum({ ...undecided, asExpected: 1 }),
    'as expected',
  ],
  [
    'unknown is expected but one seed is decided',
    { verdict: 'unknown' as const },
    sum({ ...undecided, asExpected: 1 }, { ...pass, asExpected: 0 }),
    'not as expected',
  ],
])('evaluates an exploration in which %s', (_what, expectation, tally, kind) => {
  expect(evaluateExploration(expectation, tally).kind).toBe(kind);
});

const unknownRun = (lacksExercise: boolean, isGenerated: boolean): SeedTally => {
  const verdict = concludeObligations([ANSWERS.open('why', { cause: lacksExercise ? 'starvation' : undefined })]);
  return tallyRun({ seed: 6, checks: [], verdict, unmet: [], asExpected: false }, { isGenerated });
};
const starved = unknownRun(true, true);

test.each([
  ['half of the generated runs are starved', sum(pass, starved), 'as expected'],
  ['most generated runs are starved', sum(pass, starved, starved), 'undecided'],
  ['a generated run lacks evidence', sum(pass, pass, unknownRun(false, true)), 'undecided'],
  ["a run of the user's own scenario is starved", sum(pass, pass, unknownRun(true, false)), 'undecided'],
])('evaluates a search in which %s', (_what, tally, kind) => {
  expect(evaluateExploration({ verdict: 'pass' }, tally, { isGenerated: true }).kind).toBe(kind);
});

test.each<[string, Partial<SeedTally>, string]>([
  ['no fault had an effect', { fired: { crash: 0 } }, 'undecided'],
  ['only delays had an effect', { fired: { partition: 0, loss: 0, delay: 9 }, talkingRuns: 9 }, 'undecided'],
  ['one kind of fault had no effect', { fired: { partition: 1, loss: 0 }, talkingRuns: 9 }, 'as expected'],
  ['the nodes sent each other nothing', { fired: { partition: 0 } }, 'as expected'],
  ['most runs passed with few answers', { starvedRuns: 6 }, 'undecided'],
])('evaluates ten passing seeds in which %s', (_what, counts, kind) => {
  const tally = { ...sum(...Array(10).fill(pass)), ...counts };
  expect(evaluateExploration({ verdict: 'pass' }, tally, { isGenerated: true }).kind).toBe(kind);
});

test('merging tallies sums the counts and keeps the lowest seeds and the first summary', () => {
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

test('an action that never succeeded is named as one kind of fault', () => {
  const tally = { ...pass, fired: { action: 0, 'action compact': 0 } };
  expect(evaluateExploration({ verdict: 'pass' }, tally).because).toMatch(/^no action fault had an effect/);
});
