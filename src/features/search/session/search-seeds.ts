import type { AppContext } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { saveInterruptedRun } from '../../../app/run/interrupted-run.js';
import type { PlannedRun } from '../../../app/run/plan-runs.js';
import type { History } from '../../../history/history.js';
import type { Report } from '../../../report/report.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { yieldToEventLoop } from '../../../support/real-timers.js';
import { announceConfirmation } from '../../simulators/performer.js';
import type { Exploration, ExploreOptions } from '../explore/exploration.js';
import { explore } from '../explore/explore.js';
import type { ScenarioSource } from '../explore/scenario-source.js';
import type { ExplorationShard } from '../explore/seed-range.js';
import { exploreOnBrokers } from './explore-on-brokers.js';
import { formatExploreProgress } from './explore-report.js';
import type { KeptReview } from './known-failures.js';
import type { FailingRunSaver } from './save-failing-runs.js';

/** A source of scenarios and the host chosen for them. */
export interface PlannedSearch extends PlannedRun {
  scenario: ScenarioSource;
  /** The files of `--known`. */
  review?: KeptReview | undefined;
}

export interface SearchResult {
  exploration: Exploration;
  /** Set if the failing seeds cannot be repeated on this machine. Saves their histories, and returns the paths by seed. */
  saveRemoteHistories?: (() => Map<number, string>) | undefined;
  /** Set if these seeds are one part of an exploration. `write` creates the file with their result. */
  shard?: ExplorationShard & { file: string; write(): void };
}

/** Obtains the results of an exploration in another way than by running all seeds here, which `searchHere` does. */
export type SeedSearch = (
  planned: PlannedSearch,
  request: RunRequest,
  searchHere: (seeds: ExploreOptions) => Promise<Exploration>,
) => Promise<SearchResult>;

/** Runs seeds on this machine. `onSaved` receives the failing runs on a broker, which a seed would not reproduce. */
export function searchSeeds(
  planned: PlannedSearch,
  seeds: ExploreOptions,
  request: RunRequest,
  context: AppContext,
  onSaved: (report: Report, history: History | undefined) => void,
  saver: FailingRunSaver,
): Promise<Exploration> {
  return withSearchProgress(planned.scenario, context, async (signal, showProgress) => {
    const options: ExploreOptions & { signal: AbortSignal } = {
      ...seeds,
      signal,
      onProgress: (soFar: Exploration) => showProgress(formatExploreProgress(planned.scenario, soFar)),
      onBatch: (batch) => saver.add(batch, signal),
      onUnconfirmedFindings: (findings, seed) => announceConfirmation(context, planned.scenario, findings, seed),
      onInterruptedRun: (run) => saveInterruptedRun(run, request.out, context),
    };
    if (planned.hostChoice.kind !== 'sim') return exploreOnBrokers(planned, options, request, context, onSaved);
    const exploration = await explore(planned.scenario, options).finally(saver.flush);
    // Saving blocks the event loop, where an interrupt is handled.
    await yieldToEventLoop();
    return { ...exploration, interrupted: signal.aborted };
  });
}

/** Runs a search that can be interrupted and has a progress line. */
export function withSearchProgress<T>(
  { name }: Scenario,
  context: AppContext,
  search: (signal: AbortSignal, showProgress: (text: string) => void) => Promise<T>,
): Promise<T> {
  const progress = context.openProgress();
  const showProgress = (text: string): void => progress.show(name, text);
  showProgress('no seed has finished yet');
  return context.interruptible((signal) => search(signal, showProgress)).finally(progress.clear);
}
