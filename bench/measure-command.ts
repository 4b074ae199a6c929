import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';

/** Makes a Node.js process write its resource usage, on all threads, to file descriptor 3 when it exits. */
const REPORT_USAGE = `data:text/javascript,import { writeSync } from 'node:fs';
  import { isMainThread } from 'node:worker_threads';
  if (isMainThread) process.on('exit', () => writeSync(3, JSON.stringify(process.resourceUsage())));`;

/**
 * Runs `touchstone` with these arguments. Returns what it printed, its CPU seconds and its peak resident memory. `pipedFrom` is a
 * shell command that writes its input.
 */
export function measureCommand(args: readonly string[], pipedFrom?: string) {
  const command = [process.execPath, '--import', REPORT_USAGE, join(PACKAGE_ROOT, 'dist/src/cli/main.js'), ...args];
  // A process inherits the peak memory of its parent, so a shell stands between the two.
  const script = `${pipedFrom === undefined ? '' : `${pipedFrom} | `}"$@"; exit $?`;
  const { status, stdout, stderr, output } = spawnSync('sh', ['-c', script, 'sh', ...command], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    maxBuffer: 2 ** 28,
  });
  if (!output[3]) throw new Error(`touchstone ${args[0]} was killed\n${stderr}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(output[3]) as NodeJS.ResourceUsage;
  return { status, stdout, stderr, seconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: maxRSS / 1024 };
}
