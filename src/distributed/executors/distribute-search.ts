import { exploreOnBrokers, type SavedRuns } from '../../app/explore/explore-on-brokers.js';
import { formatExploreProgress } from '../../app/explore/explore-report.js';
import {
  type ExploreFlags,
  parseSeedSelection,
  toRunFlags,
  validateMergeFlags,
  validateWorkersFlag,
} from '../../app/explore/seed-selection.js';
import type { PlannedRun } from '../../app/run/execute-runs.js';
import { type CliConsole, createProgressLine } from '../../cli/console.js';
import { parseWorkersFlags, type WorkersOptions } from '../../cli/flags/queue-flags.js';
import { parseRequirementFlags } from '../../cli/flags/requirement-flags.js';
import { createExplorationCollector } from '../../explore/collector.js';
import type { Exploration, ExploreOptions } from '../../explore/exploration.js';
import { explore } from '../../explore/explore.js';
import type { ExplorationShard } from '../../explore/seed-range.js';
import { NAMED_FILE_HINT } from '../job/compare-jobs.js';
import { describeJob } from '../job/describe-job.js';
import { type FileWatch, watchJobFiles } from '../job/file-changes.js';
import { mergeShardFiles } from '../shards/merge-shards.js';
import { prepareShardFile } from '../shards/shard-file.js';

export interface ObtainedExploration {
  exploration: Exploration;
  /** The workers' histories of the failing seeds, if those cannot be repeated on this machine. */
  workerHistories?: Map<number, Uint8Array>;
  /** Set with `--shard`. `write` creates the file. */
  shard?: ExplorationShard & { file: string; write(): void };
}

/** Runs the seeds that the flags select, or with `--merge` reads their results. */
export async function obtainExploration(
  planned: PlannedRun,
  saved: SavedRuns,
  flags: ExploreFlags,
  console: CliConsole,
): Promise<ObtainedExploration> {
  validateWorkersFlag(flags);
  const workers = parseWorkersFlags(flags, console);
  const requirements = await parseRequirementFlags(flags);
  const describeRuns = () => ({ job: describeJob(planned.scenario, requirements), host: planned.hostChoice.kind });
  if (flags.merge !== undefined) {
    validateMergeFlags(flags);
    return { exploration: mergeShardFiles(flags.merge, describeRuns(), console.err) };
  }
  const { whole, shard, options } = parseSeedSelection(flags, planned.hostChoice);
  // The programs are described before they run, because their files may change during a long search.
  const findChangedFile = shard && watchJobFiles([planned.scenario]);
  const output = shard && prepareShardFile(flags.out, { shard, whole, ...describeRuns() });
  const obtained = await exploreWithProgress(planned, { ...options, requirements, workers }, saved, flags, console);
  if (shard === undefined || output === undefined) return obtained;
  const exploration = discardIfChanged(obtained.exploration, options, findChangedFile!);
  return { ...obtained, exploration, shard: { ...shard, file: output.file, write: () => output.write(exploration) } };
}

/** A shard's file names one version of the programs, so it must not hold results that may be of another. */
function discardIfChanged(exploration: Exploration, options: ExploreOptions, findChangedFile: FileWatch): Exploration {
  const file = findChangedFile();
  if (file === undefined) return exploration;
  const collector = createExplorationCollector(options);
  const reason = `${file} was written while the shard ran, so its results were discarded (${NAMED_FILE_HINT})`;
  collector.skip({ first: options.firstSeed, count: options.seeds }, reason);
  return { ...collector.finish(), seconds: exploration.seconds, interrupted: exploration.interrupted };
}

async function exploreWithProgress(
  planned: PlannedRun,
  { workers, ...baseOptions }: ExploreOptions & { workers: WorkersOptions | undefined },
  saved: SavedRuns,
  flags: ExploreFlags,
  console: CliConsole,
): Promise<ObtainedExploration> {
  const progress = createProgressLine(console);
  const showProgress = (text: string): void => progress.show(planned.scenario.name, text);
  const onProgress = (soFar: Exploration): void => showProgress(formatExploreProgress(soFar));
  return console
    .interruptible(async (signal) => {
      const options = { ...baseOptions, signal, onProgress };
      if (workers !== undefined) {
        const { exploreOnWorkers } = await import('./explore-on-workers.js');
        const isFirstSeedRandom = flags.firstSeed === undefined && flags.shard === undefined;
        return exploreOnWorkers(
          planned.scenario,
          { ...options, workers, isFirstSeedRandom, showProgress, out: flags.out },
          console,
        );
      }
      if (planned.hostChoice.kind === 'sim') return { exploration: await explore(planned.scenario, options) };
      return { exploration: await exploreOnBrokers(planned, options, saved, toRunFlags(flags), console) };
    })
    .finally(progress.clear);
}
