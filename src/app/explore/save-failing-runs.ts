import { dirname, join } from 'node:path';
import { generatesScenarios, scenarioOfSeed } from '../../engine/explore/scenario-source.js';
import { withoutHungSeed } from '../../engine/explore/try-seeds.js';
import type { History } from '../../history/history.js';
import type { Report } from '../../report/report.js';
import { type AppContext, withMinorProgress } from '../context.js';
import { asPathArgument } from '../options/command-line.js';
import type { RunRequest } from '../options/run-request.js';
import { writeOutputFile } from '../reports/output-paths.js';
import { rerunArguments, runAndReport } from '../run/run-one.js';
import { formatScenarioFor, saveScenarioDocument } from '../scenario-files.js';
import { type ExploreReport, listReportedFindings } from './explore-report.js';

/**
 * Saves the histories and output of the first failing seeds, and a generated scenario beside them. A seed that the search has
 * not recorded is run again, except after an interrupt. Marks the exploration if it is interrupted.
 */
export async function saveFailingRuns(
  { scenario, hostChoice, exploration, scenarioFiles }: ExploreReport,
  request: RunRequest,
  context: AppContext,
  onSaved: (report: Report, history: History | undefined) => void,
): Promise<void> {
  const { rules, unmet } = exploration.tally;
  const findings = [...Object.values(rules), ...Object.values(unmet)];
  for (const seed of new Set(findings.flatMap(({ seeds }) => withoutHungSeed(seeds, exploration.stop)))) {
    const recorded = exploration.recordings?.get(seed);
    if (exploration.interrupted && recorded === undefined) continue;
    const failing = { scenario: scenarioOfSeed(scenario, seed), hostChoice };
    const again = rerunArguments(failing, request);
    function amendReport(report: Report): Report {
      if (!generatesScenarios(scenario) || report.history === undefined) return report;
      const file = join(dirname(report.history), 'scenario.yaml');
      writeOutputFile('--out', file, formatScenarioFor(failing.scenario, dirname(file)));
      const { input } = failing.scenario.program ?? {};
      if (input !== undefined) writeOutputFile('--out', join(dirname(file), input.name), input.text);
      scenarioFiles.set(seed, file);
      return { ...report, file, again: rerunArguments(failing, request, [asPathArgument(file)]) };
    }
    const { report, result, interrupted } = await runAndReport(failing, again, request, withMinorProgress(context), {
      amendReport,
      isConfirmed: true,
      ...(recorded && { recorded: () => recorded }),
    });
    exploration.interrupted ||= interrupted;
    if (!interrupted || recorded !== undefined) onSaved(report, result.log);
  }
}

/** The report gives a command for each listed seed, so a generated scenario needs a file even if it has no history. */
export function saveRemainingScenarios({ scenario, exploration, scenarioFiles }: ExploreReport, out: string): void {
  if (!generatesScenarios(scenario)) return;
  const { tally, stop } = exploration;
  const listed = listReportedFindings(tally).flatMap(({ seeds }) => seeds);
  for (const seed of stop === undefined ? listed : [...listed, stop.seed])
    if (!scenarioFiles.has(seed))
      scenarioFiles.set(seed, saveScenarioDocument(scenarioOfSeed(scenario, seed), out, `seed-${seed}`));
}
