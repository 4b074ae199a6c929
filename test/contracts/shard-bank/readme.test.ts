import { shardBank } from '../../../src/engine/catalog/shard-bank.js';
import { testSystemReadme } from '../../support/systems/readme-contract.js';

testSystemReadme(shardBank);
