import { sampleReport } from '../../../test/support/report/sample-report.js';
import { renderGithubAnnotations } from './github.js';
import { renderCsv, renderMarkdown } from './tables.js';

const FAILED = { ...sampleReport('anna'), file: 'out/anna.json', line: 3 };
const PASSED = { ...sampleReport('=1+1'), verdict: 'pass' as const, asExpected: true, checks: [] };
const UNREADABLE = {
  ...sampleReport('a,"b"'),
  verdict: 'unknown' as const,
  checks: [],
  broken: 'cannot be read\nat all',
  isUnreadable: true,
};

test('renders CSV and escapes cells that look like formulas', () => {
  expect(renderCsv([FAILED, PASSED, UNREADABLE])).toBe(
    [
      'name,verdict,rule,sentence,line',
      'anna,fail,mutual-exclusion/safety,anna (and 1 more),3',
      "'=1+1,pass,,,",
      '"a,""b""",unreadable,,"cannot be read\nat all",',
      '',
    ].join('\r\n'),
  );
});

test('shows an unmet expectation, even if every check passed', () => {
  const missed = {
    ...PASSED,
    scenario: 'steps',
    asExpected: false,
    unmet: [{ where: '6:10', summary: 'n1 holds 5', events: [] }],
  };
  const lines = renderCsv([missed, { ...missed, unmet: [], expected: { fail: ['hash-chain/link'] } }]).split('\r\n');
  expect(lines.slice(1, 3)).toEqual([
    'steps,missed,,6:10: n1 holds 5,',
    'steps,missed,,"the scenario expects fail: hash-chain/link, but every check passed",',
  ]);
  expect(renderGithubAnnotations([missed])).toMatch('missed: 6:10: n1 holds 5');
});

test('renders Markdown and escapes markup in cells', () => {
  const [heading, , row] = renderMarkdown([{ ...FAILED, scenario: '<b>|@all' }]).split('\n');
  expect(heading).toBe('| name | verdict | rule | sentence | line |');
  expect(row).toBe('| &#60;b&#62;&#124;&#64;all | fail | mutual-exclusion/safety | anna &#40;and 1 more&#41; | 3 |');
});

test('emits a GitHub annotation for each unexpected result', () => {
  expect(renderGithubAnnotations([FAILED, PASSED])).toBe(
    '::error file=out/anna.json,line=3,title=anna::fail: anna (and 1 more)\n',
  );
  expect(renderGithubAnnotations([{ ...UNREADABLE, scenario: 'a: b, 5%' }])).toBe(
    '::error title=a%3A b%2C 5%25::unreadable: cannot be read%0Aat all\n',
  );
});
