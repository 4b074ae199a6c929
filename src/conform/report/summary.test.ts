import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { sampleReport, sampleVerdict } from '../../../test/support/report/sample-report.js';
import { PLAN, passingRun } from '../../../test/support/report/sample-suite.js';
import { measureCoverage } from '../../app/run/conformance-run.js';
import { SYSTEMS } from '../../banks/registry.js';
import { renderJunit } from '../../report/ci/junit.js';
import { PLAIN_LAYOUT } from '../../report/terminal/layout.js';
import { openScenario } from '../../run/open-scenario.js';
import { checkInSimulation } from '../../run/simulate-in-memory.js';
import { renderBadge } from './badge.js';
import { formatSummaryText, renderSummaryHtml, renderSummaryMarkdown } from './render-summary.js';
import { summarizeConformance } from './summary.js';

const folder = mkdtempSync(join(tmpdir(), 'summary-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('lists the faults that never fired and the guarantees that no run exercised', () => {
  const file = join(folder, 'late.yaml');
  const faults = [{ at: '10m', for: '1s', pause: 'n1' }];
  const workload = { operations: 6, mix: { deposit: 1 } };
  writeFileSync(file, JSON.stringify({ scenario: 'late', system: 'branch-bank', workload, faults }));
  const { checks, log } = checkInSimulation(openScenario(file));
  const { spec } = SYSTEMS['branch-bank']!;
  const run = passingRun(1, checks);
  run.coverage = measureCoverage(run.report, log!, spec.promises!);
  const summary = summarizeConformance({ ...PLAN, spec }, [run], 'fail-fast');
  expect(summary.ineffectiveFaults).toEqual([{ scenario: 'a', fault: 'fault 1 (pause)', fired: false, runs: 1 }]);
  expect(summary.untestedGuarantees).toMatchObject([
    { name: expect.stringContaining('reads its own writes'), status: 'not-exercised' },
    { name: expect.stringContaining('money'), why: expect.stringContaining('no request exceeded the funds') },
  ]);
  expect(summary.untestedChecks.map(({ name }) => name)).toContain('read-your-writes');
  expect(formatSummaryText(summary, PLAIN_LAYOUT)).toContain('- In a, fault 1 (pause) never fired.\n');
});

test('lists a checker or rule only if no completed run checked it', () => {
  const unknown = (checker: string, reason: Verdict['reason']): Verdict => ({
    ...sampleVerdict('unknown', 'no events'),
    checker,
    reason: reason!,
  });
  const passExcept = (...rules: string[]): Verdict => {
    const unjudged = rules.map((rule) => ({ rule, reason: 'unsupported' as const, why: 'no clocks' }));
    return { ...sampleVerdict('pass'), coverage: { counts: {}, warnings: [], unjudged } };
  };
  const runs = [
    passingRun(1, [passExcept('always', 'once'), unknown('idle', 'vacuous'), unknown('blind', 'vacuous')]),
    passingRun(2, [passExcept('always'), unknown('blind', 'ambiguous')]),
    { number: 2, report: { ...sampleReport(), checks: [{ ...passExcept(), checker: 'idle' }], broken: 'no broker' } },
  ];
  expect(summarizeConformance({ ...PLAN, spec: { checks: ['unused'] } }, runs, 'fail-fast').untestedChecks).toEqual([
    { name: 'unused', status: 'not-exercised', why: 'no completed run included it' },
    { name: 'hash-chain/always', status: 'not-checkable', why: 'no clocks' },
    { name: 'idle', status: 'not-exercised', why: 'no events' },
    { name: 'blind', status: 'not-checkable', why: 'no events' },
  ]);
});

test('does not count a scenario as passed if one of its seeds did not run', () => {
  const summary = summarizeConformance(
    { ...PLAN, seeds: 2 },
    [1, 1, 2].map((n) => passingRun(n)),
    'interrupted',
  );
  expect(summary).toMatchObject({
    scenarios: { total: 2, started: 2, passed: 1 },
    schedules: 3,
    notRun: [{ scenario: 'b', reason: 'interrupted', runs: 1 }],
  });
});

test('escapes text from a run in Markdown and HTML', () => {
  const run = passingRun(1, [sampleVerdict('unknown', '<img src=x>')]);
  const summary = summarizeConformance(PLAN, [run], 'fail-fast');
  for (const text of [renderSummaryMarkdown(summary), renderSummaryHtml(summary)]) {
    expect(text).toContain('img src');
    expect(text).not.toMatch(/[^\\]<img/);
  }
});

test.each([
  ['every scenario passed', [passingRun(1), passingRun(2)], '2 of 2', '#2f7d32'],
  ['a scenario did not run', [passingRun(1)], '1 of 1, 1 not run', '#6b6f76'],
  ['a scenario failed', [passingRun(1), { ...passingRun(2), report: sampleReport() }], '1 of 2', '#b3261e'],
])('renders the badge if %s', (_, runs, score, color) => {
  const badge = renderBadge(summarizeConformance(PLAN, runs, 'fail-fast'));
  expect(badge).toContain(`aria-label="mutex-ledger: ${score}"`);
  expect(badge).toContain(color);
});

test('every format lists an optional feature as not supported, and the badge stays green', () => {
  const summary = summarizeConformance(PLAN, [passingRun(1)], 'fail-fast', new Map([[2, 'migration']]));
  expect(summary).toMatchObject({
    scenarios: { total: 2, started: 1, passed: 1 },
    notRun: [{ scenario: 'b', reason: 'unsupported-feature', runs: 1 }],
    notSupported: ['migration'],
  });
  const texts = [formatSummaryText(summary, PLAIN_LAYOUT), renderSummaryMarkdown(summary), renderSummaryHtml(summary)];
  for (const text of texts) expect(text).toMatch(/feature migration\S+ not supported/);
  const complete = { ...summary, notRun: [] };
  expect(renderBadge(summary)).toBe(renderBadge(complete));
  expect(renderJunit([], [{ name: 'b', why: 'not supported' }])).toContain('<skipped message="not supported"/>');
});

test.each([
  [true, 'a matching scenario gave a warning'],
  [false, 'a matching scenario failed'],
])('says why a requirement is not tested if its scenario breaks another (warning: %s)', (isWarning, why) => {
  const requirements = ['broken', 'other'].map((name) => ({
    name,
    level: 'should' as const,
    sentence: name,
    link: '',
    rules: [],
    scenarios: ['a'],
  }));
  const unmet = [{ where: 'step 1', summary: 'no reply', events: [], requirement: 'broken' }];
  const run = passingRun(1);
  const report = { ...run.report, file: 'a.yaml', asExpected: false, unmet };
  const counted = isWarning ? { ...run, warning: report } : { ...run, report };
  const summary = summarizeConformance({ ...PLAN, requirements }, [counted], 'fail-fast');
  expect(summary.requirements).toMatchObject([{ status: 'broken' }, { status: 'not-tested', why }]);
});
