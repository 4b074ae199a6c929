import { type Checker, checkByMethods, type Method, safetyRules } from '../../base/checker.js';
import { checkLedgerCausality, isLedgerOfBalances } from '../../engines/bank/causality/check.js';
import { checkStore, isStoreHistory } from '../../engines/stores/check.js';
import { checkSessionWriteOrder, ELSEWHERE_RULE, ORDER_RULE } from '../../engines/versions/write-order.js';

const METHODS: readonly Method[] = [
  {
    evidence: 'reads and writes of a store',
    applies: isStoreHistory,
    check: (history) => checkStore(history, writesFollowReads),
  },
  {
    evidence: "balances alone in a ledger's replies",
    applies: isLedgerOfBalances,
    check: (history) => checkLedgerCausality(history, 'writes-follow-reads'),
  },
  {
    evidence: 'versions, write sets or balances in the replies of any other system',
    applies: () => true,
    check: (history) => checkSessionWriteOrder(history, 'observed'),
  },
];

/**
 * Writes follow reads (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994): if a session
 * writes after a read, every state that contains the write must also contain the writes that the read observed.
 */
export const writesFollowReads: Checker = {
  name: 'writes-follow-reads',
  says: "every state that contains a session's write also contains the writes that the session had observed before it",
  rules: safetyRules({
    [ORDER_RULE]: 'a write is applied only to a state that contains all writes that its session had observed',
    [ELSEWHERE_RULE]: 'no observed state contains a write without the writes that its session had observed before it',
  }),
  needs: { pairs: 'a client that writes after it has read' },
  evidence: 'results list the writes that they reflect in `seen`',
  methods: METHODS,
  check: checkByMethods(METHODS),
};
