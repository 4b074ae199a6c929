import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import type { CliConsole } from '../../cli/console.js';
import { createExplorationCollector, INTERRUPTED_REASON } from '../../explore/collector.js';
import { hashDeliveryOrder } from '../../explore/coverage.js';
import type { Exploration, ExploreOptions } from '../../explore/exploration.js';
import { listFindingSeeds } from '../../explore/tally.js';
import { withSeed } from '../../scenario/overrides.js';
import { EXIT } from '../exit-code.js';
import type { HtmlWriter } from '../reports/html-file.js';
import { executeRuns, type PlannedRun } from '../run/execute-runs.js';
import type { RunFlags } from '../run/run-one.js';
import { tallyReport } from './tally-report.js';

/** Receives the runs that are kept: the paths of their histories by seed, and their reports. */
export interface SavedRuns {
  histories: Map<number, string>;
  htmlWriter: HtmlWriter;
}

/**
 * Runs consecutive seeds in real time, several at once. A seed does not reproduce such a run, so every run is recorded,
 * and its directory is deleted unless the report lists its seed.
 */
export async function exploreOnBrokers(
  { scenario, hostChoice }: PlannedRun,
  options: ExploreOptions & { signal: AbortSignal },
  { histories, htmlWriter }: SavedRuns,
  flags: RunFlags,
  console: CliConsole,
): Promise<Exploration> {
  const defaultJobs = scenario.outside?.parallel === false ? 1 : availableParallelism();
  const { firstSeed, seeds, jobs = defaultJobs, signal } = options;
  const collector = createExplorationCollector(options);
  const planned = Array.from({ length: seeds }, (_, n) => ({
    scenario: withSeed(scenario, firstSeed + n),
    hostChoice,
  }));
  // The exploration shows its own progress.
  const quiet: CliConsole = { ...console, err() {}, interruptible: (work) => work(signal) };
  await executeRuns(planned, jobs, flags, quiet, {
    // Without a history, no node ran. The broker is unreachable, or the output cannot be written.
    shouldStop: ({ report }) => report.history === undefined || !collector.wantsMore(),
    onRun({ index, report, code, loadHistory }) {
      const first = firstSeed + index;
      if (code === EXIT.interrupted) collector.skip({ first, count: 1 }, INTERRUPTED_REASON);
      else {
        const log = loadHistory();
        collector.add({
          first,
          tally: tallyReport(report, log),
          orders: log === undefined ? [] : [hashDeliveryOrder(log)],
        });
      }
      if (report.history === undefined) return;
      // Runs arrive in the order of their seeds, so a later one never displaces a listed one.
      if (listFindingSeeds(collector.current().tally).includes(report.seed)) {
        histories.set(report.seed, report.history);
        htmlWriter.add(report, loadHistory());
      } else rmSync(dirname(report.history), { recursive: true, force: true });
    },
  });
  return collector.finish();
}
