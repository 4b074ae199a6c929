import { paxosBank } from '../../../src/systems/paxos-bank/system.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(paxosBank);
