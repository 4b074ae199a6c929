import { shardBank } from '../../../src/banks/shard-bank/system.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(shardBank);
