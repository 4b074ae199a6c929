import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExitStatus } from '../host.js';
import { type NodeProcess, startProcess } from './node-process.js';

test('resumes a process only when it is neither paused nor throttled', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-process-'));
  const mark = `node-process-${process.pid}`;
  const command = [process.execPath, '-e', 'setInterval(() => {}, 1000)', mark];
  let resolveEnded: (status: ExitStatus) => void;
  const ended = new Promise<ExitStatus>((resolve) => {
    resolveEnded = resolve;
  });
  const child = startProcess({ command, environment: {}, folder, name: 'n1.1' }, (status) => resolveEnded(status));
  const isStopped = () => {
    const listed = spawnSync('ps', ['axww', '-o', 'stat=,command='], { encoding: 'utf8' }).stdout.split('\n');
    return listed.some((line) => line.startsWith('T') && line.includes(mark));
  };
  const until = async (stopped: boolean) => {
    while (isStopped() !== stopped) await new Promise((resolve) => setTimeout(resolve, 10));
  };

  child.pause(true);
  await until(true);
  child.throttle(true);
  child.throttle(false);
  expect(isStopped()).toBe(true);
  child.throttle(true);
  child.pause(false);
  expect(isStopped()).toBe(true);
  child.throttle(false);
  await until(false);
  child.kill();
  expect(await ended).toMatchObject({ signal: 'SIGKILL', planned: true });
  rmSync(folder, { recursive: true });
});

test('leaves no timer behind when it stops a process that has already exited', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-process-'));
  const child = await new Promise<NodeProcess>((resolve) => {
    const started = startProcess({ command: ['true'], environment: {}, folder, name: 'n1.1' }, () => resolve(started));
  });
  rmSync(folder, { recursive: true });
  const countTimers = () => process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length;
  const before = countTimers();
  child.stop();
  expect(countTimers()).toBe(before);
});
