import { sampleReport, sampleVerdict } from '../../test/support/report/sample-report.js';
import { renderBadge } from './ci/badge.js';
import { type ConformanceRun, conformanceGaps, formatConformanceTable } from './conformance.js';

const FAILED = sampleReport('contention');
const PASSED = { ...FAILED, verdict: 'pass' as const, asExpected: true, checks: [sampleVerdict('pass')], unmet: [] };
const runs: ConformanceRun[] = [
  { number: 1, report: PASSED },
  { number: 2, report: PASSED },
  { number: 2, report: FAILED },
  { number: 3, report: { ...PASSED, notExercised: ['hash-chain'] } },
];

test('marks each check in each scenario and gives the reason for every gap', () => {
  expect(formatConformanceTable(runs).split('\n')).toEqual([
    '                  1  2  3',
    'hash-chain        +  +  .',
    'mutual-exclusion  .  x  .',
    'progress          .  ?  .',
    '',
    'mutual-exclusion: contention',
    'progress: contention; rerun without crashes',
    '',
  ]);
});

test('marks a default check as undecided if evidence is missing, but not if it was not exercised', () => {
  const tableFor = (reason: 'ambiguous' | 'vacuous') => {
    const check = { ...sampleVerdict('unknown', 'n1 reports no events'), reason };
    const report = { ...PASSED, checks: [check], notExercised: ['progress'] };
    return formatConformanceTable([{ number: 1, report }]).split('\n');
  };
  expect(tableFor('ambiguous').slice(1, 4)).toEqual([
    'progress  ?',
    '',
    expect.stringContaining('n1 reports no events'),
  ]);
  expect(tableFor('vacuous')[1]).toBe('progress  .');
});

test("identifies a gap by the scenario's file name and the rule or outcome", () => {
  const report = { ...FAILED, file: 'scenarios/mutex-ledger/reference-contention.yaml' };
  expect(conformanceGaps([{ number: 1, report }])).toEqual(['reference-contention: mutual-exclusion/safety']);
  expect(conformanceGaps(runs)).toEqual(['contention: mutual-exclusion/safety']);
  const undecided = { ...PASSED, asExpected: false, verdict: 'unknown' as const };
  expect(conformanceGaps([{ number: 1, report: undecided }])).toEqual(['contention: unknown']);
});

test('the badge counts the scenarios in which every run was as expected', () => {
  expect(renderBadge(runs)).toContain('aria-label="mutex-ledger: 2 of 3"');
});
