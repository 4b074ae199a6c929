import { createFindings } from '../../checkers/core/findings.js';
import type { History } from '../history/history.js';

/** Creates a collector for a custom checker's findings. Violations may be added in any order; `done` sorts them. */
export function createPublicFindings(history: History) {
  const builder = createFindings(history);
  return {
    ...builder,
    /** An alias of `lazyViolation`. */
    tell: builder.lazyViolation,
    /** An alias of `reportedKeys`. */
    told: builder.reportedKeys,
  };
}
