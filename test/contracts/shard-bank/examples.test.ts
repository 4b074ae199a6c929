import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runScenario } from '../../../src/run/run.js';
import { withClientCommand, withNodeCommand } from '../../../src/scenario/overrides.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { PYTHON, testWithLanguages } from '../../support/examples/languages.js';

/** A node and a client in Python, written from these specs. They are processes, so this takes a few seconds. */

const testWithPython = testWithLanguages('python');

let out: string;
beforeAll(() => {
  out = mkdtempSync(join(tmpdir(), 'touchstone-examples-'));
});
afterAll(() => rmSync(out, { recursive: true }));

const open = (file: string) => openScenario(join(PACKAGE_ROOT, file));

const NODE = [PYTHON, 'examples/shard-bank/python/node.py'];
const CLIENT = 'examples/shard-bank/python/client.py';

testWithPython('nine of them lead in turn, and pay between their clusters', async () => {
  const scenario = open('scenarios/shard-bank/reference-contact-servers.yaml');
  expect(await runAndSummarize(withNodeCommand(scenario, NODE))).toEqual({ ...PASSED, livesOfN2: 1 });
});

testWithPython('a client coordinates payments between them', async () => {
  const scenario = withNodeCommand(open('scenarios/shard-bank/reference-two-nodes.yaml'), NODE);
  expect(await runAndSummarize(withClientCommand(scenario, [PYTHON, CLIENT]))).toEqual(PASSED_WITHOUT_REPLICAS);
});

testWithPython('clients fall between the phases of payments among reference nodes, and come back', async () => {
  const scenario = withClientCommand(open('examples/shard-bank/clients-fall.yaml'), [PYTHON, CLIENT]);
  expect(await runAndSummarize(scenario)).toEqual(PASSED_WITHOUT_REPLICAS);
});

testWithPython('a client that commits with one vote is found out', async () => {
  const copy = join(out, 'one_vote.py');
  copyFileSync(join(PACKAGE_ROOT, 'examples/link.py'), join(out, 'link.py'));
  writeFileSync(copy, readFileSync(join(PACKAGE_ROOT, CLIENT), 'utf8').replace('commits = all(', 'commits = any('));
  const scenario = open('scenarios/shard-bank/reference-two-nodes.yaml');
  const { verdict } = await runScenario(withClientCommand(scenario, [PYTHON, copy]), brokerOptions());
  expect(verdict.because).toMatch(
    /^atomic-commit\/phases: c1 told n\d to commit c1-3 before both groups had voted for it/,
  );
});

testWithPython('one falls among reference nodes, and comes back', async () => {
  expect(await runAndSummarize(open('examples/shard-bank/one-falls.yaml'))).toEqual({ ...PASSED, livesOfN2: 2 });
});

/** Only a simulated disk can be looked at: durability is not judged here. */
const PASSED = { broken: undefined, rules: [], undecided: ['durability'], unmet: [], asExpected: true };

/** Clusters of one node have no copies to compare. */
const PASSED_WITHOUT_REPLICAS = { ...PASSED, undecided: ['durability', 'replica-agreement'], livesOfN2: 1 };

const brokerOptions = () => ({ host: { kind: 'nats', broker: 'embedded' }, out }) as const;

async function runAndSummarize(scenario: Scenario) {
  const result = await runScenario(scenario, brokerOptions());
  const { broken, checks, unmet, asExpected, log } = result;
  const undecided = checks.filter(({ verdict }) => verdict === 'unknown').map(({ checker }) => checker);
  const livesOfN2 = log?.processes.filter(({ participant }) => participant === 'n2').length;
  return { broken, rules: violatedRules(checks), undecided, unmet, asExpected, livesOfN2 };
}
