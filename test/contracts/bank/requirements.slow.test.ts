import { bank } from '../../../src/banks/bank/system.js';
import { testRequirementBugs } from '../../support/systems/requirement-bugs.js';
import { BANK_REQUIREMENT_BUGS } from './requirement-bugs.js';

testRequirementBugs(bank, BANK_REQUIREMENT_BUGS);
