import { bank } from '../../../src/banks/bank/system.js';
import { BANK_LEVEL_NAMES } from '../../../src/history/bank-consistency.js';
import { readSystemReadme, testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(bank);

test('the README lists every name of a consistency level', () => {
  const readme = readSystemReadme('bank');
  expect(Object.keys(BANK_LEVEL_NAMES).filter((name) => !readme.includes(`\`${name}\``))).toEqual([]);
});
