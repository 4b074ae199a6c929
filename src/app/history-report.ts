import { reportedStatisticsOf } from '../../checkers/analysis/maelstrom-statistics.js';
import type { TimeBudget } from '../../checkers/core/checker.js';
import { endSentence } from '../../checkers/core/findings.js';
import { runCheckers } from '../../checkers/core/run-checkers.js';
import type { Verdict } from '../../checkers/core/verdict.js';
import { type CheckOverrides, decideVerdict } from '../engine/run/check-run.js';
import { earlyStopReason } from '../engine/run/expectations.js';
import type { History } from '../history/history.js';
import {
  comparedValuesOf,
  importWarningsOf,
  skippedWriteOf,
  whyVerdictIsRuledOut,
} from '../history/import/warnings.js';
import { traitsOf } from '../history/traits.js';
import { explainChecks } from '../report/explanation/explain.js';
import { IMPORTED_WHERE, type Report } from '../report/report.js';
import { describeRuledOutLevels } from '../report/violations.js';
import { type CheckSelection, selectChecks } from './check-selection.js';
import { recoverScenario } from './recorded-scenario.js';
import { readNodeLogs } from './reports/node-logs.js';

/** Runs the selected checks on a history, or by default the checks that its header lists. */
export function runSelectedChecks(
  history: History,
  selection: CheckSelection = {},
  onProgress?: (text: string) => void,
  budget?: TimeBudget,
): Verdict[] {
  const checks = runCheckers(history, selectChecks(history, selection), onProgress, budget);
  const skippedWrite = skippedWriteOf(history);
  // A failure that may stem from a misreading is no pass either, even if the other checks pass.
  const doubt = describeDoubtfulFailure(history, checks);
  const supported = checks.map((check) => {
    // A write that the checker did not see can explain an apparent violation, and can hide a real one.
    if (skippedWrite !== undefined)
      return withoutVerdict(check, {
        why: `the operation ${skippedWrite} was skipped, and it may have written`,
        remedy: 'remove such operations from the log if they do not affect the checked data',
      });
    const why = doubt ?? whyVerdictIsRuledOut(history, check.verdict);
    return why === undefined ? check : withoutVerdict(check, { why });
  });
  return withImportWarnings(supported, importWarningsOf(history));
}

/** Returns why a failure cannot be trusted, and the violation, which may be on another line than the doubt. */
function describeDoubtfulFailure(history: History, checks: readonly Verdict[]): string | undefined {
  const violation = checks.find(({ verdict }) => verdict === 'fail')?.violations[0];
  const doubt = whyVerdictIsRuledOut(history, 'fail');
  if (violation === undefined || doubt === undefined) return undefined;
  return `${endSentence(doubt)} Possible violation: ${violation.summary.replace(/\.$/, '')}`;
}

function withoutVerdict(
  { checker, options, coverage }: Verdict,
  explanation: { why: string; remedy?: string },
): Verdict {
  return {
    checker,
    options,
    verdict: 'unknown',
    reason: 'incomplete-history',
    ...explanation,
    violations: [],
    coverage: { counts: coverage.counts, warnings: [], unjudged: coverage.unjudged },
  };
}

/** Combines the verdicts for an existing history into a report. */
export function buildHistoryReport(
  history: History,
  file: string,
  checks: readonly Verdict[],
  selection: CheckSelection & CheckOverrides,
  program: readonly string[],
): Report {
  const { header } = history;
  const isSelection = [selection.checkers, selection.level, selection.model, selection.customModel].some(
    (one) => one !== undefined,
  );
  const { scenario, warning } = recoverScenario(history, file, selection.system);
  // For a built-in system, only the scenario of another version can be unreadable, and old histories keep their verdict.
  const stopped = earlyStopReason(history) ?? (header.custom === undefined ? undefined : warning);
  const requests = selectChecks(history, selection);
  const { verdict: decided, unmet } = decideVerdict(
    { history, requests, checks, scenario, stopped, isSelection },
    selection,
  );
  const { verdict, because, notExercised, remarks, onTrust, exercise } = decided;
  const advice = isSelection ? [] : adviseOnStaleCounter(checks);
  const statistics = reportedStatisticsOf(history);
  const ruledOut = describeRuledOutLevels(checks);
  return {
    ...(titleOf(header.scenario) !== undefined && { scenario: titleOf(header.scenario)! }),
    system: header.system,
    nodes: header.nodes,
    seed: header.seed,
    where: {
      sim: header.native ? 'in native simulation' : 'in simulation',
      nats: isAllStdio(header) ? 'over stdio' : 'on NATS',
      import: IMPORTED_WHERE,
    }[header.host],
    history: file,
    expected: 'pass',
    asExpected: verdict === 'pass' && unmet.length === 0,
    verdict,
    because: ruledOut.length === 0 ? because : [endSentence(because), ...ruledOut].join(' '),
    checks,
    ...(verdict === 'fail' && { explanations: explainChecks(history, checks, readNodeLogs(file, history)) }),
    notExercised,
    remarks: [...remarks, ...(warning === undefined ? [] : [warning]), ...advice],
    onTrust,
    exercise,
    ...(comparedValuesOf(history) !== undefined && { valuesCompared: comparedValuesOf(history) }),
    unmet,
    ...(statistics && { statistics }),
    program,
    again: ['check', file],
  };
}

/** Returns advice if the default check fails a counter only because of stale reads. */
function adviseOnStaleCounter(checks: readonly Verdict[]): string[] {
  const failed = checks.find(({ verdict }) => verdict === 'fail');
  const isStale = failed?.checker === 'counter' && failed.violations.every(({ rule }) => rule === 'stale-read');
  return isStale ? ['if the counter is only eventually consistent, pass --model pn-counter to allow stale reads'] : [];
}

/** Adds the warnings from importing a log to every verdict. */
function withImportWarnings(checks: Verdict[], importWarnings: readonly string[]): Verdict[] {
  if (importWarnings.length === 0) return checks;
  return checks.map((check) => {
    const warnings = [...check.coverage.warnings, ...importWarnings];
    return { ...check, coverage: { ...check.coverage, warnings } };
  });
}

function titleOf(scenario: unknown): string | undefined {
  const title = (scenario as { scenario?: unknown } | null)?.scenario;
  return typeof title === 'string' ? title : undefined;
}

/** A history calls every run in real time `nats`, so only its scenario shows that all nodes used stdio. */
function isAllStdio({ scenario, nodes, spec }: History['header']): boolean {
  type Entry = { run?: { command?: unknown; transport?: string } };
  const recorded = (scenario as { nodes?: Entry & Record<string, Entry> } | null)?.nodes;
  if (!traitsOf(spec).allowsBroker) return true;
  return nodes.every((id) => {
    const run = recorded?.[id]?.run ?? recorded?.run;
    return run?.transport === undefined
      ? traitsOf(spec).defaultTransport === 'stdio' && run?.command !== undefined
      : run.transport === 'stdio';
  });
}
