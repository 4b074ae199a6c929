import { sampleReport } from '../../../test/support/report/sample-report.js';
import type { Report } from '../report.js';
import type { RequirementResult } from '../requirements.js';
import { annotateReports, renderGithubAnnotations, type SuiteFindings } from './github.js';

const FAILED = {
  ...sampleReport('anna'),
  unmet: [],
  file: 'anna.yaml',
  line: 3,
  program: ['t'],
  again: ['run', 'a b'],
};
const PASSED: Report = { ...FAILED, verdict: 'pass', asExpected: true, checks: [] };
const MISSED: Report = {
  ...PASSED,
  asExpected: false,
  unmet: [{ where: '6:10', summary: 'n1 holds 5', events: [], requirement: 'retry' }],
};
const RETRY: RequirementResult = {
  ...{ name: 'retry', level: 'must', sentence: 'A retry pays once.', link: '', rules: [] },
  ...{ scenarios: ['anna'], status: 'broken', failedIn: ['anna'] },
};

function render(reports: Report[], suite?: SuiteFindings): string[] {
  return renderGithubAnnotations(annotateReports(reports, suite), (file) => file)
    .split('\n')
    .slice(0, -1);
}

test('annotates a rule once, with the command of its first run', () => {
  expect(render([PASSED, FAILED, { ...FAILED, again: ['other'] }])).toEqual([
    expect.stringMatching(
      /^::error file=anna.yaml,line=3,title=mutual-exclusion\/safety::fail: anna%0A.* 1 other run.%0ARepeat it with: t run 'a b'$/,
    ),
  ]);
});

test('annotates a requirement once, whether a step or a rule shows it', () => {
  expect(render([MISSED, MISSED], { requirements: [RETRY] })).toEqual([
    expect.stringMatching(/^::error .*title=requirement retry::missed: anna.yaml:6:10: n1 holds 5%0A.*pays once/),
  ]);
  const requirements = [{ ...RETRY, rules: ['mutual-exclusion'] }];
  expect(render([MISSED, FAILED], { requirements })).toEqual([expect.stringMatching(/safety::.*Requirement retry/)]);
});

test('annotates an exit, but neither the rules nor the steps that fail after it', () => {
  const [check] = FAILED.checks.filter(({ verdict }) => verdict === 'fail');
  const died = { ...check, checker: 'protocol', violations: [{ ...check.violations[0], rule: 'died' }] };
  const report = { ...FAILED, checks: [check, died], unmet: MISSED.unmet };
  expect(render([report], { requirements: [RETRY] })).toEqual([expect.stringContaining('title=protocol/died::')]);
});

test('warns of a "should" requirement, even after ten errors', () => {
  const errors = Array.from({ length: 12 }, (_, i) => ({ ...PASSED, asExpected: false, broken: `cause ${i}` }));
  const lines = render(errors, { warnings: [MISSED], requirements: [{ ...RETRY, level: 'should' }] });
  expect(lines.slice(10)).toEqual([expect.stringMatching(/^::warning .*title=requirement retry::/)]);
});

test('leaves out a rule that the scenario expects or the baseline excuses', () => {
  const [check] = FAILED.checks.filter(({ verdict }) => verdict === 'fail');
  const twice = { ...FAILED, checks: [check, { ...check, checker: 'new' }] };
  const onlyNew = [expect.stringContaining('title=new/safety::')];
  expect(render([{ ...twice, expected: { fail: ['mutual-exclusion/safety'] } }])).toEqual(onlyNew);
  expect(render([twice], { isExcused: (_, finding) => finding === 'mutual-exclusion/safety' })).toEqual(onlyNew);
  expect(render([twice, MISSED], { isExcused: () => true })).toEqual([]);
});

test("keeps a user's text as text", () => {
  const text = { scenario: 'a: b, 5%\u001b', file: 'a,b.yaml', broken: 'c\rd\n::error::e', again: ['%0A'] };
  expect(render([{ ...PASSED, asExpected: false, ...text }])).toEqual([
    '::error file=a%2Cb.yaml,line=3,title=a%3A b%2C 5%25\\x1b::broken: c\\rd%0A\\x3a:error::e%0ARepeat it with: t %250A',
  ]);
});

test.each([
  ['t run a', /…\nRepeat it with: t run a$/],
  [`t run ${'a'.repeat(3000)}`, /…\nRepeat it with: t run a{3000}$/],
  [`t run ${'a'.repeat(5000)}`, /…\nThe command that repeats it is too long/],
])('a long annotation fits into 4,096 characters, and has its command whole or not at all (%#)', (command, ending) => {
  const message = '5% of \u0007\n'.repeat(1000);
  const line = renderGithubAnnotations([{ level: 'error', title: 't', message, command }], () => undefined);
  const body = decodeURIComponent(line.trimEnd().split('::')[2]);
  expect(body).toHaveLength(4096);
  expect(body).toMatch(ending);
});
