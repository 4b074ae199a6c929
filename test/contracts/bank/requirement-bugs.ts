import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

export const BANK_REQUIREMENT_BUGS: RequirementBugs = {};
