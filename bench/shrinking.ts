import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { quantile } from './compare-checkouts.js';
import { protocolCommand } from './finding/protocols.js';

/** The search finds these within seconds. */
const DEFAULT_BUGS = ['apply-twice', 'read-no-quorum', 'follower-no-sync', 'wrong-waiter'];
const SHRINK_TIMEOUT = '20s';

/**
 * Finds a failure of each Raft bug, and shrinks it with this checkout and the one `beside` it. The time is that of the
 * whole shrinking, with the start of workers, the runs without each part and the confirmation.
 */
export async function benchShrinking({
  only = [],
  beside,
  seed = 1,
}: {
  only?: readonly string[];
  beside?: string;
  seed?: number;
}): Promise<void> {
  const times: number[] = [];
  const ratios: number[] = [];
  for (const bug of only.length > 0 ? only : DEFAULT_BUGS) {
    await inTempDir(async (out) => {
      const node = protocolCommand('raft-bank', '--bug', bug).map((word) => `"${word}"`);
      const search = ['bank', '--node', node.join(' '), '--transport', 'stdio', '--first-seed', String(seed)];
      // Both checkouts can read a scenario of the older one.
      await runExplore(beside ?? PACKAGE_ROOT, [...search, '--seeds', '200', '--no-shrink', '--out', out]);
      const file = readdirSync(out)
        .map((run) => join(out, run, 'scenario.yaml'))
        .find(existsSync);
      if (file === undefined) return console.log(`${bug}: not found`);
      const here = await measureShrinking(PACKAGE_ROOT, file, out, bug);
      times.push(here.seconds);
      if (beside !== undefined) ratios.push(here.rate / (await measureShrinking(beside, file, out, '  beside')).rate);
    });
  }
  if (times.length > 0) console.log(`median time: ${quantile(times).toFixed(1)} s`);
  if (ratios.length > 0)
    console.log(`candidates a second, relative to ${beside}: ${ratios.map((ratio) => ratio.toFixed(1)).join(', ')}`);
}

async function measureShrinking(checkout: string, file: string, out: string, label: string) {
  const [, seed] = /^seed: (\d+)/m.exec(readFileSync(file, 'utf8'))!;
  const flags = ['--first-seed', seed, '--seeds', '1', '--out', out];
  // The same command without shrinking shows how much of the time to leave out.
  const without = await runExplore(checkout, [file, ...flags]);
  const whole = await runExplore(checkout, [file, ...flags, '--shrink', '--shrink-timeout', SHRINK_TIMEOUT]);
  const [shrunk] = JSON.parse(whole.stdout).shrunk ?? [];
  if (shrunk?.runs === undefined)
    throw new Error(`${checkout} did not shrink ${file}: ${shrunk?.problem ?? 'it passes'}`);
  const { runs, operations, faults, timedOut } = shrunk;
  const seconds = whole.seconds - without.seconds;
  const rate = runs / seconds;
  console.log(
    `${label.padEnd(26)} ${runs} candidates in ${seconds.toFixed(1)} s, ${rate.toFixed(1)} a second; ` +
      `${operations} operations and ${faults} faults left${timedOut ? ', timed out' : ''}`,
  );
  return { seconds, rate };
}

async function runExplore(checkout: string, args: readonly string[]) {
  const startedAt = performance.now();
  const main = join(resolve(checkout), 'dist/src/cli/main.js');
  const child = spawn(process.execPath, [main, 'explore', ...args, '--json'], { stdio: ['ignore', 'pipe', 'ignore'] });
  const [chunks] = await Promise.all([child.stdout.toArray(), once(child, 'close')]);
  const seconds = (performance.now() - startedAt) / 1000;
  return { stdout: Buffer.concat(chunks).toString(), seconds };
}
