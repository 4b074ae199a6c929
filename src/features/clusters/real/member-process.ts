import { realpathSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { spawnWithPipes } from '../../../hosts/process/pipes.js';
import { KILL_TIMEOUT_MS, watchChild } from '../../../support/processes/child-processes.js';
import { guardGroup, releaseGroup, signalGroup } from '../../../support/processes/process-groups.js';
import { listDescendants, readProcessExecutable } from './process-tree.js';
import type { PseudoTerminal } from './pseudo-terminal.js';

/** One execution of a member's command, with all the processes that it starts. */
export interface MemberProcess {
  /** Resolves with the exit code when the processes have ended and their output has been read. */
  exited: Promise<number | null>;
  /** The first process, which is in the member's network namespace. */
  pid: number | undefined;
  /** Returns the files that the processes execute now, without the shells and wrappers around them. */
  listExecutables(): Promise<string[]>;
  signal(name: NodeJS.Signals): Promise<void>;
  /** Resolves with false if a process is still there after KILL_TIMEOUT_MS. */
  kill(): Promise<boolean>;
}

export interface MemberProcessOptions {
  /** Empty, or the words that enter the member's network namespace. */
  prefix: readonly string[];
  /** Empty, or the words that run the command once it is in its namespaces. */
  wrapper: readonly string[];
  /** A pipe stays open and empty, because a server with a console would exit at the end of its input. A terminal also takes the output, and is closed at the exit. */
  stdin: 'pipe' | 'ignore' | PseudoTerminal;
  dir: string;
  environment: Record<string, string>;
  /** The user and group to run as, if not the current ones. */
  owner: number | undefined;
  /**
   * Becomes the soft limit on file locks, which Linux does not enforce. A daemon keeps it, and every user can read it. A variable
   * would not do, because PostgreSQL and Redis overwrite their environment.
   */
  mark: number;
  output: Writable;
}

/** The ID of the account `nobody` and of its group. */
export const UNPRIVILEGED_ID = 65534;

/** The option is -x in Bash and -w in Dash. */
const SET_MARK = `{ ulimit -S -x "$2" || ulimit -S -w "$2"; } 2>/dev/null`;
/** The outer shell stays, so that there is a parent that outlives the server and reaps its orphans. */
const RUN = `${SET_MARK}; cd "$1" && /bin/sh -c 'exec /bin/sh -c "$0" 2>&1' "$0"; exit $?`;
/** How long to wait for the rest of the output, if a process that left the tree holds the pipe open. */
const DRAIN_TIMEOUT_MS = 500;

/**
 * A member in a network namespace also gets its own processes and shared memory, so that a crash leaves nothing of it behind.
 * It gives up the namespace's root, which some servers refuse.
 */
function isolate(prefix: readonly string[], dir: string): string[] {
  if (prefix.length === 0) return [];
  const user = `--map-user=${process.getuid!() || UNPRIVILEGED_ID} --map-group=${process.getgid!() || UNPRIVILEGED_ID}`;
  // The member's folder may itself be in /dev/shm.
  const setup = `case $0 in /dev/shm/*) ;; *) mount -t tmpfs tmpfs /dev/shm 2>/dev/null ;; esac; exec unshare --user ${user} "$@"`;
  return [...prefix, 'unshare', '--pid', '--kill-child', '--mount-proc', '--ipc', '/bin/sh', '-c', setup, dir];
}

export function startMemberProcess(command: string, options: MemberProcessOptions): MemberProcess {
  const { prefix, wrapper, stdin, dir, environment, owner, mark, output } = options;
  const [program, ...args] = [...isolate(prefix, dir), ...wrapper, '/bin/sh', '-c', RUN, command, dir, String(mark)];
  const terminal = typeof stdin === 'string' ? undefined : stdin;
  const { child, streams } = spawnWithPipes(program!, args, {
    cwd: '/',
    detached: true,
    env: { ...environment, ...terminal?.environment },
    ...(owner !== undefined && { uid: owner, gid: owner }),
    stdio: typeof stdin === 'string' ? [stdin, 'pipe', 'pipe'] : [stdin.fd, stdin.fd, 'pipe'],
  });
  const stdout = streams[1];
  const stderr = streams[2]!;
  const root = child.pid;
  let isKilled = false;
  /** A stopped process cannot notice that its parent has died, and it may lead a group of its own. */
  const stopped = new Set<number>();
  let hasExited = root === undefined;
  if (root !== undefined) guardGroup(root);
  const drained = new Promise((resolve) => (stdout ?? stderr).on('error', () => {}).on('close', resolve));
  stdout?.on('data', (chunk) => output.write(chunk));
  // Only the wrapper processes write to stderr. Their messages about a deliberate kill are omitted.
  stderr.on('error', () => {}).on('data', (chunk) => isKilled || output.write(chunk));

  const watched = watchChild(child);
  const exited = watched.exited.then(async ({ code, error }) => {
    if (error !== undefined) output.write(`${error.message}\n`);
    hasExited = true;
    if (root !== undefined) {
      signalGroup(root, 'SIGKILL');
      releaseGroup(root);
      for (const pid of stopped) signalGroup(pid, 'SIGKILL');
      releaseStopped();
    }
    await Promise.race([drained, sleep(DRAIN_TIMEOUT_MS, undefined, { ref: false })]);
    await terminal?.close();
    for (const stream of streams) stream?.destroy();
    return code;
  });

  async function signal(name: NodeJS.Signals): Promise<void> {
    if (hasExited) return;
    const isStop = name === 'SIGSTOP';
    isKilled ||= !isStop && name !== 'SIGCONT';
    // The root must keep running to report the exit. It is stopped only so that it cannot start the server during a pause.
    if (isStop) signalGroup(root!, 'SIGSTOP');
    const descendants = await listDescendants(root!);
    if (hasExited) return;
    for (const pid of descendants) {
      if (isStop) {
        stopped.add(pid);
        guardGroup(pid);
      }
      try {
        process.kill(pid, name);
      } catch {
        // The process has already exited.
      }
    }
    if (isStop) return;
    signalGroup(root!, 'SIGCONT');
    releaseStopped();
  }

  function releaseStopped(): void {
    for (const pid of stopped) releaseGroup(pid);
    stopped.clear();
  }

  return {
    exited,
    pid: root,
    async listExecutables() {
      if (hasExited) return [];
      const own = ['/bin/sh', ...wrapper.slice(0, 1)].map((path) => realpathSync(path));
      const files = await Promise.all((await listDescendants(root!)).map(readProcessExecutable));
      return [...new Set(files.flatMap((file) => file ?? []))].filter((file) => !own.includes(file));
    },
    signal,
    async kill() {
      const deadline = performance.now() + KILL_TIMEOUT_MS;
      // A server that is still starting may have escaped one round.
      while (!hasExited && performance.now() < deadline) await signal('SIGKILL');
      const hasEnded = hasExited;
      watched.stop('SIGKILL');
      await exited;
      return hasEnded;
    },
  };
}
