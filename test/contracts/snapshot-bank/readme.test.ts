import { snapshotBank } from '../../../src/engine/catalog/snapshot-bank.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(snapshotBank);
