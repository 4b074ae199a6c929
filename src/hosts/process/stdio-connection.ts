import type { HostListener } from '../host.js';
import { stdioVariables } from '../stdio/environment.js';
import { formatInputLine } from '../stdio/input-line.js';
import { createStdoutReader } from '../stdio/stdout-reader.js';
import { hintAtNats } from '../stdio/transport-hints.js';
import { createBatcher } from './batch.js';
import type { IncarnationHandle } from './incarnation-handle.js';
import { createDataFolder, type NodeExtras } from './node-launcher.js';
import { startProcess } from './node-process.js';

export interface StdioLaunchPlan {
  node: string;
  incarnation: number;
  /** Program and arguments. */
  command: readonly string[];
  /** An existing folder, as an absolute path, for the incarnation's log and the node's data folder. */
  folder: string;
  extras: NodeExtras;
  /** The run's clock. If it is given, the times of the log lines are saved. */
  now?: (() => number) | undefined;
}

/** How many bytes may wait for a node that is paused, slow, or does not read its stdin. */
export const MAX_UNREAD_INPUT_BYTES = 64 * 2 ** 20;

/** Stdout also closes when a process exits, and an interpreter may close it some time before that. */
const EXIT_AFTER_CLOSE_MS = 2000;

/** Starts an incarnation that exchanges JSON lines on stdin and stdout. The listener is never notified during this call. */
export function launchStdioNode(plan: StdioLaunchPlan, listener: HostListener): IncarnationHandle {
  const { node, incarnation, command, folder, extras, now } = plan;
  let isEnding = false;
  let hasExited = false;
  let hasFailed = false;
  let killedFor: string | undefined;
  let isPaused = false;
  let unread = 0;
  let closeTimer: NodeJS.Timeout | undefined;
  let resolveEnded: () => void;
  const ended = new Promise<void>((resolve) => (resolveEnded = resolve));

  const environment = {
    ...extras.environment,
    ...stdioVariables(createDataFolder(folder, node)),
    TOUCHSTONE_NODE: node,
  };
  const options = {
    command: [...(extras.prefix ?? []), ...command],
    environment,
    folder,
    name: `${node}.${incarnation}`,
    hasPipes: true,
    now,
  };
  const process = startProcess(options, (status) => {
    hasExited = true;
    hasFailed = !status.planned && status.code !== 0;
    clearTimeout(closeTimer);
    listener.exited(node, incarnation, status);
    resolveEnded();
  });
  const { stdin, stdout } = process.pipes!;

  const reader = createStdoutReader(node, ({ to, payload, order }) => {
    if (to === undefined) listener.reported(node, incarnation, payload, order);
    else listener.published(node, incarnation, to, payload, order);
  });
  stdout.on('data', (chunk: Buffer) => hasExited || reader.read(chunk));
  stdout.on('end', awaitExit);

  // One write per turn of the event loop saves system calls on both sides.
  const input = createBatcher<Buffer>(Number.POSITIVE_INFINITY, (lines) => {
    if (!stdin.writable) return;
    const count = lines.length;
    unread += count;
    stdin.write(count === 1 ? lines[0] : Buffer.concat(lines), () => (unread -= count));
    if (stdin.writableLength <= MAX_UNREAD_INPUT_BYTES) return;
    stdin.destroy();
    const backlog = `more than ${MAX_UNREAD_INPUT_BYTES / 2 ** 20} MiB of messages`;
    // The node may only be slow, so this is a limit of the harness and not a violation.
    listener.broken(
      isPaused
        ? `${backlog} are waiting for ${node}, which is paused. Shorten the pause or lower the load`
        : `${backlog} are waiting for ${node}, which reads its stdin too slowly or not at all`,
    );
  });

  function awaitExit(): void {
    if (hasExited) return;
    closeTimer = setTimeout(() => {
      if (isPaused) awaitExit();
      else killFor('closed its stdout but kept running, so it was killed');
    }, EXIT_AFTER_CLOSE_MS);
  }

  function killFor(why: string): void {
    if (isEnding || hasExited) return;
    isEnding = true;
    killedFor = why;
    listener.misbehaved?.(node, incarnation, why);
    process.kill();
  }

  queueMicrotask(() => listener.started(node, incarnation));
  return {
    ended,
    get pid() {
      return hasExited ? undefined : process.pid;
    },
    deliver(delivery, payload) {
      if (hasExited) return;
      const line = formatInputLine(delivery, payload);
      input.add(line, line.length);
    },
    countUnread: () => unread,
    end(how) {
      isEnding = true;
      input.flush();
      if (how === 'kill') return process.kill();
      process.stop();
      // A node that handles SIGTERM may still be blocked in a read.
      stdin.end();
    },
    pause(paused) {
      isPaused = paused;
      process.pause(paused);
    },
    explainMissingReply() {
      if (killedFor !== undefined) return `It ${killedFor}`;
      // The exit status and stderr already explain an error.
      return hintAtNats(process.stderrTail?.() ?? '') ?? (hasFailed ? undefined : reader.explainMissingReply());
    },
  };
}
