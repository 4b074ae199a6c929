import { EXIT } from '../../app/exit-code.js';
import { exitCodeOfExploration } from '../../app/explore/exploration-outcome.js';
import type { ExploreReport } from '../../app/explore/explore-report.js';
import { formatExploration } from '../../app/explore/explore-text.js';
import { renderSearchJunit, type SearchSuite } from '../../report/ci/junit.js';
import { PLAIN_LAYOUT } from '../../report/terminal/layout.js';

/** Renders an exploration for `--junit`. Its test case passes only if the command exits with 0. */
export function renderExploreJunit(report: ExploreReport, isVerbose: boolean | undefined): string {
  return renderSearchJunit({
    name: report.scenario.name,
    seconds: report.exploration.seconds,
    text: formatExploration(report, { ...PLAIN_LAYOUT, isVerbose }),
    problem: findProblem(report),
  });
}

function findProblem({ exploration, outcome }: ExploreReport): SearchSuite['problem'] {
  if (exitCodeOfExploration(exploration, outcome) === EXIT.asExpected) return undefined;
  const type = exploration.interrupted && outcome.kind !== 'not as expected' ? 'interrupted' : outcome.kind;
  return { element: type === 'broken' || type === 'interrupted' ? 'error' : 'failure', type, message: outcome.because };
}
