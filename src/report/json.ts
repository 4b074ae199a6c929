import { withShortCertificate } from './certificate.js';
import { stringifySafely } from './escape.js';
import type { Report } from './report.js';
import { rerunCommandOf } from './terminal/terminal-report.js';

/** The one document of `--json`: `{version, runs: [{history, scenario, seed, expected, verdict, checks, ...}]}`. */
export function renderJsonReport(version: string, reports: readonly Report[]): string {
  return `${stringifySafely({ version, runs: reports.map(runToJson) }, 2)}\n`;
}

/** One run of that document; a run's `verdict.json` holds this alone. */
export function runToJson(report: Report): Record<string, unknown> {
  return {
    history: report.history ?? null,
    scenario: report.scenario ?? null,
    seed: report.seed,
    expected: report.expected,
    verdict: report.verdict,
    asExpected: report.asExpected,
    because: report.because,
    checks: report.checks.map(withShortCertificate),
    notExercised: report.notExercised,
    unmet: report.unmet,
    remarks: report.remarks ?? [],
    onTrust: report.onTrust ?? [],
    ...(report.broken !== undefined && { broken: report.broken }),
    ...(report.silent !== undefined && { silent: report.silent }),
    again: rerunCommandOf(report),
  };
}
