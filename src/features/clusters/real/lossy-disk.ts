import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { UTILITY_TIMEOUT_MS, utilityOptions, watchChild } from '../../../support/processes/child-processes.js';
import { guardGroup, releaseGroup } from '../../../support/processes/process-groups.js';
import { withDeadline } from '../adapter/adapter.js';

/** A member's folder behind links/lossy-disk, which remembers the writes that have not been synced. */
export interface LossyDisk {
  /** The words that run a command so that its calls of `sync` and `syncfs` reach this disk. */
  wrapper: string[];
  /** Undoes some of those writes. The member must be down. Returns the bytes written since `finishStartup`, synced or not. */
  discardUnsynced(): Promise<number>;
  finishStartup(): Promise<void>;
  close(): Promise<void>;
}

/** Compiles the programs of links/lossy-disk into `folder`. That takes a fraction of a second. */
export async function buildLossyDisk(folder: string): Promise<void> {
  const sources = join(PACKAGE_ROOT, 'links', 'lossy-disk');
  const command = `cc -std=gnu23 -O1 -o "$0/lossy-disk" "$1/lossy-disk.c" $(pkg-config --cflags --libs fuse3)
    cc -std=gnu23 -o "$0/forward-syncs" "$1/forward-syncs.c"`;
  await promisify(execFile)('/bin/sh', ['-ec', command, folder, sources], utilityOptions()).catch(
    ({ stderr, message }) => {
      throw new Error(`cannot build the file system for power-loss: ${stderr || message}`);
    },
  );
}

/** Mounts the file system over `dir`, whose files it keeps. `prefix` enters the cluster's mount namespace. */
export async function mountLossyDisk(buildFolder: string, dir: string, prefix: readonly string[]): Promise<LossyDisk> {
  const program = join(buildFolder, 'lossy-disk');
  const child = spawn(prefix[0]!, [...prefix.slice(1), program, dir], { detached: true, env: process.env });
  guardGroup(child.pid!);
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += chunk));
  child.stdin.on('error', () => {});
  const watched = watchChild(child);
  const exited = watched.exited.then(() => releaseGroup(child.pid!));
  const closed = new Promise<void>((resolve) => child.on('close', () => resolve()));

  /** The program writes one number when it has mounted, and one for each command. */
  async function awaitReply(): Promise<number> {
    const reply = Promise.race([once(child.stdout, 'data'), closed]);
    const deadline = performance.now() + UTILITY_TIMEOUT_MS;
    const chunks = await withDeadline(reply, deadline, 'the file system for power-loss');
    if (chunks === undefined) throw new Error(`the file system for power-loss failed: ${errors.trim()}`);
    return Number(String(chunks[0]));
  }

  function send(command: string): Promise<number> {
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
    wrapper: [join(buildFolder, 'forward-syncs'), dir],
    discardUnsynced: () => send('d'),
    async finishStartup() {
      await send('s');
    },
    close,
  };
}
