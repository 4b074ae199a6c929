import { sampleReport } from '../../../test/support/report/sample-report.js';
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
});

test('renders Markdown and escapes markup in cells', () => {
  const [heading, , row] = renderMarkdown([{ ...FAILED, scenario: '<b>|@all' }]).split('\n');
  expect(heading).toBe('| name | verdict | rule | sentence | line | seed |');
  expect(row).toBe(
    `| &#60;b&#62;&#124;\`@all\` | fail | mutual-exclusion/safety | anna &#40;and 1 more&#41; | 3 | ${FAILED.seed} |`,
  );
});

test.each([
  ['see www.example.org', 'see `www.example.org`'],
  ['[x](https://example.org/a_b)', '&#91;x&#93;&#40;`https://example.org/a_b`&#41;'],
  ['`me@example.org` fixes #12', '&#96;`me@example.org`&#96; fixes `#12`'],
  ['\u001b[2J\u202e$x$', '&#92;x1b&#91;2J&#92;u202e&#36;x&#36;'],
])('keeps %j as text in Markdown', (scenario, cell) =>
  expect(renderMarkdown([{ ...PASSED, scenario }])).toContain(`\n| ${cell} | pass |`),
);

test('escapes control characters in CSV', () => {
  const report = { ...UNREADABLE, scenario: ' =1\u001b[2J\0', broken: 'a\rb\u009b' };
  expect(renderCsv([report])).toContain("\r\n' =1\\x1b[2J\\x00,unreadable,,a\\rb\\u009b,\r\n");
});

test('Markdown keeps to its size, and leaves out expected results first', () => {
  const passed = Array.from({ length: 500 }, (_, seed) => ({ ...PASSED, scenario: 'ü'.repeat(30), seed }));
  const text = renderMarkdown(
    [...passed, { ...FAILED, asExpected: false, seed: 777 }],
    '- a requirement\n'.repeat(500),
    5000,
  );
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(5000);
  expect(text).toMatch(
    /\| 0 \|\n.*\| 1 \|\n.*\| 777 \|\n\nNot shown .*: 4\d\d rows, 0 not as expected\.\n\n- a req.*The rest is not/s,
  );
});
