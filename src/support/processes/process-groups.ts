import { type ChildProcess, spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import type { Socket } from 'node:net';

/**
 * Cleans up the process groups and temporary folders that this program creates. On a normal exit, the program kills
 * and removes them itself. If the program is killed, a reaper process at the other end of a pipe does it.
 */

const alive = new Set<number>();
const folders = new Set<string>();
const cleanups = new Set<string>();
let reaper: ChildProcess | undefined;
let reaperEnvironment: string | undefined;

/**
 * Reads "+ group" and "- group" to add and remove a group, and "d folder" and "r folder" to add and remove a folder.
 * "c folder" adds a folder with a cleanup script. When the pipe closes, it kills the remaining groups, deletes the
 * remaining folders, runs the scripts that still exist, and kills what those have left behind. It is POSIX sh so that it
 * starts fast.
 */
const REAPER_SCRIPT = `
groups= folders=
without() { rest=; for one in $1; do [ "$one" = "$2" ] || rest="$rest $one"; done; }
while read -r sign what; do
  case $sign in
    +) groups="$groups $what" ;;
    -) without "$groups" "$what"; groups=$rest ;;
    d) folders="$folders $what" ;;
    c) set -- "$@" "$what" ;;
    r) without "$folders" "$what"; folders=$rest ;;
  esac
done
for one in $groups; do kill -9 "-$one" 2>/dev/null; done
for one in $folders; do rm -rf "$one"; done
for one in "$@"; do [ ! -f "$one/cleanup.sh" ] || /bin/sh "$one/cleanup.sh"; rm -rf "$one"; done
[ $# = 0 ] || kill -9 0`;

/** Ensures that a process group, identified by its leader's pid, is killed when this program ends. */
export function guardGroup(group: number): void {
  alive.add(group);
  sendToReaper(`+ ${group}\n`);
}

/** Stops guarding a group. Call it as soon as the group has exited, because its id may be reused. */
export function releaseGroup(group: number): void {
  alive.delete(group);
  sendToReaper(`- ${group}\n`);
}

/** Ensures that a temporary folder is removed when this program ends. */
export function guardFolder(folder: string): void {
  folders.add(folder);
  if (isShellSafe(folder)) sendToReaper(`d ${folder}\n`);
}

/** Removes a guarded folder now. */
export function removeGuardedFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  folders.delete(folder);
  if (isShellSafe(folder)) sendToReaper(`r ${folder}\n`);
}

/**
 * Ensures that the shell script at `script`, if it exists by then, runs after this program has ended, and that its
 * temporary `folder` is removed afterward. `release` removes both now.
 */
export function guardCleanup(folder: string): { script: string; release(): void } {
  // The script inherits the reaper's environment, and the library's caller may have changed its own since the last run.
  if (reaperEnvironment !== JSON.stringify(process.env)) startReaper();
  // The reaper reads lines, and would take a part of such a path for a folder to delete.
  if (/^\/[^\n]*\S$/.test(folder)) {
    sendToReaper(`c ${folder}\n`);
    cleanups.add(folder);
  }
  return {
    script: `${folder}/cleanup.sh`,
    release() {
      rmSync(folder, { recursive: true, force: true });
      cleanups.delete(folder);
    },
  };
}

/** Returns whether any process of a group exists. */
export function isGroupAlive(group: number): boolean {
  try {
    return process.kill(-group, 0);
  } catch {
    return false;
  }
}

/** Whether a path needs no shell quoting. The reaper does not get other paths, so only a normal exit removes them. */
const isShellSafe = (path: string) => /^[\w./-]+$/.test(path);

/** Sends a signal to every process in a group. Does nothing if the group no longer exists. */
export function signalGroup(group: number, signal: NodeJS.Signals | number): void {
  try {
    process.kill(-group, signal);
  } catch {
    // The group has already exited.
  }
}

function sendToReaper(line: string): void {
  if (reaper === undefined) startReaper();
  reaper!.stdin!.write(line);
}

/** Starts a reaper, which takes over the duties of the previous one. */
function startReaper(): void {
  const previous = reaper;
  reaper = spawn('/bin/sh', ['-c', REAPER_SCRIPT], {
    detached: true,
    env: process.env,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  reaperEnvironment = JSON.stringify(process.env);
  // The reaper waits for this process, so it must not keep this process alive.
  reaper.unref();
  (reaper.stdin as Socket).unref();
  reaper.on('error', () => {});
  reaper.stdin!.on('error', () => {});
  if (previous === undefined) {
    process.on('exit', cleanUpOnExit);
    return;
  }
  for (const group of alive) guardGroup(group);
  for (const folder of folders) guardFolder(folder);
  for (const folder of cleanups) sendToReaper(`c ${folder}\n`);
  previous.kill('SIGKILL');
}

function cleanUpOnExit(): void {
  for (const group of alive) signalGroup(group, 'SIGKILL');
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
}
