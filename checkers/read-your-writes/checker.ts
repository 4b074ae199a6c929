import { type Checker, checkByMethods, type Method, safetyRules } from '../base/checker.js';
import { checkBankFreshness } from '../engines/bank/freshness.js';
import { createModelMethod } from '../engines/models/check.js';
import { checkOwnWritesWithModel } from '../engines/models/prefix-reads.js';
import { checkStore, isStoreHistory } from '../engines/stores/check.js';
import { isOpenBank } from '../evidence/calls/open-bank.js';
import { checkOwnWrites } from './own-writes.js';

const METHODS: readonly Method[] = [
  {
    evidence: 'reads and writes of a store',
    applies: isStoreHistory,
    check: (history) => checkStore(history, readYourWrites),
  },
  {
    evidence: "balances in a ledger's replies",
    applies: ({ header }) => isOpenBank(header),
    check: (history) =>
      checkBankFreshness(history, {
        scope: 'session',
        after: ['applied'],
        rules: { read: 'stale-read', refused: 'stale-refusal' },
        counter: 'pairs',
      }),
  },
  {
    evidence: 'versions, write sets or balances in the replies of any other system',
    applies: () => true,
    check: (history) => checkOwnWrites(history, Object.keys(readYourWrites.rules)),
  },
];

/**
 * Read your writes (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994): a read must
 * contain all earlier writes of its session. A write with an unknown outcome is not required.
 */
export const readYourWrites: Checker = {
  name: 'read-your-writes',
  says: "a client's read contains all its earlier writes in the same session, at any node",
  rules: safetyRules({
    'stale-read': "a read contains the session's own earlier writes",
    'stale-refusal': "a withdrawal is refused only on a state that contains the session's own earlier writes",
  }),
  needs: { pairs: 'a client that reads after it has written' },
  evidence: 'results list the writes that they reflect in `seen`',
  methods: METHODS,
  modelMethod: createModelMethod(() => readYourWrites, checkOwnWritesWithModel),
  check: checkByMethods(METHODS),
};
