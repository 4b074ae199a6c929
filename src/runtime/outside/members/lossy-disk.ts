import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { guardGroup, releaseGroup, signalGroup } from '../../../support/process-groups.js';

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
  await promisify(execFile)('/bin/sh', ['-c', command, program, source]).catch(({ stderr }) => {
    throw new Error(`cannot build the file system for power-loss: ${stderr}`);
  });
  return program;
}

/** Mounts the file system over `dir`, whose files it keeps. `prefix` enters the cluster's mount namespace. */
export async function mountLossyDisk(program: string, dir: string, prefix: readonly string[]): Promise<LossyDisk> {
  const child = spawn(prefix[0]!, [...prefix.slice(1), program, dir], { detached: true });
  guardGroup(child.pid!);
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += chunk));
  child.stdin.on('error', () => {});
  const exited = once(child, 'close').then(() => releaseGroup(child.pid!));

  /** The program writes one byte when it has mounted, and one for each command. */
  async function awaitReply(): Promise<void> {
    if ((await Promise.race([once(child.stdout, 'data'), exited])) === undefined)
      throw new Error(`the file system for power-loss failed: ${errors.trim()}`);
  }

  function send(command: string): Promise<void> {
    child.stdin.write(command);
    return awaitReply();
  }

  await awaitReply();
  return {
    discardUnsynced: () => send('d'),
    keepUnsynced: () => send('k'),
    close() {
      if (child.exitCode === null && child.signalCode === null) signalGroup(child.pid!, 'SIGKILL');
      return exited;
    },
  };
}
