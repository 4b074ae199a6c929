import type { Requirement } from '../../../history/requirement.js';
import type { RequirementResult } from '../../../report/requirements.js';
import type { System } from '../../../system/system.js';

/** A requirement of the user's specification that is not shown to be tested. The field names appear in `selftest --json`. */
export interface RequirementGap extends Pick<Requirement, 'name' | 'level'> {
  lacks: ('scenario' | 'mutant')[];
  /** Why no run tested it, if it lacks a scenario. */
  why?: string;
  /** False for a `should`, and for a requirement that says why no run can observe it. */
  isFailure: boolean;
  isExcused: boolean;
}

/** `results` are those of the reference, which has passed. */
export function listRequirementGaps(
  { ownRequirements = [], mutants }: System,
  results: readonly RequirementResult[],
): RequirementGap[] {
  return ownRequirements.flatMap(({ name, level, whyUntested, transport }) => {
    const result = results.find((one) => one.name === name);
    const excuse = whyUntested ?? (result === undefined ? `it applies only to the transport ${transport}` : undefined);
    const why = excuse ?? (result?.status === 'not-tested' ? result.why : undefined);
    const hasMutant = Object.values(mutants).some(({ breaks }) => breaks === name);
    const lacks = [...(why === undefined ? [] : ['scenario' as const]), ...(hasMutant ? [] : ['mutant' as const])];
    const isExcused = excuse !== undefined;
    const isFailure = level === 'must' && !isExcused;
    return lacks.length === 0 ? [] : { name, level, lacks, ...(why !== undefined && { why }), isFailure, isExcused };
  });
}
