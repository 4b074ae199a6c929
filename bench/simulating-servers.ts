import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../src/features/clusters/adapter/api/members.js';
import { findMissingServer } from '../src/features/clusters/members/requirements.js';
import { openSystemFile } from '../src/run/open-system.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { measureCommand } from './measure-command.js';

const DATABASES = ['etcd', 'redis', 'nats', 'postgresql'];

/**
 * Compares the wall time of `touchstone run` for each database's correct.yaml, simulated and in real time. An unmeasured
 * simulation comes first, because the native link and its analysis of a program are cached.
 */
export async function benchSimulatingServers({ only = [] }: { only?: readonly string[] }): Promise<void> {
  const out = mkdtempSync(join(tmpdir(), 'touchstone-bench-'));
  try {
    for (const name of DATABASES)
      if (only.length === 0 || only.includes(name)) console.log(`  ${name}: ${compareHosts(name, out)}`);
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

function compareHosts(database: string, out: string): string {
  const folder = join(PACKAGE_ROOT, 'examples', 'databases', database);
  const missing = findMissingServer(clusterOf(openSystemFile(join(folder, 'system.yaml')))!);
  if (missing !== undefined) return `skipped: ${missing}`;
  const args = ['run', join(folder, 'scenarios', 'correct.yaml'), '--out', out];
  timeRun([...args, '--sim']);
  const simulated = timeRun([...args, '--sim']);
  const real = timeRun(args);
  return `${simulated.text} simulated, ${real.text} in real time: ${(simulated.seconds / real.seconds).toFixed(2)} times as long`;
}

function timeRun(args: string[]): { seconds: number; text: string } {
  const start = performance.now();
  const { status, stdout, stderr } = measureCommand(args);
  const seconds = (performance.now() - start) / 1000;
  if (status !== 0) throw new Error(`touchstone ${args.join(' ')} did not pass\n${stdout}${stderr}`);
  return { seconds, text: `${seconds.toFixed(1)} s (${/[\d,]+ operations(?=:)/.exec(stdout)})` };
}
