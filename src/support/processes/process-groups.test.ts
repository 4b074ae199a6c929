import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledEntry } from '../package-root.js';

/** A program that guards a group of two processes, prints their pids, and waits. */
const RUNNER = `
import { spawn } from 'node:child_process';
import { guardGroup } from ${JSON.stringify(`file://${compiledEntry('src/support/processes/process-groups.ts')}`)};
const child = spawn('/bin/sh', ['-c', 'sleep 600 & echo $$ $!; wait'], { detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
guardGroup(child.pid);
child.stdout.on('data', (pids) => process.stdout.write(pids));
setInterval(() => {}, 1000);
`;

function isAlive(pid: number): boolean {
  const state = spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout.trim();
  return state !== '' && !state.startsWith('Z');
}

test.each(['SIGKILL', 'SIGINT', 'SIGTERM'] as const)(
  'kills the guarded processes when the runner gets %s',
  async (signal) => {
    const runner = spawn(process.execPath, ['--input-type=module', '-e', RUNNER], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const pids = await new Promise<number[]>((resolve) => {
      runner.stdout.once('data', (text) => resolve(String(text).trim().split(' ').map(Number)));
    });
    expect(pids.map(isAlive)).toEqual([true, true]);
    runner.kill(signal);
    await new Promise((resolve) => runner.once('exit', resolve));
    // The processes sleep for longer than the test's timeout, so this loop ends only if they are killed.
    while (pids.some(isAlive)) await new Promise((resolve) => setTimeout(resolve, 10));
  },
);

test('a cleanup script gets the current environment, and earlier duties are kept', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'reaper-'));
  const earlier = mkdtempSync(join(folder, 'a'));
  const later = mkdtempSync(join(folder, 'b'));
  const program = `
import { writeFileSync } from 'node:fs';
import { guardCleanup } from ${JSON.stringify(`file://${compiledEntry('src/support/processes/process-groups.ts')}`)};
process.env.DELETED = 'stale';
guardCleanup(${JSON.stringify(earlier)});
delete process.env.DELETED;
process.env.ADDED = 'new';
writeFileSync(guardCleanup(${JSON.stringify(later)}).script, 'echo "$DELETED,$ADDED" >seen');`;
  expect(spawnSync(process.execPath, ['--input-type=module', '-e', program], { cwd: folder }).status).toBe(0);
  while (existsSync(later)) await new Promise((resolve) => setTimeout(resolve, 10));
  expect([existsSync(earlier), readFileSync(join(folder, 'seen'), 'utf8')]).toEqual([false, ',new\n']);
  rmSync(folder, { recursive: true });
});
