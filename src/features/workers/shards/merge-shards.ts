import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../../app/usage-error.js';
import {
  createExplorationCollector,
  type ExplorationCollector,
  INTERRUPTED_REASON,
} from '../../search/explore/collector.js';
import type { Exploration } from '../../search/explore/exploration.js';
import { type ExplorationShard, formatSeedRange, seedRangeOfShard } from '../../search/explore/seed-range.js';
import { listFindingSeeds } from '../../search/explore/tally.js';
import { countBatchSeeds } from '../../search/explore/try-seeds.js';
import { findJobDifference, haveDifferentProgramFiles, NAMED_FILE_HINT } from '../job/compare-jobs.js';
import { readShardFile, SHARD_FILE_NAME, type ShardFile } from './shard-file.js';

/** A shard's file without its result, which can be large and is read again when its turn comes. */
type ListedShard = Omit<ShardFile, 'result' | 'job'> & { path: string; runs: number };

/**
 * Combines shard files into the exploration that one process would have produced. `own` describes the scenario and the
 * programs of this command line, which every shard must have run. Throws UsageError.
 */
export function mergeShardFiles(
  paths: readonly string[],
  own: Pick<ShardFile, 'job' | 'host'>,
  warn: (text: string) => void,
): Exploration {
  const listed = paths.flatMap(findShardFiles).map((path) => listShard(path, own));
  const model = listed[0]!;
  const byIndex = new Map<number, ListedShard>();
  for (const file of listed) {
    ensureSamePlan(model, file);
    const earlier = byIndex.get(file.shard.index);
    byIndex.set(file.shard.index, earlier === undefined ? file : chooseBetweenAttempts(earlier, file));
  }
  const { whole, durationMs } = model;
  const collector = createExplorationCollector({ firstSeed: whole.first, seeds: whole.count, durationMs });
  for (let index = 1; index <= model.shard.count; index++) {
    const shard = { index, count: model.shard.count };
    const file = byIndex.get(index);
    if (file === undefined) collector.skip(seedRangeOfShard(whole, shard), `${nameOf(shard)} is missing`);
    else if (collector.isComplete())
      warn(`Note: ${file.path} is not counted, because an earlier shard stopped the exploration.`);
    else addShard(collector, readShardFile(file.path));
  }
  // Shards run side by side, so the slowest one gives the elapsed time.
  return { ...collector.finish(), seconds: Math.max(...[...byIndex.values()].map(({ seconds }) => seconds)) };
}

/** Returns a file itself, or the shard files at any depth of a directory. */
function findShardFiles(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new UsageError(`--merge: ${path} does not exist.`);
  if (stats.isFile()) return [path];
  if (!stats.isDirectory()) throw new UsageError(`--merge: ${path} is neither a regular file nor a directory.`);
  const found = searchDirectory(path).sort();
  if (found.length > 0) return found;
  throw new UsageError(`--merge: ${path} contains no file shard-I-of-N.json. explore --shard writes one to --out.`);
}

function searchDirectory(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return searchDirectory(path);
    return SHARD_FILE_NAME.test(entry.name) ? findShardFiles(path) : [];
  });
}

function listShard(path: string, own: Pick<ShardFile, 'job' | 'host'>): ListedShard {
  const { result, job, ...header } = readShardFile(path);
  const difference =
    header.host === own.host
      ? findJobDifference(job, own.job, [path, 'this command'])
      : `only one of ${path} and this command has --nats`;
  if (difference === undefined) return { ...header, path, runs: result.tally.runs };
  const hint = haveDifferentProgramFiles(job, own.job) ? ` Note that ${NAMED_FILE_HINT}.` : '';
  throw new UsageError(
    `cannot merge: ${difference}. Give the shards and the merge the same scenario, programs and flags.${hint}`,
  );
}

function ensureSamePlan(a: ListedShard, b: ListedShard): void {
  const first = describePlan(a);
  const second = describePlan(b);
  if (first === second) return;
  throw new UsageError(
    `cannot merge: ${a.path} is ${first}, but ${b.path} is ${second}. Give every shard the same N, --seeds, --first-seed and --for, and remove the files of earlier explorations.`,
  );
}

function describePlan({ shard, whole, durationMs }: ListedShard): string {
  const limit = durationMs === undefined ? '' : ` with --for ${durationMs / 1000}s`;
  return `one of ${shard.count} shards of ${formatSeedRange(whole)}${limit}`;
}

/** Equal results count once. A simulated shard that ran again and got further includes what it found the first time. */
function chooseBetweenAttempts(a: ListedShard, b: ListedShard): ListedShard {
  const [shorter, longer] = a.runs < b.runs || (a.runs === b.runs && a.interrupted) ? [a, b] : [b, a];
  const early = readShardFile(shorter.path).result;
  const late = readShardFile(longer.path).result;
  const firstUnseen = late.notRun?.[0]?.first ?? late.first + late.tally.runs;
  const isIncluded = early.stop === undefined && listFindingSeeds(early.tally).every((seed) => seed < firstUnseen);
  const isSuperseded = a.host === 'sim' && shorter.runs < longer.runs && isIncluded;
  if (isSuperseded || isDeepStrictEqual(early, late)) return longer;
  throw new UsageError(
    `cannot merge: ${a.path} and ${b.path} are both ${nameOf(a.shard)}, but have different results. Pass only one of them.`,
  );
}

function addShard(collector: ExplorationCollector, { shard, whole, interrupted, result }: ShardFile): void {
  const interruption = `${nameOf(shard)} was interrupted`;
  const notRun = (result.notRun ?? []).map(({ first, count, reason }) => ({
    first,
    count,
    reason: reason === INTERRUPTED_REASON ? interruption : `in ${nameOf(shard)}, ${reason}`,
  }));
  collector.add({ ...result, notRun });
  // Only a shard with a time limit leaves seeds unaccounted for.
  const { first, count } = seedRangeOfShard(whole, shard);
  const covered = countBatchSeeds(result);
  const rest = { first: first + covered, count: count - covered };
  if (interrupted) collector.skip(rest, interruption);
  else collector.omit(rest);
}

function nameOf({ index, count }: ExplorationShard): string {
  return `shard ${index}/${count}`;
}
