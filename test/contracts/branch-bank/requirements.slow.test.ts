import { branchBank } from '../../../src/banks/branch-bank/system.js';
import { testRequirementBugs } from '../../support/systems/requirement-bugs.js';
import { BRANCH_REQUIREMENT_BUGS } from './requirement-bugs.js';

testRequirementBugs(branchBank, BRANCH_REQUIREMENT_BUGS);
