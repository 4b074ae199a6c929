import { type Checker, checkByMethods, type Method, safetyRules } from '../../base/checker.js';
import { checkLedgerCausality, isLedgerOfBalances } from '../../engines/bank/causality/check.js';
import { checkStore, isStoreHistory } from '../../engines/stores/check.js';
import { checkSessionWriteOrder, ELSEWHERE_RULE, ORDER_RULE } from '../../engines/versions/write-order.js';

const METHODS: readonly Method[] = [
  {
    evidence: 'reads and writes of a store',
    applies: isStoreHistory,
    check: (history) => checkStore(history, monotonicWrites),
  },
  {
    evidence: "balances alone in a ledger's replies",
    applies: isLedgerOfBalances,
    check: (history) => checkLedgerCausality(history, 'monotonic-writes'),
  },
  {
    evidence: 'versions, write sets or balances in the replies of any other system',
    applies: () => true,
    check: (history) => checkSessionWriteOrder(history, 'own'),
  },
];

/**
 * Monotonic writes (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994): if one write
 * precedes another in a session, every state that contains the second must contain the first, even if their accounts
 * differ.
 */
export const monotonicWrites: Checker = {
  name: 'monotonic-writes',
  says: "every state that contains a session's write also contains that session's earlier writes",
  rules: safetyRules({
    [ORDER_RULE]: 'a write is applied only to a state that contains the earlier writes of its session',
    [ELSEWHERE_RULE]:
      'no observed state contains a write without the earlier writes of its session, including writes to other accounts',
  }),
  needs: { pairs: 'a client that writes twice' },
  evidence: 'results list the writes that they reflect in `seen`',
  methods: METHODS,
  check: checkByMethods(METHODS),
};
