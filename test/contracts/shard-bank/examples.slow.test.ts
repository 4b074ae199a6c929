import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runScenario } from '../../../src/run/run.js';
import { withClientCommand } from '../../../src/scenario/overrides.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';

/** Tests the Python example node and client. They run as processes, so this takes a few seconds. */

const testWithPython = testWithLanguages('python');

let out: string;
beforeAll(() => {
  out = mkdtempSync(join(tmpdir(), 'touchstone-examples-'));
});
afterAll(() => rmSync(out, { recursive: true }));

const open = (file: string) => openScenario(join(PACKAGE_ROOT, file));

const CLIENT = 'examples/shard-bank/python/client.py';

testWithPython('Python clients crash between the two phases and restart, against reference nodes', async () => {
  const scenario = withClientCommand(open('examples/shard-bank/clients-fall.yaml'), [PYTHON, CLIENT]);
  expect(await runAndSummarize(scenario)).toEqual(PASSED_WITHOUT_REPLICAS);
});

testWithPython('catches a client that commits with only one vote', async () => {
  const copy = join(out, 'one_vote.py');
  copyFileSync(join(PACKAGE_ROOT, 'examples/link.py'), join(out, 'link.py'));
  writeFileSync(copy, readFileSync(join(PACKAGE_ROOT, CLIENT), 'utf8').replace('commits = all(', 'commits = any('));
  const scenario = open('scenarios/shard-bank/reference-two-nodes.yaml');
  const { verdict } = await runScenario(withClientCommand(scenario, [PYTHON, copy]), brokerOptions());
  expect(verdict.because).toMatch(
    /^atomic-commit\/phases: c1 sent n\d a commit for c1-3 before both clusters had voted for it/,
  );
});

testWithPython('a Python node crashes and restarts among reference nodes', async () => {
  expect(await runAndSummarize(open('examples/shard-bank/one-falls.yaml'))).toEqual({ ...PASSED, incarnationsOfN2: 2 });
});

/** Durability is not checked here, because only a simulated disk can be inspected. No two transfers overlap, so serializability is not either. */
const PASSED = {
  broken: undefined,
  rules: [],
  undecided: ['durability', 'serializability'],
  unmet: [],
  asExpected: true,
};

/** Clusters of one node have no replicas to compare. */
const PASSED_WITHOUT_REPLICAS = {
  ...PASSED,
  undecided: ['durability', 'replica-agreement', 'serializability'],
  incarnationsOfN2: 1,
};

const brokerOptions = () => ({ host: { kind: 'nats', broker: 'embedded' }, out }) as const;

async function runAndSummarize(scenario: Scenario) {
  const result = await runScenario(scenario, brokerOptions());
  const { broken, checks, unmet, asExpected, log } = result;
  const undecided = checks.filter(({ verdict }) => verdict === 'unknown').map(({ checker }) => checker);
  const incarnationsOfN2 = log?.processes.filter(({ participant }) => participant === 'n2').length;
  return { broken, rules: violatedRules(checks), undecided, unmet, asExpected, incarnationsOfN2 };
}
