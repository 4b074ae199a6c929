import { EXIT_BY_SEARCH_OUTCOME, exitCodeOf } from '../../../app/exit-code.js';
import { reportOnSuite } from '../../../conform/suite-report.js';
import { toTableRow } from '../../../report/ci/tables.js';
import { createSeedTally } from '../explore/tally.js';
import type { ExploreReport } from '../session/explore-report.js';
import { requireSearch, toSuiteSearch } from './search-outcome.js';

test.each([
  ['not as expected', 'missed'],
  ['undecided', 'unknown'],
  ['broken', 'broken'],
] as const)('a search that is %s keeps its exit code, and is listed as %s', (kind, verdict) => {
  const search = requireSearch({ kind, because: 'seed 1', obligations: [] });
  const facts = { system: 'shop', obligations: [], search, interrupted: false };
  const report = reportOnSuite(facts, { program: ['touchstone'], again: [] })!;
  expect([exitCodeOf(report), toTableRow(report).verdict]).toEqual([EXIT_BY_SEARCH_OUTCOME[kind], verdict]);
});

test.each([
  [undefined, 'passed 7 seeds'],
  [100, 'passed 7 of its usual 100 seeds before the time of --for was up'],
])('a search that usually has %s seeds has %s', (usualSeeds, result) => {
  const outcome = { kind: 'as expected', obligations: [] };
  const report = { outcome, exploration: { tally: { ...createSeedTally(), runs: 7 } } } as unknown as ExploreReport;
  expect(toSuiteSearch({ report, code: 0, failures: [], usualSeeds }).result).toBe(result);
});
