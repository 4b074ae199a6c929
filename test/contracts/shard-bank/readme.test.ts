import { shardBank } from '../../../src/systems/shard-bank/system.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(shardBank);
