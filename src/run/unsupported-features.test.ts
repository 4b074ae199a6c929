import { join } from 'node:path';
import { parseScenario } from '../scenario/parse.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { checkInSimulation } from './simulate-in-memory.js';
import { findUnsupportedFeature } from './unsupported-features.js';

/** Runs one step on a reference node and an example node, which does not implement migration. */
function runWithExample(step: object) {
  const command = [process.execPath, join(PACKAGE_ROOT, 'examples/paxos-bank/javascript/node.mjs')];
  const document = {
    scenario: 's',
    system: 'paxos-bank',
    nodes: { count: 2, n2: { run: { command } } },
    config: { clusters: 2, items: 4 },
    steps: [{ client: 'c1', do: { transfer: { from: 1, to: 2, amount: 1 } }, expect: 'ok' }, step],
    finally: { balances: { 1: 9 } },
  };
  return checkInSimulation(parseScenario(JSON.stringify(document), 's.json', SCENARIO_CONTEXT));
}

test('a scenario that migrates sends no request if a node lacks the feature, and its verdict is unknown', () => {
  const { log, verdict, unmet } = runWithExample({ move: { accounts: [1], to: 'g2' }, expect: 'ok' });
  expect(verdict).toMatchObject({
    verdict: 'unknown',
    because: 'the scenario needs migration, but n2 did not list "migration" under "features" in init_ok',
  });
  expect([findUnsupportedFeature(log!), unmet]).toEqual(['migration', []]);
  expect(log!.types.filter((type) => /transfer|migrate/.test(type))).toEqual([]);
});

test('a plan needs no feature', () => {
  const { log, asExpected } = runWithExample({ reshard: { planOnly: true } });
  expect([findUnsupportedFeature(log!), asExpected]).toEqual([undefined, true]);
});
