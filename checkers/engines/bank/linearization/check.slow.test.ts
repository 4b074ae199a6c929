import { isLinearizableByBruteForce } from '../../../../test/support/linearizability/brute-force.js';
import {
  createTinyBankRun,
  type TinyBankEvidence,
  tinyBankModel,
} from '../../../../test/support/open-bank/tiny-bank-runs.js';
import { moneyConservation } from '../../../money-conservation/checker.js';
import { linearizability } from '../../../more/linearizability/checker.js';
import { monotonicReads } from '../../../more/monotonic-reads/checker.js';
import { recency } from '../../../more/recency/checker.js';
import { readYourWrites } from '../../../read-your-writes/checker.js';
import { runChecker } from '../../../verdict/run-checker.js';

const SEEDS = 120;

describe.each<TinyBankEvidence>(['none', 'position', 'versions'])('tiny banks with the evidence %s', (evidence) => {
  test('the verdict agrees with brute force', () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { history, tasks } = createTinyBankRun(seed, evidence);
      const hasOrder = isLinearizableByBruteForce(tinyBankModel(false), tasks);
      const hasReportedOrder = isLinearizableByBruteForce(tinyBankModel(true), tasks);
      const rules = runChecker(linearizability, history).violations.map(({ rule }) => rule);
      const isReported = rules.includes('reported-order');
      expect({ seed, noOrder: rules.includes('no-order') }).toEqual({ seed, noOrder: !hasOrder });
      // A transfer in doubt may account for a contradiction, so the checker then need not report it.
      const isDecidable = evidence !== 'none' && tasks.every(({ end }) => end !== undefined);
      if (isDecidable || isReported) expect({ seed, isReported }).toEqual({ seed, isReported: !hasReportedOrder });
      seen.add(`${hasOrder} ${hasReportedOrder}`);
      for (const weaker of hasReportedOrder ? [moneyConservation, recency, readYourWrites, monotonicReads] : [])
        expect({ seed, violations: runChecker(weaker, history).violations }).toEqual({ seed, violations: [] });
    }
    expect(seen.size).toBe(evidence === 'none' ? 2 : 3);
  });
});
