import type { AppContext } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { UsageError } from '../../../app/usage-error.js';
import { userCommandsOf } from '../../../run/user-programs.js';
import { createExplorationCollector } from '../../search/explore/collector.js';
import type { Exploration, ExploreOptions } from '../../search/explore/exploration.js';
import { type ExplorationShard, MAX_SHARDS } from '../../search/explore/seed-range.js';
import { type SearchResult, type SeedSearch, withSearchProgress } from '../../search/session/search-seeds.js';
import { selectSeeds } from '../../search/session/seed-selection.js';
import { NAMED_FILE_HINT } from '../job/compare-jobs.js';
import { describeJob } from '../job/describe-job.js';
import { describeUncomparedPrograms } from '../job/digests.js';
import { type FileWatch, watchJobFiles } from '../job/file-changes.js';
import { mergeShardFiles } from '../shards/merge-shards.js';
import { prepareShardFile } from '../shards/shard-file.js';
import type { WorkersOptions } from './coordinate.js';

/** The ways in which `explore` uses other machines. */
export interface Distribution {
  /** The part of the seeds to run, as `I/N`. */
  shard: string | undefined;
  /** The shard files whose results replace a search. */
  merge: readonly string[] | undefined;
  workers: WorkersOptions | undefined;
}

/** Returns the search of an exploration that may be a shard, run on workers, or merge shards. It throws UsageError. */
export function createDistributedSearch(distribution: Distribution, context: AppContext): SeedSearch {
  const { merge, workers } = distribution;
  return async ({ scenario, hostChoice }, request, searchHere) => {
    const describeRuns = () => ({ job: describeJob(scenario, request), host: hostChoice.kind });
    if (merge !== undefined || workers !== undefined)
      for (const warning of describeUncomparedPrograms(userCommandsOf(scenario))) context.onNotice(warning);
    if (merge !== undefined) {
      validateMerge(distribution, request);
      return { exploration: mergeShardFiles(merge, describeRuns(), context.onNotice) };
    }
    const shard = distribution.shard === undefined ? undefined : parseShardFlag(distribution.shard);
    const { whole, options } = selectSeeds(request, hostChoice, shard);
    // The programs are described before they run, because their files may change during a long search.
    const findChangedFile = shard && watchJobFiles([scenario]);
    const output = shard && prepareShardFile(request.out, { shard, whole, ...describeRuns() });
    const isFirstSeedRandom = request.firstSeed === undefined && shard === undefined;
    const result: SearchResult =
      workers === undefined
        ? { exploration: await searchHere(options) }
        : await withSearchProgress(scenario, context, async (signal, showProgress) => {
            const { exploreOnWorkers } = await import('./explore-on-workers.js');
            const { out } = request;
            return exploreOnWorkers(
              scenario,
              { ...options, signal, workers, isFirstSeedRandom, showProgress, out },
              context,
            );
          });
    if (shard === undefined || output === undefined) return result;
    const exploration = discardIfChanged(result.exploration, options, findChangedFile!);
    return { ...result, exploration, shard: { ...shard, file: output.file, write: () => output.write(exploration) } };
  };
}

function parseShardFlag(text: string): ExplorationShard {
  const [, index = 0, count = 0] = /^(\d{1,9})\/(\d{1,9})$/.exec(text)?.map(Number) ?? [];
  if (index >= 1 && index <= count && count <= MAX_SHARDS) return { index, count };
  throw new UsageError(
    `--shard must be I/N, such as 1/4, with I from 1 to N and N at most ${MAX_SHARDS}, but got "${text}".`,
  );
}

/** Throws UsageError if `--merge` comes with a flag that selects seeds. */
function validateMerge({ shard }: Distribution, request: RunRequest): void {
  // The search of a whole program fills in a default for `request.seeds`.
  const { seeds } = request.flags;
  const given = { '--seeds': seeds, '--first-seed': request.firstSeed, '--for': request.for, '--shard': shard };
  const [flag] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined)
    throw new UsageError(`${flag} cannot be combined with --merge, which reports the seeds that the shards have run.`);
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
