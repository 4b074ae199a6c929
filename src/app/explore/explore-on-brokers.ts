import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname } from 'node:path';
import { hashBehaviours } from '../../explore/behaviours.js';
import { createExplorationCollector, INTERRUPTED_REASON } from '../../explore/collector.js';
import { hashDeliveryOrder } from '../../explore/coverage.js';
import type { Exploration, ExploreOptions } from '../../explore/exploration.js';
import { MIN_CLUSTER_RUN_MS } from '../../explore/generate/cluster-scenario.js';
import { type ScenarioSource, scenarioOfSeed } from '../../explore/scenario-source.js';
import { listFindingSeeds } from '../../explore/tally.js';
import { findFailureStop } from '../../explore/try-seeds.js';
import type { History } from '../../history/history.js';
import type { Report } from '../../report/report.js';
import { type AppContext, createSilentContext, withSignal } from '../context.js';
import { EXIT } from '../exit-code.js';
import type { RunRequest } from '../options/run-request.js';
import { executeRuns } from '../run/execute-runs.js';
import { type PlannedRun, planSeeds } from '../run/plan-runs.js';
import { tallyReport } from './tally-report.js';

type SearchRun = PlannedRun & { scenario: ScenarioSource };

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
  const { outside } = planned.scenario;
  // One cluster keeps several cores busy.
  const defaultJobs = outside?.parallel === false || outside?.cluster !== undefined ? 1 : availableParallelism();
  const { firstSeed, jobs = defaultJobs, signal } = options;
  const collector = createExplorationCollector(options);
  // The exploration shows its own progress.
  const quiet = withSignal(createSilentContext(context), signal);
  await executeRuns(planSearchRuns(planned, options, jobs), jobs, request, quiet, {
    // Without a history, no node ran. The broker is unreachable, or the output cannot be written.
    shouldStop: ({ report }) => report.history === undefined || !collector.wantsMore(),
    onRun({ index, report, code, loadHistory }) {
      const first = firstSeed + index;
      if (code === EXIT.interrupted) collector.skip({ first, count: 1 }, INTERRUPTED_REASON);
      else {
        const log = loadHistory();
        const tally = tallyReport(report, log);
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
  return collector.finish();
}

/** Generating a scenario takes time, so a timed search plans only the runs that can start. */
function planSearchRuns(planned: SearchRun, options: ExploreOptions, jobs: number): PlannedRun[] {
  const { firstSeed, seeds, durationMs = Infinity } = options;
  const { scenario, hostChoice } = planned;
  if (scenario.generator === undefined) return planSeeds(planned, seeds, firstSeed);
  const length = Math.min(seeds, jobs * Math.ceil(durationMs / MIN_CLUSTER_RUN_MS));
  return Array.from({ length }, (_, n) => ({ scenario: scenarioOfSeed(scenario, firstSeed + n), hostChoice }));
}
