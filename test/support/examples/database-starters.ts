import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { clusterOf } from '../../../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../../../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../../../src/run/open-system.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../cli/run-cli.js';

/** The start of the report of each starter's scenario, by `DATABASE SCENARIO`. */
export const STARTER_VERDICTS = {
  'etcd correct': /^PASS.* leader change/s,
  'etcd anomaly': /^FAIL +linearizability/,
  'etcd power-loss': /^PASS/,
  // Depending on the pages that survive, etcd has lost writes or cannot open its database.
  'etcd power-loss-no-fsync': /^FAIL +(linearizability|protocol\/died)/,
  'postgresql correct': /^PASS/,
  'postgresql anomaly': /^FAIL +serializability.*write-skew/s,
  'mariadb correct': /^PASS/,
  'mariadb anomaly': /^FAIL +serializability.*lost-update/s,
  'redis correct': /^PASS/,
  'redis anomaly': /^FAIL +set\/lost/,
  'redis-cluster anomaly': /^FAIL +set\/lost/,
  'nats correct': /^PASS/,
  'nats anomaly': /^FAIL +linearizability/,
};

export type StarterCase = keyof typeof STARTER_VERDICTS;

export const locateStarterSystem = (database: string) =>
  join(PACKAGE_ROOT, 'examples', 'databases', database, 'system.yaml');

/** Returns which server is missing and how to install it, if one is. */
export function findMissingStarterServer(name: StarterCase): string | undefined {
  return findMissingServer(clusterOf(openSystemFile(locateStarterSystem(name.split(' ')[0]!)))!);
}

/** Creates the starter in `folder`, and returns the arguments that run its scenario. `workload` replaces keys of that. */
export async function createDatabaseStarter(folder: string, name: StarterCase, workload = {}): Promise<string[]> {
  const [database, scenario] = name.split(' ');
  const { code, err } = await runCli(['init', '--database', database!, folder]);
  if (code !== 0) throw new Error(err);
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  const file = join(folder, 'scenarios', `${scenario}.yaml`);
  const document = load(readFileSync(file, 'utf8')) as { workload: object };
  writeFileSync(file, JSON.stringify({ ...document, workload: { ...document.workload, ...workload } }));
  return ['run', file, '--out', join(folder, 'runs')];
}

/** Returns the arguments and the report of the last run. An anomaly depends on timing, so it gets three seeds. */
export async function runStarter(name: StarterCase, firstArgs: string[]): Promise<{ args: string[]; report: string }> {
  const seeds = STARTER_VERDICTS[name].source.startsWith('^FAIL') ? 3 : 1;
  for (let seed = 1; ; seed++) {
    const args = [...firstArgs, '--seed', `${seed}`];
    const { code, out, err } = await runCli(args);
    if (code !== 0 || seed === seeds) return { args, report: out + err };
  }
}

export function readReportedHistory(report: string): string[] {
  return readFileSync(/history\s+(\S+\.jsonl)/.exec(report)![1]!, 'utf8').split('\n');
}
