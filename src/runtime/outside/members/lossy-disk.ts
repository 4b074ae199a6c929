import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { UTILITY_TIMEOUT_MS, utilityOptions, watchChild } from '../../../support/child-processes.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { guardGroup, releaseGroup } from '../../../support/process-groups.js';
import { withDeadline } from './adapter.js';

/** A member's folder behind links/lossy-disk, which remembers the writes that have not been synced. */
export interface LossyDisk {
  /** Undoes those writes. The member must be down. */
  discardUnsynced(): Promise<void>;
  /** Makes them durable, as if enough time had passed. */
  keepUnsynced(): Promise<void>;
  close(): Promise<void>;
}

/** Compiles the file system into `folder`, and returns the program's path. That takes a fraction of a second. */
export async function buildLossyDisk(folder: string): Promise<string> {
  const program = join(folder, 'lossy-disk');
  const source = join(PACKAGE_ROOT, 'links', 'lossy-disk', 'lossy-disk.c');
  const command = 'cc -O1 -o "$0" "$1" $(pkg-config --cflags --libs fuse3)';
  await promisify(execFile)('/bin/sh', ['-c', command, program, source], utilityOptions()).catch(
    ({ stderr, message }) => {
      throw new Error(`cannot build the file system for power-loss: ${stderr || message}`);
    },
  );
  return program;
}

/** Mounts the file system over `dir`, whose files it keeps. `prefix` enters the cluster's mount namespace. */
export async function mountLossyDisk(program: string, dir: string, prefix: readonly string[]): Promise<LossyDisk> {
  const child = spawn(prefix[0]!, [...prefix.slice(1), program, dir], { detached: true, env: process.env });
  guardGroup(child.pid!);
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += chunk));
  child.stdin.on('error', () => {});
  const watched = watchChild(child);
  const exited = watched.exited.then(() => releaseGroup(child.pid!));
  const closed = new Promise<void>((resolve) => child.on('close', () => resolve()));

  /** The program writes one byte when it has mounted, and one for each command. */
  async function awaitReply(): Promise<void> {
    const reply = Promise.race([once(child.stdout, 'data'), closed]);
    const deadline = performance.now() + UTILITY_TIMEOUT_MS;
    if ((await withDeadline(reply, deadline, 'the file system for power-loss')) === undefined)
      throw new Error(`the file system for power-loss failed: ${errors.trim()}`);
  }

  function send(command: string): Promise<void> {
    child.stdin.write(command);
    return awaitReply();
  }

  function close(): Promise<void> {
    watched.stop('SIGKILL');
    return exited;
  }

  try {
    await awaitReply();
  } catch (error) {
    await close();
    throw error;
  }
  return {
    discardUnsynced: () => send('d'),
    keepUnsynced: () => send('k'),
    close,
  };
}
