import { HOSTILE_STRINGS } from '../../../test/support/report/hostile-strings.js';
import { sampleReport, sampleVerdict } from '../../../test/support/report/sample-report.js';
import { escapeXml } from '../escape.js';
import { renderTerminalReport } from '../terminal/terminal-report.js';
import { renderJunit } from './junit.js';

test('renders a suite per run, a case per check, and a case for the expectation', () => {
  expect(renderJunit([sampleReport()])).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="touchstone" tests="4" failures="2" errors="0" time="0.000">
  <testsuite name="contention" tests="4" failures="2" errors="0" skipped="1" time="0.000" file="runs/contention/history.jsonl">
    <properties>
      <property name="outcome" value="fail"/>
      <property name="system" value="mutex-ledger"/>
      <property name="seed" value="7"/>
      <property name="history" value="runs/contention/history.jsonl"/>
      <property name="again" value="npx touchstone run contention.yaml --seed 7 --sim"/>
    </properties>
    <testcase classname="contention" name="hash-chain" time="0.000">
      <system-out>blocksAppended: 12&#10;contention</system-out>
    </testcase>
    <testcase classname="contention" name="mutual-exclusion" time="0.000">
      <failure type="mutual-exclusion/safety" message="contention">${escapeXml(renderTerminalReport(sampleReport(), undefined))}</failure>
      <system-out>blocksAppended: 12</system-out>
      <system-err>1 further violation</system-err>
    </testcase>
    <testcase classname="contention" name="progress" time="0.000">
      <skipped message="precondition">contention; rerun without crashes</skipped>
      <system-out>blocksAppended: 12</system-out>
    </testcase>
    <testcase classname="contention" name="expectation" time="0.000">
      <failure type="fail" message="12:3: contention">mutual-exclusion is violated: contention&#10;12:3: contention&#10;npx touchstone run contention.yaml --seed 7 --sim</failure>
    </testcase>
  </testsuite>
</testsuites>
`);
});

test('does not count an expected violation as a failure', () => {
  const expected = { fail: ['mutual-exclusion/safety'] };
  const report = { ...sampleReport(), checks: [sampleVerdict('fail')], expected, asExpected: true };
  expect(renderJunit([report])).toContain('tests="2" failures="0" errors="0"');
});

test('counts each failure once', () => {
  const failed = { ...sampleReport(), checks: [sampleVerdict('fail')], unmet: [] };
  expect(renderJunit([failed])).toContain('tests="2" failures="1" errors="0"');
  const missingRule = { ...failed, expected: { fail: ['hash-chain/broken'] } };
  expect(renderJunit([missingRule])).toContain('tests="2" failures="2" errors="0"');
  const undecided = { ...failed, verdict: 'unknown' as const, checks: [sampleVerdict('unknown')] };
  expect(renderJunit([undecided])).toContain('message="expected pass, got unknown"');
});

test('puts caveats into the output of a passing case', () => {
  const report = {
    ...sampleReport(),
    verdict: 'pass' as const,
    asExpected: true,
    unmet: [],
    checks: [],
    remarks: ['fault 1 (partition) never fired', 'only 3 of <10> operations succeeded'],
    onTrust: ['money is kept'],
  };
  expect(renderJunit([report])).toContain(`    <testcase classname="contention" name="expectation" time="0.000">
      <system-out>Assumed, not checked: money is kept.&#10;Note: fault 1 (partition) never fired.&#10;Note: only 3 of &lt;10&gt; operations succeeded.</system-out>
    </testcase>`);
});

test('reports a broken run as an error', () => {
  const report = {
    ...sampleReport(),
    checks: [],
    unmet: [],
    verdict: 'unknown' as const,
    broken: 'n1 never answered init',
  };
  expect(renderJunit([report, report])).toContain('tests="2" failures="0" errors="2"');
  expect(renderJunit([report])).toContain('<error type="broken" message="n1 never answered init">');
});

test.each(Object.entries(HOSTILE_STRINGS))('hostile text does not change the XML structure: %s', (_, text) => {
  const shape = (xml: string): string => xml.replace(/"[^"<>]*"/g, '""').replace(/>[^<>\n]+</g, '><');
  expect(shape(renderJunit([sampleReport(text)]))).toBe(shape(renderJunit([sampleReport()])));
});

test('gives two runs of one scenario distinct suites with their own times', () => {
  const twice = renderJunit([{ ...sampleReport(), seconds: 1.25 }, sampleReport()]);
  expect(twice).toContain('time="1.250">\n  <testsuite name="contention" ');
  expect(twice).toContain('<testsuite name="contention (2)" ');
  expect(twice).toContain('<testcase classname="contention" name="expectation" time="1.250">');
});

test('a class name has no dot, at which Jenkins would split it, and stays unique', () => {
  const xml = renderJunit(['a.edn', 'a_edn'].map((scenario) => ({ ...sampleReport('x'), scenario })));
  expect([...new Set(xml.match(/(?<=classname=")[^"]*/g))]).toEqual(['a_edn', 'a_edn (2)']);
  expect(xml).toContain('<testsuite name="a.edn"');
});
