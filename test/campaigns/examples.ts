import { basename, join } from 'node:path';
import { bundledScenarioFiles } from '../../src/app/scenario-files.js';
import { BANK_SYSTEMS } from '../../src/banks/registry.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { withNodeCommand, withSeed } from '../../src/scenario/overrides.js';
import type { Scenario } from '../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import type { Campaign } from './campaign.js';
import { requireAllPass } from './require-all-pass.js';

const PROGRAMS = { python: ['python3', 'node.py'], javascript: ['node', 'node.mjs'] } as const;

const SEEDS_WITH_RANDOM_FAULTS = 50;
const SEEDS_WITHOUT = 3;

/**
 * Looks for false accusations of correct nodes other than the reference implementations. A case is named
 * SYSTEM/LANGUAGE/SCENARIO, so `--only paxos-bank/`, `--only /python/` and `--only paxos-bank/python` select some.
 */
export const examplesCampaign: Campaign = {
  description: 'the Python and JavaScript examples pass every required reference scenario in simulation',
  seeds: SEEDS_WITH_RANDOM_FAULTS,
  seedsFor(name, seeds) {
    const hasRandomFaults = JSON.stringify(scenarioOf(name).source).includes('"random":');
    return hasRandomFaults ? seeds : Math.ceil((seeds * SEEDS_WITHOUT) / SEEDS_WITH_RANDOM_FAULTS);
  },
  shortCase: { name: 'bank/javascript/reference-partitions', seeds: 1 },
  cases: () =>
    Object.keys(BANK_SYSTEMS).flatMap((system) => {
      const references = bundledScenarioFiles(system)
        .filter((file) => basename(file).startsWith('reference-') && canExamplesRun(openScenario(file)))
        .map((file) => basename(file, '.yaml'));
      return Object.keys(PROGRAMS).flatMap((language) => references.map((name) => `${system}/${language}/${name}`));
    }),
  scenario(name) {
    const scenario = scenarioOf(name);
    return (seed) => withSeed(scenario, seed);
  },
  findProblems: requireAllPass,
};

/** The examples implement no optional feature. */
function canExamplesRun({ host, features }: Scenario): boolean {
  return host !== 'nats' && features === undefined;
}

function scenarioOf(name: string): Scenario {
  const [system, language, scenario] = name.split('/') as [string, keyof typeof PROGRAMS, string];
  const [interpreter, script] = PROGRAMS[language];
  const command = [interpreter, join(PACKAGE_ROOT, 'examples', system, language, script)];
  const opened = openScenario(join(PACKAGE_ROOT, 'scenarios', system, `${scenario}.yaml`));
  return withNodeCommand(opened, command, undefined, system === 'bank' ? 'stdio' : 'nats');
}
