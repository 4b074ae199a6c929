import { sessionAnalysisOf } from '../checkers/engines/versions/log.js';
import { lamportClock } from '../checkers/more/lamport-clock/checker.js';
import { monotonicReads } from '../checkers/more/monotonic-reads/checker.js';
import { monotonicWrites } from '../checkers/more/monotonic-writes/checker.js';
import { writesFollowReads } from '../checkers/more/writes-follow-reads/checker.js';
import { readYourWrites } from '../checkers/read-your-writes/checker.js';
import { generateBranchBankHistory } from '../test/generators/branch-bank-history.js';
import { benchChecking } from './checking.js';

/** Times the session guarantee and Lamport clock checkers on a generated history. */
export async function benchSessions(events: number, beside?: string): Promise<void> {
  await benchChecking({
    bytes: generateBranchBankHistory(events),
    events,
    targets: { time: 1, memory: 1024 },
    beside,
    checkers: [readYourWrites, monotonicReads, monotonicWrites, writesFollowReads, lamportClock],
    shared: { name: 'session analysis', read: sessionAnalysisOf },
  });
}
