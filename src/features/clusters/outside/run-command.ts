import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { MAX_LOG_BYTES } from '../../../hosts/process/bounded-log.js';
import { describeSpawnError } from '../../../hosts/process/node-process.js';
import { createOutputFile } from '../../../hosts/process/output-file.js';
import { spawnWithPipes } from '../../../hosts/process/pipes.js';
import { watchChild } from '../../../support/processes/child-processes.js';
import { guardGroup, releaseGroup, signalGroup } from '../../../support/processes/process-groups.js';
import type { OutsideCommand } from '../faults/outside-plan.js';

export interface CommandOptions {
  environment: Record<string, string>;
  timeoutMs: number;
  /** The file for both standard output and standard error. */
  log: string;
  /** Called before the output is logged, because the command may have published further secrets. */
  onExit(): void;
  /** Stops the command. */
  signal?: AbortSignal | undefined;
}

export interface FinishedCommand {
  /** Set if the command failed. It completes a sentence whose subject is the command. */
  problem: string | undefined;
  /** The last lines of its output. */
  tail: string;
  /** The process group, which may still hold processes that the command started. It is no longer guarded. */
  group: number | undefined;
  /** Stops logging the output of those processes. */
  closeLog(): void;
}

/** How long to wait for the rest of the output, if a background process holds the pipe open. */
const DRAIN_TIMEOUT_MS = 50;

/** Runs a command with /bin/sh in a process group of its own, and waits for the shell, but not for background processes. */
export async function runOutsideCommand(command: OutsideCommand, options: CommandOptions): Promise<FinishedCommand> {
  const { child, streams } = spawnWithPipes('/bin/sh', ['-c', 'exec /bin/sh -c "$0" 2>&1', command.text], {
    cwd: command.folder,
    detached: true,
    env: options.environment,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const stdout = streams[1]!;
  const group = child.pid;
  if (group === undefined) {
    stdout.destroy();
    const [error] = (await once(child, 'error')) as [NodeJS.ErrnoException];
    const why = error.code === 'ENOENT' ? `${command.folder} does not exist` : describeSpawnError(error);
    return { problem: `could not start: ${why}`, tail: '', group, closeLog() {} };
  }
  guardGroup(group);

  const early: Buffer[] = [];
  let earlyBytes = 0;
  function keep(chunk: Buffer): void {
    early.push(chunk);
    // The end of the output is what explains a failure.
    for (earlyBytes += chunk.length; earlyBytes > MAX_LOG_BYTES;) earlyBytes -= early.shift()!.length;
  }
  const drained = new Promise((resolve) => stdout.on('data', keep).on('error', resolve).on('close', resolve));

  let stopped: string | undefined;
  const watched = watchChild(child);
  function stop(why: string): void {
    stopped ??= why;
    watched.stop('SIGTERM');
  }
  const interrupt = () => stop('was interrupted');
  const timeout = `did not finish within ${options.timeoutMs / 1000} s (outside.timeout)`;
  const timer = setTimeout(() => stop(timeout), Math.min(options.timeoutMs, 2 ** 31 - 1));
  options.signal?.addEventListener('abort', interrupt);
  const { code, signal } = await watched.exited;
  options.signal?.removeEventListener('abort', interrupt);
  clearTimeout(timer);
  if (stopped !== undefined) signalGroup(group, 'SIGKILL');
  await Promise.race([drained, sleep(DRAIN_TIMEOUT_MS)]);

  options.onExit();
  const log = createOutputFile(options.log);
  const output = new PassThrough();
  log.capture(output);
  output.write(Buffer.concat(early.splice(0)));
  stdout.off('data', keep).pipe(output, { end: false });
  await setImmediate();
  releaseGroup(group);
  function closeLog(): void {
    stdout.destroy();
    log.close();
  }
  // Closing flushes what the log holds back in case it begins a password.
  if (stdout.closed) closeLog();
  else stdout.once('close', () => void setImmediate().then(closeLog));
  const failure = signal === null ? `exited with code ${code}` : `was killed by ${signal}`;
  return { problem: stopped ?? (code === 0 ? undefined : failure), tail: log.tail(), group, closeLog };
}
