import { obligationToJson } from '../../checkers/base/obligation.js';
import { withShortCertificate } from './certificate.js';
import { stringifySafely } from './escape.js';
import { deriveReportOutcome } from './outcome.js';
import { mergeSections, type Report, rerunCommandOf } from './report.js';

/** Renders the `--json` document: `{version, runs: [{history, scenario, seed, expected, verdict, checks, ...}]}`. */
export function renderJsonReport(version: string, reports: readonly Report[], extraKeys: object = {}): string {
  return `${stringifySafely({ version, runs: reports.map(runToJson), ...extraKeys }, 2)}\n`;
}

/** Returns one element of `runs`. A run's `verdict.json` contains the same object. */
export function runToJson(report: Report): Record<string, unknown> {
  return {
    history: report.history ?? null,
    scenario: report.scenario ?? null,
    seed: report.seed,
    ...(report.isNative && { simulator: 'native' }),
    expected: report.expected,
    outcome: deriveReportOutcome(report).kind,
    verdict: report.verdict,
    asExpected: report.asExpected,
    because: report.because,
    checks: report.checks.map(withShortCertificate),
    ...(report.explanations !== undefined && { explanations: report.explanations }),
    ...(report.nodeStates !== undefined && { nodeStates: report.nodeStates }),
    obligations: (report.obligations ?? []).map(obligationToJson),
    notExercised: report.notExercised,
    unmet: report.unmet,
    remarks: report.remarks ?? [],
    onTrust: report.onTrust ?? [],
    ...(report.exercise !== undefined && { exercise: report.exercise }),
    ...mergeSections(report, 'json'),
    ...(report.statistics !== undefined && { statistics: report.statistics }),
    ...(report.broken !== undefined && { broken: report.broken }),
    ...(report.silent !== undefined && { silent: report.silent }),
    again: rerunCommandOf(report),
  };
}
