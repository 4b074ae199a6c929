import { RECOVERY_SABOTEURS } from '../../support/saboteurs/recovery-saboteurs.js';
import { findWrongVerdict, SEARCH_CELLS, SEEDS_TO_FAIL, searchCell } from '../../support/saboteurs/search-matrix.js';

// The part of the matrix that depends most on timers. The campaign `saboteurs` runs all of it.

/** One system whose replicas converge, and one whose replicas agree on an order. */
const SYSTEMS = ['broadcast', 'lin-kv'];
const BEHAVIORS = ['is correct', ...Object.keys(RECOVERY_SABOTEURS)];
const SEEDS_TO_PASS = 6;
const FACTORS = [1, 10, 100];

/** The behaviors take turns in their system and their time scale. */
const cells = SEARCH_CELLS.filter(({ system, behavior, factor }) => {
  const row = BEHAVIORS.indexOf(behavior);
  const column = (row + 1) % SYSTEMS.length;
  return row >= 0 && system === SYSTEMS[column] && factor === FACTORS[(row + 2 * column) % FACTORS.length];
});

for (const cell of cells)
  test(`a ${cell.name} ${cell.mustPass ? 'passes' : 'fails'} the search`, () => {
    const tally = searchCell(cell, 1, cell.mustPass ? SEEDS_TO_PASS : SEEDS_TO_FAIL);
    expect(findWrongVerdict(cell, tally)).toEqual([]);
  });
