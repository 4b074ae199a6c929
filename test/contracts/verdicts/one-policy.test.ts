import * as fc from 'fast-check';
import { type Obligation, obligate } from '../../../checkers/base/obligation.js';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { concludeObligations, RUN_COMPLETES } from '../../../checkers/verdict/obligations/conclude.js';
import { decideRuns, mergeRuns } from '../../../checkers/verdict/obligations/many-runs.js';
import { exitCodeOf, outcomeOfExitCode, worstExitCode } from '../../../src/app/exit-code.js';
import { createSeedMerger } from '../../../src/conform/seed-merger.js';
import { evaluateExploration } from '../../../src/features/search/explore/search-obligations.js';
import { createSeedTally, mergeTally, tallyRun } from '../../../src/features/search/explore/tally.js';
import { weighSchedule, withoutUntestedHits } from '../../../src/features/search/kept/weigh-schedule.js';
import type { Report } from '../../../src/report/report.js';
import type { RunResult } from '../../../src/run/result.js';

const RULE = obligate('named-check', 'the rule holds', 'system');
const OTHERS = [obligate('effect', 'a reset succeeds', 'workload'), obligate('serving', 'n1 answers', 'nodes')];
const FAILED_CHECK = {
  checker: 'rules',
  verdict: 'fail',
  violations: [{ rule: 'a', summary: 'It failed.', events: [] }],
  coverage: { unjudged: [] },
} as unknown as Verdict;

function createRun(obligations: Obligation[], seed: number): RunResult {
  const checks = obligations.some(({ state }) => state === 'violated') ? [FAILED_CHECK] : [];
  const verdict = concludeObligations([...obligations, RUN_COMPLETES.met()], checks);
  return {
    scenario: {},
    seed,
    checks,
    verdict,
    unmet: [],
    asExpected: verdict.verdict === 'pass',
  } as unknown as RunResult;
}

/** One run that fails or has a defect decides the result, so those are rare. */
function runsWith(causes: Obligation['cause'][]) {
  const open = (one: typeof RULE, among: typeof causes) =>
    fc.constantFrom(...among.map((cause) => one.open('why', { cause })));
  const states = [RULE, ...OTHERS].map((one) =>
    fc.oneof(
      { weight: 100, arbitrary: fc.constant(one.met()) },
      { weight: 50, arbitrary: open(one, causes) },
      { weight: 2, arbitrary: open(one, ['defect', undefined]) },
      { weight: one === RULE ? 2 : 0, arbitrary: fc.constant(one.violated('why')) },
    ),
  );
  return fc.array(fc.tuple(...states), { minLength: 1, maxLength: 14, size: 'max' }).map((all) => all.map(createRun));
}

function decideSearch(runs: RunResult[], isGenerated: boolean) {
  const tally = createSeedTally();
  for (const run of runs) mergeTally(tally, tallyRun(run, { isGenerated }));
  return evaluateExploration({ verdict: 'pass' }, tally, { isGenerated }).kind;
}

function decideSuite(runs: RunResult[], isGenerated: boolean) {
  const codes: number[] = [];
  const merger = createSeedMerger(
    () => ({ id: 1, isGenerated }),
    ({ code }) => codes.push(code),
  );
  for (const run of runs) {
    const report = { ...run, ...run.verdict, expected: 'pass' } as unknown as Report;
    merger.add({ index: 0, report, code: exitCodeOf(report), loadHistory: () => undefined });
  }
  merger.flush();
  return outcomeOfExitCode(worstExitCode(codes));
}

function decideKept(runs: RunResult[]) {
  const { verdict } = decideRuns(mergeRuns(runs.map(weighSchedule).map(withoutUntestedHits)));
  return { pass: 'as expected', fail: 'not as expected', unknown: 'undecided' }[verdict];
}

// Only faults that nobody chose may starve a run, and the times of a kept failure are always of that kind.
test.each<[string, Obligation['cause'][]]>([
  ['written', ['chance', 'timing']],
  ['generated', ['chance', 'timing', 'starvation']],
])('the same %s runs get the same result in a search, a suite and a kept failure', async (origin, causes) => {
  const seen = new Set<string>();
  const isGenerated = origin === 'generated';
  const property = fc.property(runsWith(causes), (runs) => {
    const result = decideSearch(runs, isGenerated);
    seen.add(result);
    const others = [decideSuite(runs, isGenerated), decideSuite(runs.toReversed(), isGenerated), decideKept(runs)];
    expect(others).toEqual([result, result, result]);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
  expect([...seen].sort()).toEqual(['as expected', 'not as expected', 'undecided']);
});
