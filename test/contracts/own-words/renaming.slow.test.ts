/** The law of meanings: other names for every operation, field, message and event change no verdict, given the matching system file. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const DISGUISE = join(PACKAGE_ROOT, 'test/contracts/own-words/testdata/renaming/disguise.cjs');
const SEEDS = [1, 2, 3, 4];

const folder = mkdtempSync(join(tmpdir(), 'renaming-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** `naming` is the seed of the names. */
function simulate(name: string, naming: number, seed: number, bug: boolean) {
  const system = `./${name}-${naming}.cjs`;
  writeFileSync(join(folder, system), `module.exports = require(${JSON.stringify(DISGUISE)})('${name}', ${naming});`);
  const workload = { clients: 3, operations: 60, route: 'any' };
  const scenario = { system, seed, nodes: 3, config: { bug }, workload, network: { delay: { exponential: '5ms' } } };
  writeFileSync(join(folder, 'scenario.yaml'), JSON.stringify(scenario));
  const { verdict, checks } = runInSimulation(openScenario(join(folder, 'scenario.yaml')));
  return {
    verdict: verdict.verdict,
    rules: violatedRules(checks),
    checks: checks.map(({ checker, verdict, coverage }) => [checker, verdict, coverage.counts]),
    obligations: verdict.obligations.map(({ kind, state, required }) => `${kind} ${state} ${required}`).sort(),
  };
}

describe.each(['ledger', 'store', 'lock', 'snapshots'])('other names change no verdict of the %s', (name) => {
  test.each([
    ['correct', false, 'pass'],
    ['with its bug', true, 'fail'],
  ])('%s', (_title, bug, expected) => {
    const verdicts = SEEDS.map((seed) => {
      const original = simulate(name, 0, seed, bug);
      expect({ seed, ...simulate(name, seed, seed, bug) }).toEqual({ seed, ...original });
      return original.verdict;
    });
    expect(verdicts).toContain(expected);
    if (!bug) expect(verdicts).not.toContain('fail');
  });
});
