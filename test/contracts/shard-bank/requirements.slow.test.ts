import { shardBank } from '../../../src/banks/shard-bank/system.js';
import { testRequirementBugs } from '../../support/systems/requirement-bugs.js';
import { SHARD_REQUIREMENT_BUGS } from './requirement-bugs.js';

testRequirementBugs(shardBank, SHARD_REQUIREMENT_BUGS);
