import { formatScenarioFor } from '../app/scenario-files.js';
import { withSeed } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { isDrivenBySection } from '../scenario/section.js';
import { writeNewFile } from '../support/files/write-new-file.js';
import { maskSecrets } from '../support/secrets/redact.js';
import { slugify } from '../support/text/slug.js';
import type { TestedSuite } from './conclude-suite.js';
import { failsConformance } from './conclusion.js';

const MAX_NAME_LENGTH = 100;

/**
 * For `--save-failures`, copies the first scenario with explicit steps that failed in real time, where nothing is shrunk. Returns
 * a notice that names the copy, or that says why a suite that has failed left no file at all.
 */
export function keepFailedSteps(
  { request, suite, results: { runs, summary, isExcused } }: TestedSuite,
  hasKeptFile: boolean,
  hasSuiteFailed: boolean,
): string | undefined {
  if (request.saveFailures === undefined) return undefined;
  const failed = runs
    .filter((run) => failsConformance(run, isExcused) && run.report.verdict === 'fail')
    .map(({ number, report }) => withSeed(suite.selected[number - 1]!.scenario, report.seed))
    .find((one) => one.steps !== undefined && !isDrivenBySection(one));
  if (summary.host !== 'sim' && failed !== undefined) {
    const comments = ['This failed in real time, so a run does not repeat exactly.'];
    return `Kept the failed scenario as ${copyScenario(failed, request.saveFailures, failed.name, comments)}.`;
  }
  if (!hasSuiteFailed || hasKeptFile) return undefined;
  return 'Note: no failure was kept. That needs a finding of the comparison, a failed step in real time, or a failure that was shrunk.';
}

/** Writes a new file that is named after `title` and begins with `comments`, and returns its path. */
export function copyScenario(scenario: Scenario, folder: string, title: string, comments: string[]): string {
  return writeNewFile(
    folder,
    slugify(maskSecrets(title), MAX_NAME_LENGTH),
    '.yaml',
    formatScenarioFor(scenario, folder, comments),
  );
}
