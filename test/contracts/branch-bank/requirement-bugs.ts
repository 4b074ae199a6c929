import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

export const BRANCH_REQUIREMENT_BUGS: RequirementBugs = {};
