import { checkSessionWriteOrder, ELSEWHERE_RULE, ORDER_RULE } from '../analysis/sessions/write-order.js';
import { type Checker, safetyRules } from '../core/checker.js';

/**
 * Writes follow reads (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994): if a session
 * writes after it has read, any state that contains the write contains what it had read.
 */
export const writesFollowReads: Checker = {
  name: 'writes-follow-reads',
  says: "wherever a session's write is, what the session had been shown before is, too",
  rules: safetyRules({
    [ORDER_RULE]: 'a write is applied only to a state that contains what its session had been shown',
    [ELSEWHERE_RULE]: 'no state shown to anybody contains a write without what its session had been shown before it',
  }),
  needs: { pairs: 'a client that writes after it has read' },
  evidence: 'results tell in `seen` which writes they reflect',
  check: (history) => checkSessionWriteOrder(history, 'shown'),
};
