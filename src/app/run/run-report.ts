import { quoteMemberError } from '../../../checkers/evidence/members/member-output.js';
import { reportedStatisticsOf } from '../../../checkers/evidence/workloads/maelstrom-statistics.js';
import type { History } from '../../history/history.js';
import { type Explainer, listExplainers, listHistorySections } from '../../report/explainer.js';
import { explainChecks } from '../../report/explanation/explain.js';
import { type Report, withSections } from '../../report/report.js';
import { systemReference } from '../../run/open-system.js';
import type { RunResult } from '../../run/result.js';
import type { Scenario } from '../../scenario/scenario.js';
import { locateObligations } from '../../scenario/source-lines.js';
import { nodeLogsOfRun, trafficOfRun } from '../reports/node-logs.js';

/** The jobs of an explainer that need the scenario, and so are done only for a run. */
export interface RunExplainer extends Explainer {
  amendRunReport?(report: Report, result: RunResult, history: History): Report;
  /** Returns lines for the full report of a run on the terminal. No other report pays for them. */
  formatFinalState?(scenario: Scenario, history: History): string[];
}

const listRunExplainers: (history: History) => RunExplainer[] = listExplainers;

/** Builds the report for a completed run. */
export function buildRunReport(
  result: RunResult,
  where: string,
  again: readonly string[],
  program: readonly string[],
): Report {
  const { scenario, verdict, broken, silent, history, log } = result;
  const { definition } = scenario;
  // `show` runs a system's own checkers and its model only if it is given the file.
  const needsFile =
    definition.file !== undefined && ((definition.checkers ?? []).length > 0 || definition.model !== undefined);
  const statistics = result.log && reportedStatisticsOf(result.log);
  let report: Report = {
    scenario: scenario.name,
    system: scenario.system,
    nodes: scenario.nodes.map(({ id }) => id),
    seed: result.seed,
    where,
    ...(history !== undefined && { history }),
    expected: 'fail' in scenario.expect ? scenario.expect : scenario.expect.verdict,
    asExpected: result.asExpected,
    verdict: verdict.verdict,
    because: isExplainedBySilence(result) ? `${silent}; ${verdict.because}` : verdict.because,
    checks: result.checks,
    ...(verdict.verdict === 'fail' &&
      log && {
        explanations: explainChecks(log, result.checks, nodeLogsOfRun(result, log), trafficOfRun(result, log)),
      }),
    obligations: locateObligations(verdict.obligations, scenario),
    notExercised: verdict.notExercised,
    remarks: verdict.remarks,
    ...(verdict.verdict === 'fail' && log && { printedException: quoteMemberError(log)?.text }),
    onTrust: verdict.onTrust,
    exercise: verdict.exercise,
    ...(log && { sections: listHistorySections(log) }),
    unmet: result.unmet,
    ...(statistics && { statistics }),
    ...(broken !== undefined && { broken }),
    ...(silent !== undefined && { silent, blamesSilence: verdict.because === silent || isExplainedBySilence(result) }),
    ...(needsFile && { showFlags: ['--system', systemReference(definition)] }),
    program,
    again,
  };
  for (const explainer of log ? listRunExplainers(log) : [])
    report = explainer.amendRunReport?.(report, result, log!) ?? report;
  return { ...report, remarks: [...report.remarks!, ...listOldFileRemarks(result), ...listMutantRemarks(result)] };
}

export function withFinalState(report: Report, scenario: Scenario, history: History): Report {
  const output = listRunExplainers(history).flatMap((one) => one.formatFinalState?.(scenario, history) ?? []);
  return withSections(report, { name: 'final state', output });
}

/** A mutant has a bug, so a pass shows a gap in the scenario. */
function listMutantRemarks({ scenario, verdict }: RunResult): string[] {
  if (verdict.verdict !== 'pass') return [];
  const mutants = new Set(scenario.nodes.flatMap(({ run }) => ('mutant' in run ? [run.mutant] : [])));
  return [...mutants].map(
    (name) => `this scenario did not catch the mutant ${name}. "touchstone list mutants ${name}" describes its bug`,
  );
}

/** Any old file may have relied on its schedule, even one that a user wrote. `replay` has its own note for a history. */
function listOldFileRemarks({ scenario, verdict }: RunResult): string[] {
  if (!scenario.isMigrated || scenario.isRecorded || verdict.verdict === 'fail') return [];
  return [
    'this file is from an earlier release, and its schedule may differ today. If it showed a bug that is not fixed, search for the bug again',
  ];
}

/** If only the progress check failed and a node stopped responding, that node is the likely cause. */
function isExplainedBySilence({ checks, silent, verdict: { verdict } }: RunResult): boolean {
  const onlyProgressFailed =
    verdict === 'fail' && checks.every((check) => check.verdict !== 'fail' || check.checker === 'progress');
  return silent !== undefined && onlyProgressFailed;
}
