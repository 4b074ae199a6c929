import type { History } from '../../../src/history/history.js';
import { type Checker, checkByMethods, type Findings, type Method, safetyRules } from '../../base/checker.js';
import { step } from '../../base/findings.js';
import { checkBankFreshness } from '../../engines/bank/freshness.js';
import { checkStore, isStoreHistory } from '../../engines/stores/check.js';
import { followSessions } from '../../engines/versions/check.js';
import {
  createSessionFindings,
  describeSessionWrite,
  formatSessionResult,
  sessionClientOf,
  sessionNodeOf,
} from '../../engines/versions/findings.js';
import { lastStepObserving, sessionAnalysisOf } from '../../engines/versions/log.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';

const METHODS: readonly Method[] = [
  {
    evidence: 'reads and writes of a store',
    applies: isStoreHistory,
    check: (history) => checkStore(history, monotonicReads),
  },
  {
    evidence: "balances in a ledger's replies",
    applies: ({ header }) => isOpenBank(header),
    check: (history) =>
      checkBankFreshness(history, {
        scope: 'session',
        after: ['read'],
        rules: { read: 'went-back' },
        counter: 'pairs',
      }),
  },
  {
    evidence: 'versions, write sets or balances in the replies of any other system',
    applies: () => true,
    check: checkObservedWrites,
  },
];

/**
 * Monotonic reads (Terry et al. 1994): once a session has observed a write, all its later reads must contain that
 * write. A write's result counts as an observation of the state that it was applied to. Whether that state contains
 * the session's earlier writes and observations is left to monotonic-writes and writes-follow-reads.
 */
export const monotonicReads: Checker = {
  name: 'monotonic-reads',
  says: 'once a client has observed a write, its later reads in the same session contain that write, at any node',
  rules: safetyRules({ 'went-back': 'a read contains every write that an earlier read in the same session contained' }),
  needs: { pairs: 'a client that reads twice' },
  evidence: 'results list the writes that they reflect in `seen`',
  methods: METHODS,
  check: checkByMethods(METHODS),
};

/** Follows each session, and compares the writes that it has observed with those that each later read reflects. */
function checkObservedWrites(history: History): Findings {
  const log = sessionAnalysisOf(history);
  const { end } = log.operations;
  const findings = createSessionFindings(log);
  const coverage = followSessions(log, 'observed', 'reads', (read, missing) => {
    findings.reportMissing('went-back', read, missing, () => {
      const { name, row } = describeSessionWrite(log, missing, read);
      const client = sessionClientOf(log, read);
      const before = lastStepObserving(log, read, missing);
      const [earlier, later] = [before, read].map(
        (one) => `${formatSessionResult(log, one)} at ${sessionNodeOf(log, one)}`,
      );
      return [
        `${client} observed ${earlier}, and later ${later}. The later state is missing ${name}, which the earlier one contained.`,
        step(`${name} is applied`, row),
        step(`${client} observes ${earlier}, which contains ${name}`, end[before.operation]),
        step(`${client} observes ${later}, which does not contain ${name}`, end[read.operation]),
      ];
    });
  });
  findings.markUnclear('went-back', coverage.unclear);
  return findings.done(coverage);
}
