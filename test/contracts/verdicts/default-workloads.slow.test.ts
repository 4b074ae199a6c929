/** Under the README's workload, a mutant that breaks one of the README's six properties does not get away with a pass for it. */

import { join } from 'node:path';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { openScenario, RECORDED_SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withSeed } from '../../../src/scenario/overrides.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const PROPERTIES = [
  ['causal-delivery', 'branch-bank'],
  ['read-your-writes', 'branch-bank'],
  ['snapshot-consistency', 'snapshot-bank'],
  ['mutual-exclusion', 'mutex-ledger'],
  ['serializability', 'shard-bank'],
  // Every mutant of `bank` that loses money needs a fault.
  ['money-conservation', 'branch-bank'],
  ['money-conservation', 'snapshot-bank'],
  ['money-conservation', 'mutex-ledger'],
];
const MAX_SEEDS = 20;
/** This rule is about invalid requests, which only a step can send. */
const INVALID_REQUEST_RULE = 'money-conservation/impossible-transfer';

const openMutantScenario = (system: string, mutant: string) =>
  openScenario(join(PACKAGE_ROOT, 'scenarios', system, `mutant-${mutant}.yaml`));

/** A hazard such as reordering can also come from the network, so only faults that lose, repeat or stop something count. */
function needsFault(system: string, mutant: string): boolean {
  const { faults = [], steps = [] } = Object(openMutantScenario(system, mutant).source);
  const all: object[] = [...faults, ...steps.flatMap((step: { fault?: object }) => step.fault ?? [])];
  return all.some((fault) => !('delay' in fault));
}

describe.each(PROPERTIES)('%s in %s', (checker, system) => {
  const isOfProperty = (rule: string) => rule.startsWith(`${checker}/`) && rule !== INVALID_REQUEST_RULE;
  const mutants = Object.entries(SYSTEMS[system].mutants)
    .filter(([name, { kills }]) => kills.some(isOfProperty) && !needsFault(system, name))
    .map(([name]) => name);

  test('has a mutant that needs no fault', () => expect(mutants).not.toEqual([]));

  test.each(mutants)('%s fails on some seed, or passes the check on none', (mutant) => {
    // Some bugs are in code that only the mutant's own deployment runs, such as that for late nodes or a second cluster.
    const { nodes, config } = Object(openMutantScenario(system, mutant).source);
    const fields = { system, nodes, config, workload: { clients: 3, operations: 30 } };
    const scenario = parseScenario(JSON.stringify(fields), 'scenario.yaml', RECORDED_SCENARIO_CONTEXT);
    const passingSeeds: number[] = [];
    for (let seed = 1; seed <= MAX_SEEDS; seed++) {
      const { verdict, checks } = checkInSimulation(withSeed(scenario, seed));
      if (verdict.verdict === 'fail') return;
      if (checks.find((check) => check.checker === checker)!.verdict === 'pass') passingSeeds.push(seed);
    }
    expect(passingSeeds).toEqual([]);
  });
});
