import { sampleReport, sampleVerdict } from '../../../test/support/report/sample-report.js';
import type { Report } from '../../report/report.js';
import { PLAIN_LAYOUT } from '../../report/terminal/layout.js';
import { formatConformanceTable } from './table.js';

const FAILED = { ...sampleReport('contention'), unmet: [] };
const PASSED = { ...FAILED, verdict: 'pass' as const, asExpected: true, checks: [sampleVerdict('pass')] };
const tableOf = (...reports: Report[]) =>
  formatConformanceTable(reports.map((report, i) => ({ number: i + 1, report }))).split('\n');

test('marks each check in each scenario, explains the marks, and gives the reason for every gap', () => {
  const runs = [
    { number: 1, report: PASSED },
    { number: 2, report: PASSED },
    { number: 2, report: FAILED },
    { number: 3, report: { ...PASSED, notExercised: ['hash-chain'] } },
  ];
  expect(formatConformanceTable(runs).split('\n')).toEqual([
    '                  1  2  3',
    'hash-chain        +  +  .',
    'mutual-exclusion  .  x  .',
    'progress          .  ?  .',
    '',
    'x failed   ! the run did not complete   ? could not be checked   + passed   . not exercised',
    '',
    'mutual-exclusion: contention',
    'progress: contention; rerun without crashes',
    '',
  ]);
});

test.each([
  ['ambiguous', '?'],
  ['budget', '?'],
  ['vacuous', '.'],
] as const)('marks a default check that is unknown (%s) with %s', (reason, mark) => {
  const checks = [{ ...sampleVerdict('unknown'), reason }];
  expect(tableOf({ ...PASSED, checks, notExercised: ['progress'] })[1]).toBe(`progress  ${mark}`);
});

test('does not doubt progress in a passing run whose fault the system does not tolerate', () => {
  const why = 'the scenario injects message loss';
  const checks = [{ ...sampleVerdict('unknown'), reason: 'precondition' as const, why }];
  expect(tableOf({ ...PASSED, checks })).toEqual(
    expect.arrayContaining(['progress  .', `progress: not required where ${why}`]),
  );
  expect(tableOf({ ...PASSED, checks, verdict: 'unknown', asExpected: false })[1]).toBe('progress  ?');
  expect(tableOf({ ...PASSED, checks: [{ ...checks[0], checker: 'counter' }] })[1]).toBe('counter  ?');
});

test('shows the violations of a run that did not complete, but no pass', () => {
  expect(tableOf({ ...FAILED, broken: 'the broker died' }).slice(1, 3)).toEqual([
    'hash-chain        !',
    'mutual-exclusion  x',
  ]);
});

test('adds a row if a step had an unexpected result, which no checker reports', () => {
  const lines = tableOf(PASSED, { ...PASSED, unmet: [{ where: '12:3', summary: 'got 9', events: [] }] });
  expect(lines).toEqual(expect.arrayContaining(['expected results  +  x', 'expected results: 12:3: got 9']));
});

test('splits a table that is wider than a line', () => {
  const runs = [1, 2, 3].map((number) => ({ number, report: PASSED }));
  expect(formatConformanceTable(runs, { ...PLAIN_LAYOUT, width: 16 })).toContain(
    '            1  2\nhash-chain  +  +\n\n            3\nhash-chain  +\n',
  );
});

test('a large table keeps its numbers apart, and leaves out the blocks that passed', () => {
  const passes = Array<Report>(101).fill(PASSED);
  expect(tableOf(...passes)).toEqual(['Every check passed in 101 scenarios.', '']);
  expect(tableOf(...passes, { ...PASSED, broken: 'the broker died' }).join('\n')).toMatch(
    /^.* 101 102\n.*!\n\nEvery check passed in \d+ other scenarios/,
  );
});
