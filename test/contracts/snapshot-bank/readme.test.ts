import { snapshotBank } from '../../../src/banks/snapshot-bank/system.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(snapshotBank);
