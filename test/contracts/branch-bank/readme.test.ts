import { branchBank } from '../../../src/systems/branch-bank/system.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(branchBank);
