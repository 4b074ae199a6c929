import { join } from 'node:path';
import { openScenario } from '../../src/engine/run/open-scenario.js';
import { withSeed } from '../../src/engine/scenario/overrides.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import type { Campaign } from './campaign.js';
import { requireAllPass } from './require-all-pass.js';

/** Scenarios that the reference implementations must pass under any schedule. */
const SCENARIOS = [
  'bank/reference-random-faults.yaml',
  'branch-bank/reference-rough-links.yaml',
  'mutex-ledger/reference-rough-links.yaml',
  'paxos-bank/reference-all-weather.yaml',
  'snapshot-bank/reference-rough-links.yaml',
];

export const referenceCampaign: Campaign = {
  description: 'the reference implementations pass under heavy delay and partitions that hold messages back',
  seeds: 10_000,
  cases: () => SCENARIOS,
  scenario(name) {
    const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios', name));
    return (seed) => withSeed(scenario, seed);
  },
  findProblems: requireAllPass,
};
