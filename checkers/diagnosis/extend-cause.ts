import type { Explanation } from '../base/findings.js';

/**
 * Appends a deeper cause, if one is known, to a cause. The result is still a clause without a final period, so it can be
 * passed to `withCause`. The steps of the deeper cause are inserted before the last step.
 */
export function extendCause(deeper: Explanation | undefined, ...[clause, ...steps]: Explanation): Explanation {
  if (deeper === undefined) return [clause, ...steps];
  const [deeperClause, ...deeperSteps] = deeper;
  return [`${clause}; ${deeperClause}`, ...steps.slice(0, -1), ...deeperSteps, ...steps.slice(-1)];
}
