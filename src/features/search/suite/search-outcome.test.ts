import { EXIT_BY_SEARCH_OUTCOME, exitCodeOf } from '../../../app/exit-code.js';
import { reportOnSuite } from '../../../conform/suite-report.js';
import { toTableRow } from '../../../report/ci/tables.js';
import { requireSearch } from './search-outcome.js';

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
