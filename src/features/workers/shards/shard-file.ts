import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { ensureOutputFile } from '../../../app/reports/output-kinds.js';
import type { HostChoice } from '../../../app/run/host-choice.js';
import { UsageError } from '../../../app/usage-error.js';
import { describeSchemaError } from '../../../history/io/schema-error.js';
import { parseExactJson } from '../../../history/json/exact-json.js';
import { maskDocument } from '../../../history/output-masking.js';
import { closedRecord } from '../../../support/data/closed-record.js';
import { createAjv } from '../../../support/data/schema-fast-path.js';
import { formatByteLimit, readBounded } from '../../../support/files/read-bounded.js';
import { replaceFile } from '../../../support/files/replace-file.js';
import { VERSION } from '../../../support/package-root.js';
import { type Exploration, toSeedBatch } from '../../search/explore/exploration.js';
import {
  type ExplorationShard,
  MAX_SHARDS,
  type SeedRange,
  seedRangeOfShard,
} from '../../search/explore/seed-range.js';
import type { SeedBatchResult } from '../../search/explore/try-seeds.js';
import { validateSeedBatch } from '../../search/explore/validate-batch.js';
import { type JobDescription, parseJobDescription } from '../job/job-description.js';

/** What `explore --shard` writes for `explore --merge`. Only the same version of Touchstone reads it. */
export interface ShardFile {
  touchstone: 'shard';
  version: string;
  shard: ExplorationShard;
  /** The seeds of all shards together. */
  whole: SeedRange;
  durationMs?: number | undefined;
  host: HostChoice['kind'];
  /** This is only compared. A merge runs the scenario and the programs of its own command line. */
  job: JobDescription;
  seconds: number;
  interrupted: boolean;
  result: SeedBatchResult;
}

export const SHARD_FILE_NAME = /^shard-\d+-of-\d+\.json$/;

const MAX_FILE_BYTES = 256 * 2 ** 20;

/** Checks that a shard's file can be written to `directory`, before any seed runs. Throws UsageError. */
export function prepareShardFile(
  directory: string,
  header: Pick<ShardFile, 'shard' | 'whole' | 'host' | 'job'>,
): { file: string; write(exploration: Exploration): void } {
  const file = join(directory, `shard-${header.shard.index}-of-${header.shard.count}.json`);
  ensureOutputFile('--shard', file, 'shard');
  function write(exploration: Exploration): void {
    const { durationMs, seconds, interrupted } = exploration;
    const results = { durationMs, seconds, interrupted, result: maskDocument(toSeedBatch(exploration)) };
    const content: ShardFile = { touchstone: 'shard', version: VERSION, ...header, ...results };
    replaceFile(file, `${JSON.stringify(content)}\n`);
  }
  return { file, write };
}

const integer = (minimum: number, maximum = Number.MAX_SAFE_INTEGER) => ({ type: 'integer', minimum, maximum });

const SCHEMA = closedRecord(
  {
    touchstone: {},
    version: {},
    shard: closedRecord({ index: integer(1, MAX_SHARDS), count: integer(1, MAX_SHARDS) }),
    whole: closedRecord({ first: integer(0), count: integer(1) }),
    host: { enum: ['sim', 'nats'] },
    job: {},
    seconds: { type: 'number', minimum: 0 },
    interrupted: { type: 'boolean' },
    result: {},
  },
  { durationMs: { type: 'number', exclusiveMinimum: 0 } },
);

const compileSchema = () => createAjv({}).compile<ShardFile>(SCHEMA);
let validate: ReturnType<typeof compileSchema> | undefined;

/** Reads and validates a shard's file. Throws UsageError. */
export function readShardFile(path: string): ShardFile {
  const document = readJson(path);
  const { touchstone, version } = (document ?? {}) as Partial<ShardFile>;
  if (touchstone !== 'shard') throw notAShardFile(path, 'it lacks "touchstone": "shard"');
  if (typeof version === 'string' && version !== VERSION)
    throw new UsageError(
      `${path} was written by Touchstone ${version}, but this is ${VERSION}. Run the shards and the merge with one version.`,
    );
  const problem = findProblem(document);
  if (problem !== undefined) throw notAShardFile(path, problem);
  return document as ShardFile;
}

function findProblem(document: unknown): string | undefined {
  validate ??= compileSchema();
  if (!validate(document)) {
    const { path, message } = describeSchemaError(validate.errors![0]!);
    return `${path === '' ? 'it' : path} ${message}`;
  }
  const { shard, whole, job, result, durationMs } = document;
  if (shard.index > shard.count) return `there is no shard ${shard.index}/${shard.count}`;
  if (whole.count < shard.count || whole.count - 1 > Number.MAX_SAFE_INTEGER - whole.first)
    return 'its range of seeds is impossible';
  if (parseJobDescription(job) === undefined) return 'its description of the scenario is malformed';
  const checked = validateSeedBatch(result, seedRangeOfShard(whole, shard), { mayBePartial: durationMs !== undefined });
  return 'problem' in checked ? checked.problem : undefined;
}

function readJson(path: string): unknown {
  const fd = openSync(path, 'r');
  try {
    const chunks = readBounded(fd, MAX_FILE_BYTES);
    if (chunks === undefined) throw notAShardFile(path, `it is larger than ${formatByteLimit(MAX_FILE_BYTES)}`);
    return parseExactJson(Buffer.concat(chunks).toString());
  } catch (error) {
    throw error instanceof SyntaxError ? notAShardFile(path, 'it is not JSON, or it is truncated') : error;
  } finally {
    closeSync(fd);
  }
}

function notAShardFile(path: string, problem: string): UsageError {
  return new UsageError(
    `${path} is not a valid shard file: ${problem}. Pass the files shard-I-of-N.json that explore --shard writes to --out.`,
  );
}
