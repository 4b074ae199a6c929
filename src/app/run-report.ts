import type { Report } from '../report/report.js';
import type { RunResult } from '../run/result.js';

/** What a run came to, for whoever asked for it. */
export function buildRunReport(
  result: RunResult,
  where: string,
  again: readonly string[],
  program: readonly string[],
): Report {
  const { scenario, verdict, broken, silent, history } = result;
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
    because: reasonOf(result),
    checks: result.checks,
    notExercised: verdict.notExercised,
    remarks: verdict.remarks,
    onTrust: verdict.onTrust,
    unmet: result.unmet,
    ...(broken !== undefined && { broken }),
    ...(silent !== undefined && { silent }),
    program,
    again,
  };
}

/** Where nothing is wrong but that operations were not answered, a silent node is the reason, whoever was asked. */
function reasonOf({ checks, silent, verdict: { verdict, because } }: RunResult): string {
  const onlyProgressFailed =
    verdict === 'fail' && checks.every((check) => check.verdict !== 'fail' || check.checker === 'progress');
  return silent !== undefined && onlyProgressFailed ? `${silent}; ${because}` : because;
}
