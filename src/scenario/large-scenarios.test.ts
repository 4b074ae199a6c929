/** A scenario that is large, or has many errors, is refused with work in proportion to its file. */
import { SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { createScenarioDocument } from './document.js';
import { parseScenario } from './parse.js';
import { unknownNameFields } from './validate/unknown-name.js';
import { readYaml } from './yaml/tree.js';

const parse = (text: string) => () => parseScenario(text, 'a.yaml', SCENARIO_CONTEXT);
const LONG = 'x'.repeat(500_000);

test.each([
  ['a string', `&s "${LONG}"`, '*s'],
  ['a key', `&s {? ${LONG} : 1}`, '*s'],
  ['a merged map', `&s {a: ${LONG}}`, '{<<: *s}'],
  ['an alias of an alias', `[&t ${LONG}, &s [*t]]`, '*s'],
])('refuses aliases that multiply the text of %s', (_, anchored, alias) => {
  const text = `system: bank\nx-s: ${anchored}\nworkload: {operations: 5}\nconfig: {node: {a: [${Array(20_000).fill(alias)}]}}`;
  expect(parse(text)).toThrow(/^a.yaml:4:\d+: aliases add more than 4 MiB of text to the file/);
});

test('the limit on aliases counts bytes', () => {
  const read = (letter: string) => readYaml(`[&s ${letter.repeat(2 ** 18)}, ${Array(16).fill('*s')}]`, () => {});
  expect([read('e')?.kind, read('é')?.kind]).toEqual(['list', undefined]);
});

test('searches for similar names only for the errors that are shown', () => {
  const text = JSON.stringify(Array.from({ length: 2000 }, (_, i) => `b${i % 1000}`));
  const document = createScenarioDocument('a.yaml', text);
  document.setTree(readYaml(text, () => {})!);
  let searches = 0;
  function listAccounts(): string[] {
    searches++;
    return ['a1', 'a2'];
  }
  for (const [i, name] of Object.values(document.value).entries())
    document.report({ path: [i], ...unknownNameFields('account', String(name), listAccounts) });
  const problems = document.problems(40);
  expect(searches).toBe(40);
  expect(problems[0]).toMatchObject({ expected: 'one of a1 or a2', otherPlaces: [expect.any(String)] });
  expect(problems.at(-1)!.message).toBe('and 960 more errors');
});

const withSteps = (length: number, stepOf: (i: number) => string) =>
  `system: bank\nconfig: {accounts: 1000}\nsteps:\n${Array.from({ length }, (_, i) => `- ${stepOf(i)}\n`).join('')}`;

test.each([
  [800, 'and 760 more errors'],
  [2000, 'the search for more errors stopped after 1000'],
])('suggests accounts for the first of %d typos', (count, ending) => {
  const text = withSteps(count, (i) => `{transfer: {from: b${i + 100}, to: a2, amount: 1}}`);
  expect(parse(text)).toThrow(new RegExp(`did you mean a100\\?.*did you mean a139\\?\n\na.yaml: ${ending}$`, 's'));
});

test('does not resolve the steps that it has not validated', () => {
  const text = withSteps(1200, (i) => (i < 1100 ? `{pay${i}: {}, client: 1, at: []}` : '{fault: 7}'));
  expect(parse(text)).toThrow(/^a.yaml:4:.*the search for more errors stopped after 1000$/s);
});

test('values that it can correct do not count as errors', () => {
  const text = withSteps(1200, () => '{transfer: {from: a1, to: a2, amount: "1"}}');
  expect(parse(text)().steps).toHaveLength(1200);
});

test('errors with the same message merge only if the same names are valid', () => {
  const steps = [
    '{fault: {crash: n1}, as: first}',
    '{heal: other}',
    '{fault: {crash: n2}, as: second}',
    '{heal: other}',
    '{balance: {account: b1}}',
    '{balance: {account: b1}}',
  ];
  expect(parse(withSteps(steps.length, (i) => steps[i]!))).toThrow(
    /:5:\d+: there is no fault.*expected first\n.*:7:\d+: there is no fault.*one of first or second\n.*also at 9:\d+$/s,
  );
});
