import type { TimeBudget } from '../../checkers/core/checker.js';
import { runCheckers } from '../../checkers/core/run-checkers.js';
import { computeRunVerdict } from '../../checkers/core/run-verdict.js';
import type { Verdict } from '../../checkers/core/verdict.js';
import type { History } from '../history/history.js';
import type { Report } from '../report/report.js';
import { type CheckOverrides, checkMinOk, downgradeIfStopped } from '../run/check-run.js';
import { SYSTEMS } from '../systems/registry.js';
import { type CheckSelection, LEVEL_CHECKER, selectChecks } from './check-selection.js';
import { checkRecordedExpectations, earlyStopReason } from './recorded-expectations.js';

/** Judges a history by the checks its header asks for, or by those that the options name. */
export function runSelectedChecks(
  history: History,
  selection: CheckSelection = {},
  onProgress?: (text: string) => void,
  budget?: TimeBudget,
): Verdict[] {
  return runCheckers(history, selectChecks(history, selection), onProgress, budget);
}

/** What verdicts on a history come to, for the user who asked for them. */
export function buildHistoryReport(
  history: History,
  file: string,
  checks: readonly Verdict[],
  selection: CheckSelection & CheckOverrides,
  program: readonly string[],
): Report {
  const { header } = history;
  const { blackBox, minOk } = selection;
  const promises = header.spec.promises ?? SYSTEMS[header.system]?.spec.promises;
  // Who names checks asks for nothing else.
  const isFullCheck =
    selection.checkers === undefined && selection.level === undefined && selection.model === undefined;
  const overall = computeRunVerdict(checks, selectChecks(history, selection), history, { promises, blackBox });
  const earlyStop = isFullCheck ? earlyStopReason(history) : undefined;
  const { verdict, because, notExercised, remarks, onTrust } = downgradeIfStopped(earlyStop, overall);
  const recorded = isFullCheck ? checkRecordedExpectations(history, file) : { unmet: [] };
  const unmet = [...recorded.unmet, ...checkMinOk(history, minOk)];
  const ruledOut = ruledOutLevels(checks, verdict);
  return {
    ...(titleOf(header.scenario) !== undefined && { scenario: titleOf(header.scenario)! }),
    system: header.system,
    nodes: header.nodes,
    seed: header.seed,
    where: { sim: 'in simulation', nats: 'on NATS', import: '(imported)' }[header.host],
    history: file,
    expected: 'pass',
    asExpected: verdict === 'pass' && unmet.length === 0,
    verdict,
    because: ruledOut === undefined ? because : `${because}; ${ruledOut}`,
    checks,
    notExercised,
    remarks: recorded.warning === undefined ? remarks : [...remarks, recorded.warning],
    onTrust,
    unmet,
    program,
    again: ['check', file],
  };
}

/** What the sentence on a violation leaves open: which levels are ruled out. */
function ruledOutLevels(checks: readonly Verdict[], verdict: Report['verdict']): string | undefined {
  const check = checks.find((one) => one.checker === LEVEL_CHECKER && one.verdict === 'fail');
  return verdict === 'fail' ? check?.coverage.warnings.find((one) => one.includes('rules out')) : undefined;
}

/** What the reader of the log had to say, as a warning of every check. */
export function withImportWarnings(checks: readonly Verdict[], remarks: readonly string[]): readonly Verdict[] {
  if (remarks.length === 0) return checks;
  return checks.map((check) => {
    const warnings = [...check.coverage.warnings, ...remarks];
    return { ...check, coverage: { ...check.coverage, warnings } };
  });
}

function titleOf(scenario: unknown): string | undefined {
  const title = (scenario as { scenario?: unknown } | null)?.scenario;
  return typeof title === 'string' ? title : undefined;
}
