import { reportedStatisticsOf } from '../../../checkers/analysis/maelstrom-statistics.js';
import { quoteMemberError } from '../../../checkers/core/member-output.js';
import { hasServerErrorNote } from '../../../checkers/core/verdict.js';
import { describeRepeatedLine } from '../../features/clusters/report/log-steps.js';
import { trafficOfRun } from '../../features/clusters/report/run-traffic.js';
import { explainCertificateDate } from '../../features/clusters/supervision/certificate-date.js';
import { findUntrustedSettings } from '../../features/clusters/supervision/foreign-config.js';
import { comparedValuesOf } from '../../features/courses/program/output-notes.js';
import { programOf } from '../../features/courses/program/section.js';
import { addUnmatchedPatterns } from '../../features/courses/program/unmatched-patterns.js';
import { explainServerErrors } from '../../features/services/report/server-errors.js';
import { traitsOf } from '../../history/traits.js';
import { explainChecks } from '../../report/explanation/explain.js';
import type { Report } from '../../report/report.js';
import { systemReference } from '../../run/open-system.js';
import type { RunResult } from '../../run/result.js';
import type { Scenario } from '../../scenario/scenario.js';
import { locateObligations } from '../../scenario/source-lines.js';
import { formatFlow } from '../../scenario/yaml/writer.js';
import { formatOptions } from '../options/run-request.js';
import { nodeLogsOfRun } from '../reports/node-logs.js';

/** Builds the report for a completed run. */
export function buildRunReport(
  result: RunResult,
  where: string,
  again: readonly string[],
  program: readonly string[],
): Report {
  const { scenario, verdict, broken, silent, history, log } = result;
  const { definition } = scenario;
  // `show` runs a system's own checkers only if it is given the file.
  const needsFile = definition.file !== undefined && (definition.checkers ?? []).length > 0;
  const statistics = result.log && reportedStatisticsOf(result.log);
  return {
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
    ...(log &&
      hasServerErrorNote(result.checks) && {
        serverErrors: explainServerErrors(log, result.checks, nodeLogsOfRun(result, log), trafficOfRun(result, log)),
      }),
    obligations: locateObligations(verdict.obligations, scenario),
    notExercised: verdict.notExercised,
    remarks: [
      ...(verdict.verdict === 'unknown' && log ? describeRepeatedLine(log, nodeLogsOfRun(result, log)) : []),
      ...addUnmatchedPatterns(verdict.remarks, result),
      ...listOldFileRemarks(result),
      ...listDateRemarks(result),
      ...listMutantRemarks(result),
    ],
    ...(verdict.verdict === 'fail' && log && { printedException: quoteMemberError(log)?.text }),
    onTrust: verdict.onTrust,
    exercise: verdict.exercise,
    ...(log && comparedValuesOf(log) !== undefined && { valuesCompared: comparedValuesOf(log) }),
    ...(programOf(scenario) && { isWholeProgram: true }),
    unmet: result.unmet,
    ...(statistics && { statistics }),
    ...(broken !== undefined && { broken }),
    ...(silent !== undefined && { silent, blamesSilence: verdict.because === silent || isExplainedBySilence(result) }),
    ...(needsFile && { showFlags: ['--system', systemReference(definition)] }),
    ...(traitsOf(definition.spec).allowsInspection &&
      result.host === 'sim' &&
      history && { replayArguments: [history, ...listReplayFlags(scenario)] }),
    program,
    again,
  };
}

function listReplayFlags(scenario: Scenario): string[] {
  const config = Object.entries(findUntrustedSettings(scenario, scenario.config)).map(
    ([key, value]) => `${key}=${formatFlow(value)}`,
  );
  return formatOptions({ system: systemReference(scenario.definition), config }, ['system', 'config']);
}

/** The reason why a run is broken has this remark already. */
function listDateRemarks({ log, verdict, checks, broken, output = [] }: RunResult): string[] {
  if (log?.header.native === undefined || verdict.verdict === 'pass' || broken !== undefined) return [];
  const remark = explainCertificateDate(log.header, [
    JSON.stringify([verdict, checks]),
    ...output.map(({ text }) => text),
  ]);
  return remark === undefined ? [] : [remark];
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
