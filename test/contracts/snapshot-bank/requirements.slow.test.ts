import { snapshotBank } from '../../../src/banks/snapshot-bank/system.js';
import { testRequirementBugs } from '../../support/systems/requirement-bugs.js';
import { SNAPSHOT_REQUIREMENT_BUGS } from './requirement-bugs.js';

testRequirementBugs(snapshotBank, SNAPSHOT_REQUIREMENT_BUGS);
