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

test('what holds in which scenario, and the reason for every gap', () => {
  expect(formatConformanceTable(runs).split('\n')).toEqual([
    '                  1  2  3',
    'hash-chain        +  +  .',
    'mutual-exclusion  .  x  .',
    'progress          .  ?  .',
    '',
    'mutual-exclusion: contention',
    'progress: contention; it would show in a run without that',
    '',
  ]);
});

test('what ran by default is a gap where a node tells too little, and none where there was nothing to judge', () => {
  const tableFor = (reason: 'ambiguous' | 'vacuous') => {
    const check = { ...sampleVerdict('unknown', 'n1 does not tell'), reason };
    const report = { ...PASSED, checks: [check], notExercised: ['progress'] };
    return formatConformanceTable([{ number: 1, report }]).split('\n');
  };
  expect(tableFor('ambiguous').slice(1, 4)).toEqual(['progress  ?', '', expect.stringContaining('n1 does not tell')]);
  expect(tableFor('vacuous')[1]).toBe('progress  .');
});

test('gaps have names that stay the same from run to run', () => {
  expect(conformanceGaps(runs)).toEqual(['contention: mutual-exclusion/safety']);
  const undecided = { ...PASSED, asExpected: false, verdict: 'unknown' as const };
  expect(conformanceGaps([{ number: 1, report: undecided }])).toEqual(['contention: unknown']);
});

test('a picture says in how many scenarios all runs were right', () => {
  expect(renderBadge(runs)).toContain('aria-label="mutex-ledger: 2 of 3"');
});
