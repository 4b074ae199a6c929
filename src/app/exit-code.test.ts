import { sampleReport } from '../../test/support/report/sample-report.js';
import { exitCodeOf, worstExitCode } from './exit-code.js';

const unmet = [{ where: 'step 1', summary: 'was refused', events: [] }];

test.each([
  ['an expected pass', 0, { asExpected: true, verdict: 'pass', unmet: [] }],
  ['an expected failure', 0, { asExpected: true, verdict: 'fail', unmet: [] }],
  ['an expected unknown verdict', 0, { asExpected: true, verdict: 'unknown', unmet: [] }],
  ['a violation', 1, { asExpected: false, verdict: 'fail', unmet: [] }],
  ['a pass instead of an expected failure', 1, { asExpected: false, verdict: 'pass', unmet: [] }],
  ['an unmet step', 1, { asExpected: false, verdict: 'unknown', unmet }],
  ['an undecided run', 3, { asExpected: false, verdict: 'unknown', unmet: [] }],
  ['a broken run', 4, { asExpected: false, verdict: 'unknown', unmet: [], broken: 'n1 never replied' }],
  ['a broken run with the expected verdict', 4, { asExpected: true, verdict: 'unknown', unmet: [], broken: 'x' }],
  ['a violation before the run broke', 1, { asExpected: false, verdict: 'fail', unmet: [], broken: 'the broker died' }],
] as const)('%s exits with %d', (_, code, report) => expect(exitCodeOf({ ...sampleReport(), ...report })).toBe(code));

test.each([
  [[], 0],
  [[0, 0], 0],
  [[0, 3], 3],
  [[3, 4, 0], 4],
  [[3, 4, 1], 1],
  [[1, 2, 4], 2],
  [[1, 130, 2], 130],
])('the worst of %j is %d', (codes, worst) => expect(worstExitCode(codes)).toBe(worst));
