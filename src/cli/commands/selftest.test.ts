import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { withCheckerSilenced } from '../../../test/support/selftest/silence-checker.js';
import { openScenario } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-selftest-'));
const UNDECIDED = join(PACKAGE_ROOT, 'checkers/hash-chain/testdata/unknown-vacuous-blocks.jsonl');
const passing = join(folder, 'passing.jsonl');

/** Runs a scenario of the mutex-ledger, and answers its history. */
function simulate(name: string): string {
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger', `${name}.yaml`));
  return Buffer.from(runInSimulation(scenario).bytes!).toString();
}

beforeAll(() => writeFileSync(passing, simulate('reference-original-example')));
afterAll(() => rmSync(folder, { recursive: true }));

test('each checker is shown with what it found in a history that passes', async () => {
  const { code, out, err } = await runCli(['selftest', passing, '--most', '1']);
  expect(err).toBe('');
  expect(out).toMatch(/^ {2}\d+ mistakes of \d+ kinds, one in each copy, in \d+\.\d s$/m);
  expect(out).toMatch(/^ {2}hash-chain {10}100\.0% {2}found (\d+) of \1$/m);
  expect(out).toContain('\nNOTICED  Every mistake was found by all whose business it was.\n');
  expect(out).toContain(`again    npx touchstone selftest ${passing} --most 1 --seed 1\n`);
  expect(code).toBe(0);
});

test('a mistake that survives is named, with the reason and a history to look into', async () => {
  const out = join(folder, 'survivors');
  const args = ['selftest', passing, '--most', '1', '--checker', 'hash-chain', 'protocol', '--out', out];
  const result = await withCheckerSilenced('hash-chain', () => runCli(args));
  expect(result.out).toMatch(/^ {2}hash-chain {4}0\.0% {2}found 0 of \d+$/m);
  expect(result.out).toMatch(/^ {2}\d\. hash-chain missed block-altered {2}1 of 1$/m);
  expect(result.out).toContain(
    "why  nobody knows; hash-chain/hash promises that a block's hash is the hash of its contents",
  );
  expect(result.out).toMatch(/^SURVIVED {2}.*block-altered \(hash-chain\)/m);
  expect(result.code).toBe(1);

  const [kept] = readdirSync(out).filter((name) => name.startsWith('block-altered'));
  expect(result.out).toContain(`see  ${join(out, kept!)}`);
  const checked = await runCli(['check', join(out, kept!), '--checker', 'hash-chain']);
  expect(checked.out).toContain('hash-chain/hash');
});

test('scripts get the same as JSON', async () => {
  const { code, out, err } = await runCli(['selftest', passing, '--most', '1', '--checker', 'hash-chain', '--json']);
  const { checkers, mistakes } = JSON.parse(out);
  expect(checkers).toEqual([{ checker: 'hash-chain', mistakes: mistakes.length, found: mistakes.length, excused: 0 }]);
  expect(mistakes[0].duties[0]).toMatchObject({ checker: 'hash-chain', isFound: true });
  expect(err).toContain('NOTICED');
  expect(code).toBe(0);
});

test('the planted bugs of a system are run', async () => {
  const { code, out } = await runCli(['selftest', 'mutex-ledger', '--seeds', '1']);
  expect(out).toMatch(/^ {2}credit-forgotten +1 of 1 {3}money-conservation\/balance/m);
  expect(out).toContain('\nNOTICED  All bugs of mutex-ledger were found.\n');
  expect(code).toBe(0);
});

test('a planted bug that no rule speaks of is named', async () => {
  const { code, out } = await withCheckerSilenced('hash-chain', () =>
    runCli(['selftest', 'mutex-ledger', '--seeds', '1']),
  );
  expect(out).toMatch(/^ {2}genesis-differs +0 of 1 {3}hash-chain\/genesis \(never\)/m);
  expect(out).toContain('genesis-differs never broke hash-chain/genesis');
  expect(code).toBe(1);
});

test.each([
  ['nothing of that name', 'mutex-leger', 'Did you mean mutex-ledger?'],
  ['a name that would move the cursor', 'a\u001b[2Jb', 'called "a\\x1b[2Jb"'],
])('bad input: %s', async (_, name, message) => {
  const { code, out, err } = await runCli(['selftest', name]);
  expect(err).toContain(message);
  expect([code, out]).toEqual([2, '']);
});

test.each([
  ['a history that fails', () => simulate('mutant-genesis-differs'), 'does not: hash-chain/genesis'],
  ['an undecided one', () => readFileSync(UNDECIDED, 'utf8'), 'is undecided: hash-chain is undecided (vacuous)'],
  ['a torn one', () => simulate('reference-original-example').slice(0, 9_000), 'stops before its end'],
  ['one that was changed', () => simulate('reference-original-example').replace('"seen":3', '"seen":4'), 'are damaged'],
  ['a scenario', () => 'scenario: mine\nsystem: mutex-ledger\nworkload: {operations: 3}\n', 'this is a scenario'],
  ['a log of another tool', () => '{:process 0, :type :invoke, :f :txn, :value [[:r :x nil]]}', '(edn)'],
])('bad input: %s', async (_, contentOf, message) => {
  const file = join(folder, 'wrong.jsonl');
  writeFileSync(file, contentOf());
  const { code, out, err } = await runCli(['selftest', file, '--checker', 'hash-chain']);
  expect(err).toContain(message);
  expect([code, out]).toEqual([2, '']);
});
