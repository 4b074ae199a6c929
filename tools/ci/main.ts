import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { sum } from '../../src/support/numbers.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { formatJobTable, JOB_TABLE, listSlices, readJobTable } from './job-table.js';
import { listJobs } from './list-jobs.js';
import { packSlices } from './pack-slices.js';

/** This script is `npm run slices`. */

const program = new Command('npm run slices --');
program.command('next').description('advance .ci/slice, as each landing must').action(advanceSlice);
program
  .command('update')
  .description(`rewrite ${JOB_TABLE}: add new jobs, remove deleted ones, and take the costs from the logs`)
  .argument('[logs...]', 'files that TOUCHSTONE_TEST_CPU_LOG has named')
  .action(updateTable);
program.parse();

function advanceSlice(): void {
  const file = join(PACKAGE_ROOT, '.ci/slice');
  const slices = listSlices(readJobTable(PACKAGE_ROOT));
  const next = slices[slices.indexOf(readFileSync(file, 'utf8').trim()) + 1] ?? slices[0];
  writeFileSync(file, `${next}\n`);
  console.log(`CI now runs slice ${next} of ${slices.length}. Commit .ci/slice.`);
}

function updateTable(logs: string[]): void {
  const lines = logs.flatMap((log) => readFileSync(log, 'utf8').trim().split('\n'));
  const measured = new Map(lines.map((line) => line.split(' ')).map(([seconds, job]) => [job, Number(seconds)]));
  const rows = packSlices(listJobs(), readJobTable(PACKAGE_ROOT), measured);
  writeFileSync(join(PACKAGE_ROOT, JOB_TABLE), formatJobTable(rows));
  for (const part of ['core', ...listSlices(rows)]) {
    const costs = rows.filter((row) => row.part === part).map(({ cpuSeconds }) => cpuSeconds);
    console.log(`${part.padEnd(4)} ${costs.length} jobs, ${sum(costs)} CPU seconds`);
  }
}
