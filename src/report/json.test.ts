import { HOSTILE_STRINGS } from '../../test/support/report/hostile-strings.js';
import { sampleReport } from '../../test/support/report/sample-report.js';
import { renderJsonReport } from './json.js';

test('renders one document with the documented keys', () => {
  const report = sampleReport();
  expect(JSON.parse(renderJsonReport('1.2.3', [report, { ...report, broken: 'the broker died' }]))).toEqual({
    version: '1.2.3',
    runs: [
      {
        history: 'runs/contention/history.jsonl',
        scenario: 'contention',
        seed: 7,
        expected: 'pass',
        outcome: 'fail',
        verdict: 'fail',
        asExpected: false,
        because: 'mutual-exclusion is violated: contention',
        checks: report.checks,
        notExercised: [],
        obligations: [],
        onTrust: [],
        remarks: [],
        unmet: [{ where: '12:3', summary: 'contention', events: [] }],
        again: 'npx touchstone run contention.yaml --seed 7 --sim',
      },
      expect.objectContaining({ broken: 'the broker died' }),
    ],
  });
});

test('uses null for a missing history or scenario', () => {
  const { history: _history, scenario: _scenario, ...report } = sampleReport();
  const [run] = JSON.parse(renderJsonReport('1.2.3', [report])).runs;
  expect([run.history, run.scenario]).toEqual([null, null]);
});

test.each(Object.entries(HOSTILE_STRINGS))('round-trips hostile text: %s', (_, text) => {
  const report = sampleReport(text);
  const [run] = JSON.parse(renderJsonReport('1.2.3', [report])).runs;
  expect(run).toMatchObject({ scenario: text, checks: report.checks, unmet: report.unmet });
});
