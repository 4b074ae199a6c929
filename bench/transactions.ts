import { closeSync, openSync, statSync, writeSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { ISOLATION_LEVELS, type IsolationLevel } from '../checkers/engines/transactions/levels.js';
import type { HistorySink } from '../src/history/recorder.js';
import { currentCommit, writeResults } from '../test/campaigns/results.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { DEFAULT_GENERATOR_PLAN } from '../test/generators/transactions/generate.js';
import { HOSTILE_LOGS, writeHostileLog } from '../test/generators/transactions/hostile-logs.js';
import { writeGeneratedHistory } from '../test/generators/transactions/jsonl.js';
import type { DataModel } from '../test/generators/transactions/log.js';
import { measureInChild } from './transactions/in-child.js';
import {
  abbreviateCount,
  BENCH_TABLE_HEADING,
  formatBenchRow,
  type TransactionBenchRow,
} from './transactions/table.js';
import { evaluateTargets, TARGET_LEVELS } from './transactions/targets.js';

const MODELS: readonly DataModel[] = ['append', 'versioned', 'register'];
const SIZES = [10_000, 100_000, 1_000_000];

export interface TransactionBenchOptions {
  /** Run only the rows that match all these keywords (see keywordsOf). Results are saved only if all rows run. */
  only?: readonly string[];
  seed: number;
}

/** A log, and the levels at which to check it. */
interface Job {
  log: string;
  description: string;
  levels: readonly string[];
  /** The number of transactions, for a generated log. */
  size?: number;
  write(sink: HistorySink, level: string): number;
}

/**
 * Times the checker and the verifier, each row in its own process. It first runs generated logs of ten sessions, at the
 * strongest level that their database guarantees, and then the hostile logs. It prints seconds, the ratio to JSON.parse
 * of the same lines in the same process, and peak memory. Finally it reports which targets were met and writes
 * bench/results/transactions-bench.json.
 */
export async function benchTransactions({ only = [], seed }: TransactionBenchOptions): Promise<void> {
  const jobs = [
    ...SIZES.flatMap((size) => MODELS.map((model) => generatedJob(model, size, seed))),
    ...hostileJobs(),
  ].flatMap((job) => {
    const levels = job.levels.filter((level) =>
      only.every((word) => keywordsOf(job, level).includes(word.toLowerCase())),
    );
    return levels.length > 0 ? [{ ...job, levels }] : [];
  });
  const count = jobs.reduce((sum, { levels }) => sum + levels.length, 0);
  if (count === 0) {
    process.stderr.write(
      `no benchmark row matches all of: ${only.join(', ')}. Run "npm run bench -- --help" to list the keywords.\n`,
    );
    process.exitCode = 2;
    return;
  }
  const commit = currentCommit();
  const startedAt = performance.now();
  console.log(`  ${count} rows, seed ${seed}; the full benchmark takes about 20 minutes`);
  const rows: TransactionBenchRow[] = [];
  await inTempDir((folder) => {
    for (const job of jobs) {
      console.log(
        `\n  ${job.log}: ${job.description} (starting at row ${rows.length + 1} of ${count})\n${BENCH_TABLE_HEADING}`,
      );
      measureJob(job, folder, rows);
    }
  });
  const generatedRows = rows.filter(isGenerated);
  const hostile = rows.filter((row) => !isGenerated(row));
  const aims = evaluateTargets(generatedRows, hostile);
  const seconds = (performance.now() - startedAt) / 1000;
  console.log(`\n  targets (${count} rows in ${(seconds / 60).toFixed(1)} minutes)`);
  for (const { says, met, worst } of aims)
    console.log(`  ${met ? 'met   ' : 'MISSED'}  ${says}\n          worst: ${worst}`);
  if (only.length > 0) return;
  const machine = `${availableParallelism()} x ${cpus()[0]?.model ?? '?'}, Node ${process.version}`;
  writeResults('transactions-bench', { commit, seed, machine, seconds, aims, rows: generatedRows, hostile });
}

function generatedJob(model: DataModel, size: number, seed: number): Job {
  const plan = { ...DEFAULT_GENERATOR_PLAN, model, seed, transactions: size, infoRate: 0.0001, failRate: 0.01 };
  return {
    log: model,
    description: `${size} transactions in ten sessions`,
    levels: Object.keys(ISOLATION_LEVELS),
    size,
    write: (sink, level) => writeGeneratedHistory({ ...plan, profile: level as IsolationLevel }, sink),
  };
}

function hostileJobs(): Job[] {
  return Object.entries(HOSTILE_LOGS).map(([name, hostile]) => ({
    log: name,
    description: hostile.description,
    levels: hostile.levels,
    write: (sink) => writeHostileLog(hostile, sink),
  }));
}

/**
 * The keywords of a row, such as `append 1m causal` or `hostile giant-cycle serializable`. Rows with a target also
 * match `aims`.
 */
function keywordsOf({ log, size }: Job, level: string): string[] {
  if (size === undefined) return ['hostile', log, level];
  const hasTarget = size > SIZES[0]! && (TARGET_LEVELS[log as DataModel] as readonly string[]).includes(level);
  return [log, abbreviateCount(size).toLowerCase(), level, ...(hasTarget ? ['aims'] : [])];
}

function isGenerated({ log }: TransactionBenchRow): boolean {
  return (MODELS as readonly string[]).includes(log);
}

/**
 * Measures a log at each of its levels, and prints and appends the rows. Growth is computed from the previous size in
 * `rows`.
 */
function measureJob(job: Job, folder: string, rows: TransactionBenchRow[]): void {
  const { log, levels, size } = job;
  const file = join(folder, 'log.jsonl');
  let written = 0;
  for (const [i, level] of levels.entries()) {
    showProgress(`${log} ${level}: writing the log`);
    // Each level has its own generated log.
    if (i === 0 || size !== undefined) written = toFile(file, (sink) => job.write(sink, level));
    showProgress(`${log} ${level}: checking ${(statSync(file).size / 2 ** 20).toFixed(0)} MiB`);
    const measurement = measureInChild(file, level);
    const smaller = rows.findLast((row) => row.log === log && row.level === level);
    const row: TransactionBenchRow = {
      log,
      transactions: size ?? written,
      level,
      ...measurement,
      ...(smaller && growthOf(smaller, measurement, size!)),
    };
    rows.push(row);
    showProgress('');
    console.log(formatBenchRow(row));
  }
}

function growthOf(
  smaller: TransactionBenchRow,
  after: ReturnType<typeof measureInChild>,
  size: number,
): Partial<TransactionBenchRow> {
  const exponent = (a: number, b: number) => Math.log(b / a) / Math.log(size / smaller.transactions);
  if (smaller.checking === undefined || after.checking === undefined) return {};
  return {
    growth: exponent(smaller.reading! + smaller.checking, after.reading! + after.checking),
    ...(smaller.verifying && after.verifying && { growthVerifying: exponent(smaller.verifying, after.verifying) }),
  };
}

function showProgress(activity: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${activity && `  ${activity} ...`}`);
}

function toFile(file: string, write: (sink: HistorySink) => number): number {
  const descriptor = openSync(file, 'w');
  const sink: HistorySink = { write: (bytes) => void writeSync(descriptor, bytes), close: () => closeSync(descriptor) };
  return write(sink);
}
