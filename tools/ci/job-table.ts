import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';

/**
 * CI runs a fixed part and one slice. A job is a test file, a campaign or a check of .ci/job, and the table in .ci/jobs.txt gives
 * the part and the cost of each. A test file without a row belongs to `npm test`, so a new one runs on every commit.
 */
export interface JobRow {
  /** `fast` is `npm test`, and `core` the rest of the fixed part. Any other is the number of a slice. */
  part: string;
  cpuSeconds: number;
  job: string;
}

export const JOB_TABLE = '.ci/jobs.txt';
export const FIXED_PARTS = ['fast', 'core'];

const HEADING =
  '# The part, the CPU seconds and the name of each costly job. "npm run slices -- update" rewrites this file.';

export function readJobTable(root: string): JobRow[] {
  const lines = readFileSync(join(root, JOB_TABLE), 'utf8').split('\n');
  return lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.split(/ +/))
    .map(([part, seconds, job]) => ({ part, cpuSeconds: Number(seconds), job }));
}

export function formatJobTable(rows: readonly JobRow[]): string {
  const lines = rows
    .toSorted((a, b) => (a.job < b.job ? -1 : 1))
    .map(({ part, cpuSeconds, job }) => `${part.padEnd(4)} ${String(Math.round(cpuSeconds)).padStart(4)}  ${job}`);
  return `${[HEADING, ...lines].join('\n')}\n`;
}

/** Returns the numbers of the slices, in ascending order. */
export function listSlices(rows: readonly JobRow[]): string[] {
  const slices = new Set(rows.map(({ part }) => part).filter((part) => !FIXED_PARTS.includes(part)));
  return [...slices].sort((a, b) => Number(a) - Number(b));
}

/** Returns the test files of these parts, or else all. The paths are relative to `root`. */
export function listTestFiles(root: string, parts?: readonly string[]): string[] {
  const partOf = new Map(readJobTable(root).map(({ job, part }) => [job, part]));
  const files = globSync('{src,links,checkers,bench,test,tools}/**/*.test.ts', { cwd: root });
  return files.filter((file) => parts?.includes(partOf.get(file) ?? 'fast') ?? true);
}
