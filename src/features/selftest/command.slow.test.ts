import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { withCheckerSilenced } from '../../../test/support/selftest/silence-checker.js';
import { openScenario } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { MutationAttempt } from './run-mutations.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-selftest-'));
const UNDECIDED = join(PACKAGE_ROOT, 'checkers/more/hash-chain/testdata/unknown-vacuous-blocks.jsonl');
const passing = join(folder, 'passing.jsonl');

/** Simulates a mutex-ledger scenario and returns its history. */
function simulate(name: string): string {
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger', `${name}.yaml`));
  return Buffer.from(runInSimulation(scenario).bytes!).toString();
}

beforeAll(() => writeFileSync(passing, simulate('reference-original-example')));
afterAll(() => rmSync(folder, { recursive: true }));

test("prints each checker's detection rate for a passing history", async () => {
  const { code, out, err } = await runCli(['selftest', passing, '--max', '1']);
  expect(err).toBe('');
  expect(out).toMatch(/^ {2}\d+ mutations of \d+ kinds, one per copy of the history, in \d+\.\d s$/m);
  expect(out).toMatch(/^ {2}hash-chain {10}100\.0% {2}detected (\d+) of \1$/m);
  expect(out).toMatch(/^DETECTED {2}Every mutation was detected by the responsible checkers\.\n/);
  expect(out).toContain(`rerun    npx touchstone selftest ${passing} --max 1 --seed 1\n`);
  expect(code).toBe(0);
});

test('reports a surviving mutation with the reason and a saved history', async () => {
  const out = join(folder, 'survivors');
  const args = ['selftest', passing, '--max', '1', '--checker', 'hash-chain', 'protocol', '--out', out];
  const result = await withCheckerSilenced('hash-chain', () => runCli(args));
  expect(result.out).toMatch(/^ {2}hash-chain {4}0\.0% {2}detected 0 of \d+$/m);
  expect(result.out).toMatch(/^ {2}\d\. hash-chain missed block-altered {2}1 of 1$/m);
  expect(result.out.replace(/\s+/g, ' ')).toContain(
    `reason unknown; hash-chain/hash requires that ${CHECKERS['hash-chain']!.rules.hash!.says}`,
  );
  expect(result.out).toMatch(/^SURVIVED {2}.*block-altered \(hash-chain\)/m);
  expect(result.code).toBe(1);

  const [kept] = readdirSync(out).filter((name) => name.startsWith('block-altered'));
  expect(result.out).toContain(`history  ${join(out, kept!)}`);
  const checked = await runCli(['check', join(out, kept!), '--checker', 'hash-chain']);
  expect(checked.out).toContain('hash-chain/hash');
});

test('--json prints the same results as one document', async () => {
  const { code, out, err } = await runCli(['selftest', passing, '--max', '1', '--checker', 'hash-chain', '--json']);
  const { checkers, mutations } = JSON.parse(out);
  expect(checkers).toEqual([
    { checker: 'hash-chain', mutations: mutations.length, found: mutations.length, badEvidence: 0, excused: 0 },
  ]);
  expect(mutations[0].detections[0]).toMatchObject({ checker: 'hash-chain', isFound: true });
  expect(err).toContain('DETECTED');
  expect(code).toBe(0);
});

test('says which mutations were detected as bad evidence rather than as violations', async () => {
  const args = ['selftest', passing, '--max', '1', '--checker', 'mutual-exclusion', 'hash-chain', '--json'];
  const { out, err } = await runCli(args);
  const { checkers, mutations } = JSON.parse(out);
  const [{ found, badEvidence }] = checkers;
  expect(badEvidence).toBeGreaterThan(0);
  expect(badEvidence).toBeLessThan(found);
  expect(err).toContain(`detected ${found} of ${found} (${badEvidence} as bad evidence)`);
  const { mutation } = mutations.find(({ detections }: MutationAttempt) => detections[0]!.isBadEvidence);
  expect(err.split('Detected as bad evidence, not as a violation')[1]).toContain(`${mutation} (mutual-exclusion)`);
});

test("runs a system's mutants", async () => {
  const { code, out } = await runCli(['selftest', 'mutex-ledger', '--seeds', '1']);
  expect(out).toMatch(/^ {2}credit-forgotten +1 of 1 {3}money-conservation\/balance/m);
  expect(out).toMatch(/^DETECTED {2}All mutants of mutex-ledger were detected\.\n/);
  expect(code).toBe(0);
});

test('reports a mutant that no checker detects', async () => {
  const { code, out } = await withCheckerSilenced('hash-chain', () =>
    runCli(['selftest', 'mutex-ledger', '--seeds', '1']),
  );
  expect(out).toMatch(/^ {2}genesis-differs +0 of 1 {3}hash-chain\/genesis \(never\)/m);
  expect(out.replace(/\s+/g, ' ')).toContain('genesis-differs never violated hash-chain/genesis');
  expect(code).toBe(1);
});

test.each([
  ['an unknown name', 'mutex-leger', 'Did you mean mutex-ledger?'],
  ['a name with a control sequence, which it escapes', 'a\u001b[2Jb', '"a\\x1b[2Jb" is neither'],
])('rejects %s', async (_, name, message) => {
  const { code, out, err } = await runCli(['selftest', name]);
  expect(err).toContain(message);
  expect([code, out]).toEqual([2, '']);
});

test.each([
  ['a failing history', () => simulate('mutant-genesis-differs'), 'fails: hash-chain/genesis'],
  [
    'an undecided history',
    () => readFileSync(UNDECIDED, 'utf8'),
    'is undecided: the verdict of hash-chain is unknown (vacuous)',
  ],
  ['a truncated history', () => simulate('reference-original-example').slice(0, 9_000), 'is truncated'],
  ['an edited history', () => simulate('reference-original-example').replace('"seen":3', '"seen":4'), 'are corrupt'],
  ['a scenario', () => 'scenario: mine\nsystem: mutex-ledger\nworkload: {operations: 3}\n', 'this file is a scenario'],
  ["another tool's log", () => '{:process 0, :type :invoke, :f :txn, :value [[:r :x nil]]}', '(edn)'],
])('rejects %s', async (_, contentOf, message) => {
  const file = join(folder, 'wrong.jsonl');
  writeFileSync(file, contentOf());
  const { code, out, err } = await runCli(['selftest', file, '--checker', 'hash-chain']);
  expect(err).toContain(message);
  expect([code, out]).toEqual([2, '']);
});
