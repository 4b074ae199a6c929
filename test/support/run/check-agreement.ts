import { buildHistoryReport, runSelectedChecks } from '../../../src/app/history-report.js';
import type { CheckOverrides } from '../../../src/run/check-run.js';
import type { RunResult } from '../../../src/run/result.js';

/** Expects `check` to reach the result of a run from its history alone. */
export function expectCheckAgrees({ log, verdict: ofRun, unmet }: RunResult, overrides: CheckOverrides = {}): void {
  const report = buildHistoryReport(log!, 'history', runSelectedChecks(log!), overrides, []);
  const { verdict, exercise, notExercised, onTrust, remarks } = ofRun;
  expect(report).toMatchObject({
    verdict,
    notExercised,
    onTrust,
    remarks: expect.arrayContaining(remarks),
    unmet: unmet.map(({ summary }) => ({ summary })),
  });
  expect(report.exercise).toEqual(exercise);
}
