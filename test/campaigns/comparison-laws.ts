import { CATALOG } from '../support/fake-service/catalog.js';
import {
  combineLaws,
  findWrongVerdict,
  STYLE_LAWS,
  type StyleChange,
  selectVariant,
} from '../support/fake-service/laws.js';
import type { Campaign } from './campaign.js';
import { requireAllPass, tallyProblems } from './require-all-pass.js';

const ONE_SERVICE = 'combined, on one service';
const CASES: Readonly<Record<string, StyleChange>> = {
  ...Object.fromEntries(Object.entries(STYLE_LAWS).map(([law, variants]) => [law, selectVariant(variants)])),
  combined: combineLaws,
  [ONE_SERVICE]: combineLaws,
};

/** Each case is a law of the comparison. A seed runs every fake service of the catalog in one style of that law. */
export const comparisonLawsCampaign: Campaign = {
  description: 'a fake service keeps its verdict in the comparison when its style changes',
  seeds: 20,
  shortCase: { name: ONE_SERVICE, seeds: 1 },
  cases: () => Object.keys(CASES),
  runSeed: (name) => (seed) => {
    const services = name === ONE_SERVICE ? [CATALOG[seed % CATALOG.length]] : CATALOG;
    const wrong = services.flatMap((service) => findWrongVerdict(service, seed, CASES[name]));
    return tallyProblems(seed, 1, wrong.length === 0 ? [] : [wrong.join('\n')]);
  },
  findProblems: requireAllPass,
};
