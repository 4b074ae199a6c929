import { closeSync, openSync, statSync, writeSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { ISOLATION_LEVELS, type IsolationLevel } from '../checkers/serializability/levels.js';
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

/** What of it to run. */
export interface TransactionBenchOptions {
  /** Only rows that go by all of these words, see `wordsOf`; absent: all, and the results are written. */
  only?: readonly string[];
  seed: number;
}

/** A log, and the levels at which it is judged. */
interface Job {
  log: string;
  description: string;
  levels: readonly string[];
  /** Of a generated one. */
  size?: number;
  write(sink: HistorySink, level: string): number;
}

/**
 * Judges generated logs of ten sessions, each at the level that its database keeps and no stronger one, every one in a process
 * of its own, and verifies the certificates; then logs made to be hard. Prints seconds, multiples of JSON.parse of the
 * same lines in the same process, and peak memory as it goes, in the end whether the aims were met, and writes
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
      `no row goes by all of the words ${only.join(', ')}; npm run bench -- --help says what words there are\n`,
    );
    process.exitCode = 2;
    return;
  }
  const commit = currentCommit();
  const startedAt = performance.now();
  console.log(`  ${count} rows, seed ${seed}; all of them take about twenty minutes`);
  const rows: TransactionBenchRow[] = [];
  await inTempDir((folder) => {
    for (const job of jobs) {
      console.log(
        `\n  ${job.log}: ${job.description} (from row ${rows.length + 1} of ${count} on)\n${BENCH_TABLE_HEADING}`,
      );
      measureJob(job, folder, rows);
    }
  });
  const [generatedRows, hostile] = [rows.filter(isGenerated), rows.filter((row) => !isGenerated(row))];
  const aims = evaluateTargets(generatedRows, hostile);
  const seconds = (performance.now() - startedAt) / 1000;
  console.log(`\n  aims (${count} rows in ${(seconds / 60).toFixed(1)} minutes)`);
  for (const { says, met, worst } of aims)
    console.log(`  ${met ? 'met   ' : 'MISSED'}  ${says}\n          most: ${worst}`);
  if (only.length > 0) return;
  const machine = `${availableParallelism()} x ${cpus()[0]?.model ?? '?'}, Node ${process.version}`;
  writeResults('transactions-bench', { commit: commit, seed, machine, seconds, aims, rows: generatedRows, hostile });
}

function generatedJob(model: DataModel, size: number, seed: number): Job {
  const plan = { ...DEFAULT_GENERATOR_PLAN, model, seed, transactions: size, infos: 0.0001, fails: 0.01 };
  return {
    log: model,
    description: `${size} transactions of ten sessions`,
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

/** The words that a row goes by: `append 1m causal`, `hostile giant-cycle serializable`; what an aim speaks of also `aims`. */
function keywordsOf({ log, size }: Job, level: string): string[] {
  if (size === undefined) return ['hostile', log, level];
  const hasTarget = size > SIZES[0]! && (TARGET_LEVELS[log as DataModel] as readonly string[]).includes(level);
  return [log, abbreviateCount(size).toLowerCase(), level, ...(hasTarget ? ['aims'] : [])];
}

function isGenerated({ log }: TransactionBenchRow): boolean {
  return (MODELS as readonly string[]).includes(log);
}

/** Measures a log at its levels, tells each, and adds it to `rows`, in which the size before may be found. */
function measureJob(job: Job, folder: string, rows: TransactionBenchRow[]): void {
  const { log, levels, size } = job;
  const file = join(folder, 'log.jsonl');
  let written = 0;
  for (const [i, level] of levels.entries()) {
    showProgress(`${log} ${level}: writing the log`);
    // A generated log is another one at each level.
    if (i === 0 || size !== undefined) written = toFile(file, (sink) => job.write(sink, level));
    showProgress(`${log} ${level}: judging ${(statSync(file).size / 2 ** 20).toFixed(0)} MiB`);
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

/** What is being done, where somebody looks on. */
function showProgress(what: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${what && `  ${what} ...`}`);
}

function toFile(file: string, write: (sink: HistorySink) => number): number {
  const descriptor = openSync(file, 'w');
  const sink: HistorySink = { write: (bytes) => void writeSync(descriptor, bytes), close: () => closeSync(descriptor) };
  return write(sink);
}
