import '../../src/features/index.js';
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { CAMPAIGNS } from '../../test/campaigns/registry.js';
import { planJobs } from './jobs.js';

/** Prints one line for each job of this commit, `required JOB` or `further JOB`. .ci/run reads them. */

function readLines(program: string, ...args: string[]): string[] {
  const text = execFileSync(program, args, { cwd: PACKAGE_ROOT, encoding: 'utf8', maxBuffer: Infinity });
  return text.split('\n').filter((line) => line !== '');
}

const DAY_SECONDS = 86_400;

/** A merge may bring many commits, so without TOUCHSTONE_CI_BASE, those of the last day count. In a shallow clone, all files do. */
function listChangedFiles(): string[] {
  const [time] = readLines('git', 'log', '-1', '--format=%ct');
  const base =
    process.env.TOUCHSTONE_CI_BASE ||
    readLines('git', 'rev-list', '-1', `--before=${Number(time) - DAY_SECONDS}`, 'HEAD')[0];
  return base === undefined
    ? readLines('git', 'ls-files')
    : readLines('git', 'diff', '--name-only', '--no-renames', base);
}

const jobs = [
  ...globSync('{src,links,checkers,bench,test,tools}/**/*.slow.test.ts', { cwd: PACKAGE_ROOT }).sort(),
  ...Object.keys(CAMPAIGNS).map((name) => `campaign:${name}`),
  ...readLines('bash', '.ci/job', '--list'),
];
const [tree] = readLines('git', 'rev-parse', 'HEAD^{tree}');
for (const [kind, planned] of Object.entries(planJobs(jobs, listChangedFiles(), tree)))
  for (const job of planned) console.log(kind, job);
