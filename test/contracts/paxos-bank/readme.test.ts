import { paxosBank } from '../../../src/banks/paxos-bank/system.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(paxosBank);
