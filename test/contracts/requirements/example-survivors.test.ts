import { BANK_SYSTEMS } from '../../../src/banks/registry.js';
import { listExampleMutantNames } from '../../campaigns/example-mutants.js';
import { ACCEPTED_SURVIVORS } from '../../campaigns/example-survivors.js';

test('every accepted survivor is a mutant of a current example node', () => {
  const names = new Set(Object.keys(BANK_SYSTEMS).flatMap(listExampleMutantNames));
  expect(Object.keys(ACCEPTED_SURVIVORS).filter((name) => !names.has(name))).toEqual([]);
});
