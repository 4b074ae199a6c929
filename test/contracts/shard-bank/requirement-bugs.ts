import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

export const SHARD_REQUIREMENT_BUGS: RequirementBugs = {};
