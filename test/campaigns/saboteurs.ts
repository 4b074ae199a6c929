import { createSeedTally, type SeedTally } from '../../src/features/search/explore/tally.js';
import { findWrongVerdict, SEARCH_CELLS, SEEDS_TO_FAIL, searchCell } from '../support/saboteurs/search-matrix.js';
import type { Blueprint } from '../support/saboteurs/systems/blueprint.js';
import { chooseBlueprint, chooseModelledBlueprint } from '../support/saboteurs/systems/choose-blueprint.js';
import { sabotageBlueprint } from '../support/saboteurs/systems/sabotages.js';
import { trySystem } from '../support/saboteurs/systems/try-system.js';
import type { Campaign } from './campaign.js';

const CELLS = new Map(SEARCH_CELLS.map((cell) => [cell.name, cell]));

/** For these cases, a seed is a system. */
const GENERATED = new Map<string, (seed: number) => Blueprint>([
  ['generated system that is correct', chooseBlueprint],
  ['generated system with a sabotage', (seed) => sabotageBlueprint(chooseBlueprint(seed), seed)],
  ['generated system that satisfies its model', chooseModelledBlueprint],
  ['generated system with a model and a sabotage', (seed) => sabotageBlueprint(chooseModelledBlueprint(seed), seed)],
]);

export const saboteursCampaign: Campaign = {
  description: 'built-in systems (at three time scales) and generated ones pass if correct, and fail if sabotaged',
  seeds: 50,
  seedsFor: (name, seeds) => (CELLS.get(name)?.mustPass === false ? SEEDS_TO_FAIL : seeds),
  shortCase: { name: 'echo node that truncates replies (timers x10)', seeds: 2 },
  cases: () => [...GENERATED.keys(), ...CELLS.keys()],
  runRange: async (name, first, count) =>
    CELLS.has(name) ? searchCell(CELLS.get(name)!, first, count) : await trySystems(GENERATED.get(name)!, first, count),
  findProblems: (name, tally) =>
    CELLS.has(name) ? findWrongVerdict(CELLS.get(name)!, tally) : Object.keys(tally.unmet),
};

async function trySystems(systemOf: (seed: number) => Blueprint, first: number, count: number): Promise<SeedTally> {
  const tally = createSeedTally();
  for (let seed = first; seed < first + count; seed++) {
    const { outcome, wrongVerdict } = await trySystem(systemOf(seed));
    tally.runs++;
    if (outcome === 'as expected') tally.pass++;
    else if (outcome !== 'not as expected') tally.unknown++;
    if (wrongVerdict !== undefined)
      tally.unmet[`seed ${seed}: ${wrongVerdict}`] = { runs: 1, seeds: [seed], summary: wrongVerdict };
  }
  return tally;
}
