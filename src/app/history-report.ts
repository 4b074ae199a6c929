import type { TimeBudget } from '../../checkers/base/checker.js';
import { endSentence } from '../../checkers/base/findings.js';
import { decide } from '../../checkers/base/obligation.js';
import type { Verdict } from '../../checkers/base/verdict.js';
import { findFlood } from '../../checkers/evidence/calls/operations.js';
import { reportedStatisticsOf } from '../../checkers/evidence/workloads/maelstrom-statistics.js';
import { concludeObligations, RUN_COMPLETES, type RunVerdict } from '../../checkers/verdict/obligations/conclude.js';
import { runCheckers } from '../../checkers/verdict/run-checkers.js';
import type { History } from '../history/history.js';
import { operationMeaningOf } from '../history/meaning.js';
import { traitsOf } from '../history/traits.js';
import { listHistorySections } from '../report/explainer.js';
import { explainChecks } from '../report/explanation/explain.js';
import { IMPORTED_WHERE, type Report } from '../report/report.js';
import { describeRuledOutLevels } from '../report/violations.js';
import { type CheckOverrides, decideVerdict } from '../run/check-run.js';
import { earlyStopReason } from '../run/expectations.js';
import { qualifyImportedChecks } from '../run/imported-checks.js';
import { type RunFindings, TESTBEDS } from '../run/testbed.js';
import { SECTIONS } from '../scenario/section.js';
import { pluralize } from '../support/text/pluralize.js';
import { type CheckSelection, selectChecks } from './check-selection.js';
import { recoverScenario } from './recorded-scenario.js';
import { readNodeLogs, readTraffic } from './reports/node-logs.js';

/** Runs the selected checks on a history, or by default the checks that its header lists. */
export function runSelectedChecks(
  history: History,
  selection: CheckSelection = {},
  onProgress?: (text: string) => void,
  budget?: TimeBudget,
): Verdict[] {
  const ofOutcome = checkRecordedOutcome(history, selection, budget);
  if (ofOutcome !== undefined) return ofOutcome.checks;
  const checks = runCheckers(
    withResultsOfSystem(history, selection),
    selectChecks(history, selection),
    onProgress,
    budget,
  );
  return qualifyImportedChecks(history, checks);
}

export function selectsChecks({ checkers, level, model, customModel }: CheckSelection): boolean {
  return [checkers, level, model, customModel].some((one) => one !== undefined);
}

const checkedOutcomes = new WeakMap<History, RunFindings>();

/** Returns undefined unless a key of the recorded scenario selects a testbed that checks its runs by itself. */
function checkRecordedOutcome(
  history: History,
  selection: CheckSelection,
  budget?: TimeBudget,
): RunFindings | undefined {
  const recorded = Object(history.header.scenario);
  const checkOutcome = Object.values(SECTIONS)
    .map(({ name, testbed }) => (testbed && recorded[name] !== undefined ? TESTBEDS[testbed].checkOutcome : undefined))
    .find((check) => check !== undefined);
  if (checkOutcome === undefined || selectsChecks(selection)) return undefined;
  const { scenario } = recoverScenario(history, 'the history');
  if (scenario && !checkedOutcomes.has(history)) checkedOutcomes.set(history, checkOutcome(scenario, history, budget));
  return checkedOutcomes.get(history);
}

/** A history has the nodes' own words, so a system file may explain them after the run. */
function withResultsOfSystem(history: History, { system }: CheckSelection): History {
  const { header } = history;
  const { meanings } = header.spec;
  if (system === undefined || meanings?.operations === undefined) return history;
  const operations = Object.fromEntries(
    Object.entries(meanings.operations).map(([name, meaning]) => {
      const { results = meaning.results } = operationMeaningOf(system.spec, name) ?? {};
      return [name, { ...meaning, ...(results && { results }) }];
    }),
  );
  if (JSON.stringify(operations) === JSON.stringify(meanings.operations)) return history;
  const spec = { ...header.spec, meanings: { ...meanings, operations } };
  return { ...history, header: { ...header, spec }, readings: new Map() };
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
  const isSelection = selectsChecks(selection);
  const { scenario, warning } = recoverScenario(history, file, selection.system);
  // An unreadable scenario may expect results that the run did not have.
  const stopped = earlyStopReason(history) ?? warning;
  const requests = selectChecks(history, selection);
  const { verdict: decided, unmet } = decideVerdict(
    { history: withResultsOfSystem(history, selection), requests, checks, scenario, stopped, isSelection },
    selection,
  );
  const { verdict, because, obligations, notExercised, remarks, onTrust, exercise } = noteTruncation(
    history,
    checkRecordedOutcome(history, selection)?.verdict ?? decided,
  );
  const advice = isSelection ? [] : adviseOnStaleCounter(checks);
  const statistics = reportedStatisticsOf(history);
  const flood = findFlood(history);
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
    asExpected: flood === undefined && decide(obligations).verdict === 'pass',
    ...(flood !== undefined && { broken: flood }),
    verdict,
    because: ruledOut.length === 0 ? because : [endSentence(because), ...ruledOut].join(' '),
    checks,
    ...(verdict === 'fail' && {
      explanations: explainChecks(history, checks, readNodeLogs(file, history), readTraffic(file, history)),
    }),
    obligations,
    notExercised,
    remarks: [...remarks, ...(warning === undefined ? [] : [warning]), ...advice],
    onTrust,
    exercise,
    sections: listHistorySections(history),
    unmet,
    ...(statistics && { statistics }),
    program,
    again: ['check', file],
  };
}

/** What a truncated history lacks may be in its missing part, so the truncation replaces the other doubts and warnings. */
function noteTruncation({ ending, length }: History, verdict: RunVerdict): RunVerdict {
  if (ending !== 'torn') return verdict;
  const truncation = `the history is truncated after ${pluralize(length, 'event')}`;
  if (verdict.verdict === 'fail')
    return {
      ...verdict,
      remarks: [`${truncation}. The violation was found in that part, and the rest was not checked`],
    };
  const because = `${truncation}, so the run cannot pass. No violation was found in that part. Check a complete copy of the file, or run again`;
  const unmet = verdict.obligations.filter(({ state }) => state === 'violated');
  return { ...verdict, ...concludeObligations([...unmet, RUN_COMPLETES.open(because)], [], verdict.notExercised) };
}

/** Returns advice if the default check fails a counter only because of stale reads. */
function adviseOnStaleCounter(checks: readonly Verdict[]): string[] {
  const failed = checks.find(({ verdict }) => verdict === 'fail');
  const isStale = failed?.checker === 'counter' && failed.violations.every(({ rule }) => rule === 'stale-read');
  return isStale ? ['if the counter is only eventually consistent, pass --model pn-counter to allow stale reads'] : [];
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
