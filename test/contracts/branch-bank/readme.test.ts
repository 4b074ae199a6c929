import { branchBank } from '../../../src/banks/branch-bank/system.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(branchBank);
