import { paxosBank } from '../../../src/banks/paxos-bank/system.js';
import { testRequirementBugs } from '../../support/systems/requirement-bugs.js';
import { PAXOS_REQUIREMENT_BUGS } from './requirement-bugs.js';

testRequirementBugs(paxosBank, PAXOS_REQUIREMENT_BUGS);
