import { checkSessionWriteOrder, ELSEWHERE_RULE, ORDER_RULE } from '../analysis/sessions/write-order.js';
import { type Checker, safetyRules } from '../core/checker.js';

/**
 * Monotonic writes (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994): if a write precedes
 * another in a session, any state that contains the second contains the first, on the same account or on any other.
 */
export const monotonicWrites: Checker = {
  name: 'monotonic-writes',
  says: "wherever a session's write is, its earlier writes are, too",
  rules: safetyRules({
    [ORDER_RULE]: "a session's write is applied only to a state that contains its earlier writes",
    [ELSEWHERE_RULE]:
      "no state shown to anybody contains a session's write without its earlier ones, whatever the account",
  }),
  needs: { pairs: 'a client that writes twice' },
  evidence: 'results tell in `seen` which writes they reflect',
  check: (history) => checkSessionWriteOrder(history, 'own'),
};
