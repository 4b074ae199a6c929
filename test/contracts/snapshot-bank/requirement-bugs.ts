import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

export const SNAPSHOT_REQUIREMENT_BUGS: RequirementBugs = {};
