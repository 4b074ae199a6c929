import { branchBank } from '../../../src/engine/catalog/branch-bank.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(branchBank);
