import { mutexLedger } from '../../../src/banks/mutex-ledger/system.js';
import { testRequirementBugs } from '../../support/systems/requirement-bugs.js';
import { LEDGER_REQUIREMENT_BUGS } from './requirement-bugs.js';

testRequirementBugs(mutexLedger, LEDGER_REQUIREMENT_BUGS);
