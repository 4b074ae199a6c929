import { paxosBank } from '../../../src/engine/catalog/paxos-bank.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(paxosBank);
