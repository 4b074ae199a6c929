import { PLAN, passingRun } from '../../../../test/support/report/sample-suite.js';
import { EXIT } from '../../../app/exit-code.js';
import { concludeSuite, type TestedSuite } from '../../../conform/conclude-suite.js';
import { summarizeConformance } from '../../../conform/report/summary.js';
import { createSimulationGuard } from '../../../conform/simulation-guard.js';
import { summarizeDerivedSuite } from './derived-suite.js';
import type { PlannedDerivedSuite } from './plan-derived-suite.js';

/** The plan has two scenarios. With one code, --first has left out the second. */
function conclude(whyUnknown: string | undefined, codes: number[] = [EXIT.asExpected, EXIT.asExpected]) {
  const runs = codes.map((_, i) => passingRun(i + 1));
  for (const { report } of runs) report.file = 'a.yaml';
  const summary = summarizeConformance(PLAN, runs, 'fail-fast');
  if (codes.length === 1) summary.notRun = summary.notRun.map((one) => ({ ...one, reason: 'first' }));
  const derived = { scenarios: [], omissions: [], whyUnknown };
  const suite = { plan: { ...PLAN, derived: { seeds: 1 } }, derived } as unknown as PlannedDerivedSuite;
  const tested = {
    ...{ suite, codes, request: { flags: {} }, guard: createSimulationGuard([]) },
    ...{ results: { runs, summary, interrupted: false }, warnings: [], obligations: [] },
  } as unknown as TestedSuite;
  const { code, advice } = concludeSuite(summarizeDerivedSuite(tested, suite), 'system.yaml', ['touchstone']);
  return { code, advice };
}

const WHY = 'a run did not finish';

test('a suite whose scenarios pass is undecided if the steps of an operation are unknown', () => {
  expect(conclude(undefined)).toEqual({ code: EXIT.asExpected });
  expect(conclude(WHY)).toEqual({ code: EXIT.undecided, advice: `Fix next: no scenario failed, but ${WHY}` });
});

test('unknown steps do not count beside a failure, or in a part of the suite', () => {
  expect(conclude(WHY, [EXIT.asExpected, EXIT.notAsExpected])).toEqual({ code: EXIT.notAsExpected });
  expect(conclude(WHY, [EXIT.asExpected])).toEqual({ code: EXIT.asExpected });
});
