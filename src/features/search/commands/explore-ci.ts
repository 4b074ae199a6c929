import { ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { EXIT } from '../../../app/exit-code.js';
import type { GithubAnnotation } from '../../../report/ci/github.js';
import { renderSearchJunit, type SearchSuite } from '../../../report/ci/junit.js';
import { PLAIN_LAYOUT } from '../../../report/terminal/layout.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { listViolatedRules } from '../explore/tally.js';
import { exitCodeOfExploration } from '../session/exploration-outcome.js';
import { type ExploreReport, rerunRangeCommand, rerunSeedCommand } from '../session/explore-report.js';
import { formatExploration } from '../session/explore-text.js';

/** Renders an exploration for `--junit`. Its test case passes only if the command exits with 0. */
export function renderExploreJunit(report: ExploreReport, isVerbose: boolean | undefined): string {
  return renderSearchJunit({
    name: report.scenario.name,
    seconds: report.exploration.seconds,
    text: formatExploration(report, { ...PLAIN_LAYOUT, isVerbose }),
    problem: findProblem(report),
  });
}

/** Returns an annotation for each rule that the scenario does not expect, or else one for the outcome, unless the command exits with 0. */
export function annotateExploration(report: ExploreReport): GithubAnnotation[] {
  const problem = findProblem(report);
  if (problem === undefined) return [];
  const { name, file, expect } = report.scenario;
  const { tally, firstSeed, seeds } = report.exploration;
  const expected = 'fail' in expect ? expect.fail : [];
  const rules = listViolatedRules(tally).filter((id) => !expected.includes(ruleOfFinding(id)));
  if (rules.length > 0)
    return rules.map((title) => {
      const {
        summary,
        runs,
        seeds: [first],
      } = tally.rules[title];
      const message = `fail: ${summary}\nSeen on ${pluralize(runs, 'seed')}, first on seed ${first}.`;
      return { level: 'error', title, message, command: rerunSeedCommand(report, first), file };
    });
  const level = problem.type === 'undecided' || problem.type === 'interrupted' ? 'warning' : 'error';
  const command = rerunRangeCommand(report, { first: firstSeed, count: tally.runs || seeds });
  return [{ level, title: name, message: `${problem.type}: ${problem.message}`, command, file }];
}

function findProblem({ exploration, outcome }: ExploreReport): SearchSuite['problem'] {
  if (exitCodeOfExploration(exploration, outcome) === EXIT.asExpected) return undefined;
  const type = exploration.interrupted && outcome.kind !== 'not as expected' ? 'interrupted' : outcome.kind;
  return { element: type === 'broken' || type === 'interrupted' ? 'error' : 'failure', type, message: outcome.because };
}
