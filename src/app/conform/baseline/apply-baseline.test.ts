import { obligate } from '../../../../checkers/core/obligations/obligation.js';
import { checkModelTrial } from '../../../../test/support/history/trial-histories.js';
import { sampleReport, sampleVerdict } from '../../../../test/support/report/sample-report.js';
import type { ConformanceRun } from '../../../report/conformance/conformance-run.js';
import type { ConformanceSummary } from '../../../report/conformance/summary.js';
import type { Report } from '../../../report/report.js';
import { compareWithBaseline, createBaseline, formatGap, listGaps } from './apply-baseline.js';
import { parseBaseline } from './parse-baseline.js';

const FAILED = { ...sampleReport(), file: 'scenarios/mutex-ledger/reference-who-comes-first.yaml', unmet: [] };
const UNDECIDED = { verdict: 'unknown' as const, checks: [sampleVerdict('unknown')] };
const runOf = (changes: Partial<Report> = {}): ConformanceRun => ({ number: 1, report: { ...FAILED, ...changes } });

test("identifies a gap by the scenario's file name and the rule or outcome", () => {
  expect(listGaps([runOf(), runOf(), runOf(UNDECIDED)])).toEqual([
    'reference-who-comes-first: mutual-exclusion/safety',
    'reference-who-comes-first: unknown',
  ]);
});

test('a gap does not quote the exception of a crash', () => {
  expect(formatGap(FAILED, 'protocol/died "Error: bad password"')).toBe('reference-who-comes-first: protocol/died');
});

test.each([
  ['a listed failure', runOf(), 0],
  ['a listed problem in a newer scenario', runOf({ file: 'reference-new.yaml' }), 0],
  ['another problem in a newer scenario', runOf({ ...UNDECIDED, file: 'reference-new.yaml' }), 1],
  ['a listed problem in another old scenario', runOf({ file: 'reference-contention.yaml' }), 1],
  ['a broken run that is listed', runOf({ ...UNDECIDED, broken: 'no broker' }), 4],
  ['a listed failure in a run that then broke', runOf({ broken: 'the broker died' }), 4],
  ['a listed failure in an interrupted run', { ...runOf({ broken: 'interrupted' }), interrupted: true }, 130],
])('compares %s with an old baseline', (_, run, code) => {
  const text = 'two at once: broken\ntwo at once: mutual-exclusion/safety\n';
  const baseline = parseBaseline(text, 'mutex-ledger', ['reference-contention', 'reference-new']);
  expect(compareWithBaseline(baseline, [run], () => {})).toBe(code);
});

test('a failure of "given" is neither excused nor written', () => {
  const obligations = [obligate('completion', 'the requests of "given" succeed', 'given').open('401')];
  const runs = [runOf({ ...UNDECIDED, obligations })];
  const baseline = parseBaseline('reference-who-comes-first: unknown\n', 'mutex-ledger', []);
  const lines: string[] = [];
  const print = (line: string) => void lines.push(line);
  expect(compareWithBaseline(baseline, runs, print)).toBe(3);
  expect(createBaseline('known.txt', runs, {} as ConformanceSummary, false, print)).toBe(3);
  expect(lines).toEqual([
    'A request of "given" failed. A baseline never excuses that.\n',
    'Did not write the baseline known.txt: a request of "given" failed.\n',
  ]);
});

test('trials that compare nothing are neither excused nor written', () => {
  const { verdict, obligations, check } = checkModelTrial(() => ({ changes: [] }), { order: ['pay'], changes: [] });
  const runs = [runOf({ verdict, obligations, checks: [check] })];
  const baseline = parseBaseline('reference-who-comes-first: unknown\n', 'shop', []);
  expect(compareWithBaseline(baseline, runs, () => {})).toBe(3);
  expect(createBaseline('known.txt', runs, {} as ConformanceSummary, false, () => {})).toBe(3);
});

test.each([
  ['derived-pay-alone', 0],
  ['derived-compare-tip-fault', 1],
])('a known problem of %s that shows in a suite of trials gives exit code %i', (listed, code) => {
  const name = 'derived-compare-pay-fault';
  const baseline = parseBaseline(`# derived suite 2\n${listed}: mutual-exclusion/safety\n`, 'shop', [name]);
  expect(compareWithBaseline(baseline, [runOf({ file: `${name}.yaml` })], () => {})).toBe(code);
});
