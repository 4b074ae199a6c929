import { snapshotBank } from '../../../src/systems/snapshot-bank/system.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(snapshotBank);
