import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import { type AppContext, createSilentContext, withSignal } from '../../../app/context.js';
import { EXIT } from '../../../app/exit-code.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { executeRuns, type RunObserver } from '../../../app/run/execute-runs.js';
import type { PlannedRun } from '../../../app/run/plan-runs.js';
import type { History } from '../../../history/history.js';
import type { Report } from '../../../report/report.js';
import { searchHostOf } from '../../../run/host-traits.js';
import { outsideOf } from '../../clusters/outside/section.js';
import { hashBehaviours } from '../explore/behaviours.js';
import { createExplorationCollector, INTERRUPTED_REASON } from '../explore/collector.js';
import { hashDeliveryOrder } from '../explore/coverage.js';
import type { Exploration, ExploreOptions } from '../explore/exploration.js';
import { type ScenarioSource, scenarioOfSeed } from '../explore/scenario-source.js';
import { listFindingSeeds } from '../explore/tally.js';
import { findFailureStop } from '../explore/try-seeds.js';
import { setAsideKnown } from '../kept/known-findings.js';
import { tallyReport } from './tally-report.js';

type SearchRun = PlannedRun & { scenario: ScenarioSource };

/** Generating a scenario takes time, and most searches stop long before their last seed. */
const BATCH_SIZE = 200;

/**
 * Runs consecutive seeds in real time, several at once. A seed does not reproduce such a run, so every run is recorded,
 * and its directory is deleted unless the report lists its seed.
 */
export async function exploreOnBrokers(
  planned: SearchRun,
  options: ExploreOptions & { signal: AbortSignal },
  request: RunRequest,
  context: AppContext,
  onSaved: (report: Report, history: History | undefined) => void,
): Promise<Exploration> {
  const { definition } = planned.scenario;
  const outside = outsideOf(planned.scenario);
  // One cluster keeps several cores busy.
  const defaultJobs =
    outside?.parallel === false || searchHostOf(definition, false).hasCostlyRuns ? 1 : availableParallelism();
  const { firstSeed, seeds, jobs = defaultJobs, signal } = options;
  const collector = createExplorationCollector(options);
  // The exploration shows its own progress.
  const quiet = withSignal(createSilentContext(context), signal);
  let isStopped = false;
  const observerFrom = (start: number): RunObserver => ({
    wantsMore: collector.wantsMore,
    // Without a history, no node ran. The broker is unreachable, or the output cannot be written.
    shouldStop({ report }) {
      isStopped ||= report.history === undefined || !collector.wantsMore();
      return isStopped;
    },
    onRun({ index, report, code, loadHistory }) {
      const first = start + index;
      if (code === EXIT.interrupted) collector.skip({ first, count: 1 }, INTERRUPTED_REASON);
      else {
        const log = loadHistory();
        const tally = setAsideKnown(tallyReport(report, log), planned.scenario.known);
        collector.add({
          first,
          tally,
          behaviours: {
            firstSeeds: (log === undefined ? [] : hashBehaviours(log)).map((hash) => [hash, first]),
            level: 0,
          },
          stop: findFailureStop(first, tally, planned.scenario.expect, options),
          orders: log === undefined ? [] : [hashDeliveryOrder(log)],
        });
      }
      if (report.history === undefined) return;
      // Runs arrive in the order of their seeds, so a later one never displaces a listed one.
      if (listFindingSeeds(collector.current().tally).includes(report.seed)) onSaved(report, loadHistory());
      else rmSync(dirname(report.history), { recursive: true, force: true });
    },
  });
  for (let done = 0; done < seeds && !isStopped && collector.wantsMore() && !signal.aborted; done += BATCH_SIZE) {
    const runs = Array.from({ length: Math.min(BATCH_SIZE, seeds - done) }, (_, n) => ({
      scenario: scenarioOfSeed(planned.scenario, firstSeed + done + n),
      hostChoice: planned.hostChoice,
    }));
    await executeRuns(runs, jobs, request, quiet, observerFrom(firstSeed + done));
  }
  return collector.finish();
}
