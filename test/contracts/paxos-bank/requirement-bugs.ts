import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';

export const PAXOS_REQUIREMENT_BUGS: RequirementBugs = {};
