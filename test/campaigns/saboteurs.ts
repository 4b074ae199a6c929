import { findWrongVerdict, SEARCH_CELLS, SEEDS_TO_FAIL, searchCell } from '../support/saboteurs/search-matrix.js';
import type { Campaign } from './campaign.js';

const CELLS = new Map(SEARCH_CELLS.map((cell) => [cell.name, cell]));

export const saboteursCampaign: Campaign = {
  description: 'the search of every system passes its correct node and fails each saboteur, at three time scales',
  seeds: 50,
  minSeeds: 8,
  // CI gets its part of the matrix from test/features/search/saboteurs.slow.test.ts.
  sampleSize: 1,
  seedsFor: (name, seeds) => (CELLS.get(name)!.mustPass ? seeds : SEEDS_TO_FAIL),
  cases: () => [...CELLS.keys()],
  runRange: async (name, first, count) => searchCell(CELLS.get(name)!, first, count),
  findProblems: (name, tally) => findWrongVerdict(CELLS.get(name)!, tally),
};
