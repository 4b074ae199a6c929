import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type AppContext, withMinorProgress, withSignal } from '../../../app/context.js';
import { asPathArgument } from '../../../app/options/command-line.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { writeOutputFile } from '../../../app/reports/output-paths.js';
import type { PlannedRun } from '../../../app/run/plan-runs.js';
import { type CompletedRun, rerunArguments, runAndReport } from '../../../app/run/run-one.js';
import { formatScenarioFor, saveScenarioDocument } from '../../../app/scenario-files.js';
import type { History } from '../../../history/history.js';
import type { Report } from '../../../report/report.js';
import type { RecordedSimulation } from '../../../run/run-options.js';
import { programOf } from '../../courses/program/section.js';
import { generatesScenarios, type ScenarioSource, scenarioOfSeed } from '../explore/scenario-source.js';
import type { SeedTally } from '../explore/tally.js';
import { type SeedBatchResult, withoutHungSeed } from '../explore/try-seeds.js';
import { type ExploreReport, listReportedFindings } from './explore-report.js';
import type { ProvisionalFiles } from './provisional-files.js';

/**
 * Saves the histories and output of failing seeds, and a generated scenario beside them. The first run of each finding is
 * saved when it arrives, so that it survives the end of this process. Which seeds arrive first depends on the workers' speed, so
 * a search that ends removes the runs that its report does not list.
 */
export interface FailingRunSaver {
  /** Begins to save the runs of new findings. */
  add(batch: SeedBatchResult, signal: AbortSignal): void;
  /** Resolves when they are saved. */
  flush(): Promise<void>;
  /**
   * Saves all seeds that the report lists. One that the search has not recorded is run again, except after an interrupt. Marks
   * the exploration if it is interrupted.
   */
  finish(report: ExploreReport, onSaved: (report: Report, history: History | undefined) => void): Promise<void>;
  /** Removes the runs that `finish` has not passed on. */
  discardUnlisted(): void;
}

export function createFailingRunSaver(
  { scenario, hostChoice }: PlannedRun & { scenario: ScenarioSource },
  request: RunRequest,
  context: AppContext,
  provisional: ProvisionalFiles,
): FailingRunSaver {
  const seenFindings = new Set<string>();
  const early = new Map<number, CompletedRun>();
  let saving = Promise.resolve();

  async function save(seed: number, tally: SeedTally, recorded: RecordedSimulation | undefined, own: AppContext) {
    const failing = { scenario: scenarioOfSeed(scenario, seed), hostChoice };
    function amendReport(report: Report): Report {
      if (!generatesScenarios(scenario) || report.history === undefined) return report;
      const file = join(dirname(report.history), 'scenario.yaml');
      writeOutputFile('--out', file, formatScenarioFor(failing.scenario, dirname(file)));
      const { input } = programOf(failing.scenario) ?? {};
      if (input !== undefined) writeOutputFile('--out', join(dirname(file), input.name), input.text);
      return { ...report, file, again: rerunArguments(failing, request, [asPathArgument(file)]) };
    }
    const run = await runAndReport(failing, rerunArguments(failing, request), request, withMinorProgress(own), {
      amendReport,
      isConfirmed: true,
      ...(recorded && { recorded: () => recorded }),
    });
    provisional.add(run.result, tally);
    return run;
  }

  return {
    add({ tally, recordings }, signal) {
      for (const [finding, { seeds }] of [...Object.entries(tally.rules), ...Object.entries(tally.unmet)]) {
        const seed = seeds[0]!;
        const recorded = recordings?.get(seed);
        if (recorded === undefined || seenFindings.has(finding)) continue;
        seenFindings.add(finding);
        saving = saving
          .then(async () => {
            if (!early.has(seed)) early.set(seed, await save(seed, tally, recorded, withSignal(context, signal)));
          })
          // The search goes on. `finish` tries again, and its error is reported with the results.
          .catch(() => {});
      }
    },
    flush: () => saving,
    async finish({ exploration, scenarioFiles }, onSaved) {
      const { tally, stop } = exploration;
      const findings = [...Object.values(tally.rules), ...Object.values(tally.unmet)];
      for (const seed of new Set(findings.flatMap(({ seeds }) => withoutHungSeed(seeds, stop)))) {
        const recorded = exploration.recordings?.get(seed);
        if (exploration.interrupted && recorded === undefined && !early.has(seed)) continue;
        const { report, result, interrupted } = early.get(seed) ?? (await save(seed, tally, recorded, context));
        const wasRecorded = early.delete(seed) || recorded !== undefined;
        if (generatesScenarios(scenario) && report.history !== undefined) scenarioFiles.set(seed, report.file!);
        exploration.interrupted ||= interrupted;
        if (!interrupted || wasRecorded) onSaved(report, result.log);
      }
    },
    discardUnlisted() {
      for (const { report } of early.values())
        if (report.history !== undefined) rmSync(dirname(report.history), { recursive: true, force: true });
      early.clear();
    },
  };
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
