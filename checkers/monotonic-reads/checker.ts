import type { History } from '../../src/history/history.js';
import {
  createSessionFindings,
  describeSessionWrite,
  formatSessionResult,
  sessionClientOf,
  sessionNodeOf,
} from '../analysis/sessions/findings.js';
import { lastStepObserving, sessionAnalysisOf } from '../analysis/sessions/log.js';
import { followSessions } from '../analysis/sessions/required-writes.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { step } from '../core/findings.js';

/**
 * Monotonic reads (Terry et al. 1994): what a read of a session has shown, every later read of it shows, too. The
 * result of a write counts as a read of the state that it was applied to, and is judged by the rules about writes.
 */
export const monotonicReads: Checker = {
  name: 'monotonic-reads',
  says: 'what a client has been shown once is not taken from it later in its session, at whichever node',
  rules: safetyRules({ 'went-back': 'a read contains every write that an earlier read of its session contained' }),
  needs: { pairs: 'a client that reads twice' },
  evidence: 'results tell in `seen` which writes they reflect',
  check,
};

function check(history: History): Findings {
  const log = sessionAnalysisOf(history);
  const { end } = log.operations;
  const findings = createSessionFindings(log);
  const coverage = followSessions(log, 'shown', 'reads', (read, missing) => {
    findings.reportMissing('went-back', read, missing, () => {
      const { name, row } = describeSessionWrite(log, missing, read);
      const client = sessionClientOf(log, read);
      const before = lastStepObserving(log, read, missing);
      const [earlier, later] = [before, read].map(
        (one) => `${formatSessionResult(log, one)} at ${sessionNodeOf(log, one)}`,
      );
      return [
        `${client} was shown ${earlier}, and then ${later}, which lacks the ${name} that it had been shown`,
        step(`the ${name} was made`, row),
        step(`shown to ${client} with ${earlier}`, end[before.operation]),
        step(`no longer shown with ${later}`, end[read.operation]),
      ];
    });
  });
  findings.markUnclear('went-back', coverage.unclear);
  return findings.done(coverage);
}
