import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { BANK_SYSTEMS } from '../../src/banks/registry.js';
import { tallyRun } from '../../src/features/search/explore/tally.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { withSeed } from '../../src/scenario/overrides.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runTwice } from '../support/run-twice.js';
import type { Campaign } from './campaign.js';
import { requireAllPass } from './require-all-pass.js';

const FOLDER = join(PACKAGE_ROOT, 'scenarios');

/** The test suite runs each reference scenario with its own seed. This campaign checks the same on many seeds. */
export const scenariosCampaign: Campaign = {
  description: 'every reference scenario passes on any seed, and two runs of a seed produce identical histories',
  seeds: 100,
  shortCase: { name: 'bank/reference-retries.yaml', seeds: 1 },
  cases: () =>
    Object.keys(BANK_SYSTEMS).flatMap((system) =>
      readdirSync(join(FOLDER, system))
        .filter((file) => file.startsWith('reference-'))
        .map((file) => `${system}/${file}`),
    ),
  runSeed(name) {
    const scenario = openScenario(join(FOLDER, name));
    return (seed) => {
      const { result, divergence } = runTwice(withSeed(scenario, seed));
      const tally = tallyRun(result);
      if (divergence === undefined) return tally;
      const because = `two runs differ at event ${divergence.row} of ${divergence.node}`;
      return { ...tally, pass: 0, firstNonPass: { seed, because } };
    };
  },
  findProblems: requireAllPass,
};
