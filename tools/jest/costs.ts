import { appendFileSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** If TOUCHSTONE_TEST_COSTS names a file, each test file appends its CPU time to it, as one line of JSON. This needs Linux. */
export interface Cost {
  file: string;
  seconds: number;
}

const TICKS_PER_SECOND = 100;
const COSTLIEST_FILES = 10;

/** The CPU time of this process and of the children that it has waited for: fields 14 to 17 of proc_pid_stat(5). */
function readCpuSeconds(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fromThirdField = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fromThirdField.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}

let recordedSeconds = 0;

/** A worker runs one file at a time, so all its CPU time since the previous call belongs to this one. */
export function recordCost(compiledFile: string): void {
  const log = process.env.TOUCHSTONE_TEST_COSTS;
  if (!log) return;
  const file = relative(join(PACKAGE_ROOT, 'dist', 'tests'), compiledFile).replace(/\.js$/, '.ts');
  const seconds = readCpuSeconds() - recordedSeconds;
  recordedSeconds += seconds;
  appendFileSync(log, `${JSON.stringify({ file, seconds } satisfies Cost)}\n`);
}

/** A feature's tests count as one folder, wherever they are. */
function folderOf(file: string): string {
  const [top, second, third] = dirname(file).split('/');
  if (second === 'features' && third !== undefined) return `features/${third}`;
  return top === 'test' ? `test/${second}` : top!;
}

const sumSeconds = (costs: readonly Cost[]) => costs.reduce((sum, { seconds }) => sum + seconds, 0);
const byCost = (a: Cost, b: Cost) => b.seconds - a.seconds;
const formatLine = (seconds: number, label: string) => `${seconds.toFixed(0).padStart(6)} s  ${label}\n`;

/** Lists the CPU time of each folder, and below it that of its costliest files. */
export function formatCosts(costs: readonly Cost[]): string {
  const folders = [...Map.groupBy(costs, ({ file }) => folderOf(file))];
  folders.sort(([, a], [, b]) => sumSeconds(b) - sumSeconds(a));
  const lines = folders.flatMap(([folder, files]) => [
    formatLine(sumSeconds(files), `${folder} (${files.length} files)`),
    ...files
      .toSorted(byCost)
      .slice(0, COSTLIEST_FILES)
      .map(({ file, seconds }) => formatLine(seconds, `    ${file}`)),
  ]);
  return lines.join('') + formatLine(sumSeconds(costs), `all ${costs.length} files`);
}
