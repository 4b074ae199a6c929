import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { watchChild } from '../support/processes/child-processes.js';
import { guardGroup, releaseGroup } from '../support/processes/process-groups.js';

/** A nats-server process, which cannot outlive this program. */
export interface ServerProcess {
  pid: number | undefined;
  /** Resolves with the reason, which completes a sentence whose subject is the server. */
  exited: Promise<string>;
  /** Returns the last line of the server's log. */
  lastLine(): string;
  /** Resolves with the port for clients once the server listens, or with undefined if it exits or the time runs out. */
  waitForPort(timeoutMs: number): Promise<number | undefined>;
  /** Sends the signal, kills the server if it does not exit soon, and resolves when it has exited. */
  stop(signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>;
}

/** How the server and Go's runtime announce an exit. Other lines, even errors, may be about any client. */
const EXIT_NOTICE = /\[FTL\]|\[INF\] Trapped |^panic: |^fatal error: /;

/** Starts nats-server. The configuration must set `ports_file_dir` to `folder`. */
export function startServerProcess(
  program: string,
  configFile: string,
  folder: string,
  onLogLine: (line: string) => void = () => {},
): ServerProcess {
  const server = spawn(program, ['-c', configFile], {
    detached: true,
    env: process.env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const { pid } = server;
  if (pid !== undefined) guardGroup(pid);
  let isRunning = pid !== undefined;
  let lastLine = '';
  let exitNotice: string | undefined;
  const watched = watchChild(server);
  const exited = watched.exited.then(({ code, signal }) => {
    isRunning = false;
    if (pid !== undefined) releaseGroup(pid);
    const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`;
    return exitNotice === undefined ? how : `${how}: ${exitNotice}`;
  });
  createInterface({ input: server.stderr! }).on('line', (line) => {
    lastLine = line;
    if (EXIT_NOTICE.test(line)) exitNotice ??= line;
    onLogLine(line);
  });
  return {
    pid,
    exited,
    lastLine: () => lastLine,
    async waitForPort(timeoutMs) {
      const deadline = performance.now() + timeoutMs;
      while (isRunning && performance.now() < deadline) {
        const port = readPort(folder);
        if (port !== undefined) return port;
        await sleep(10);
      }
      return undefined;
    },
    async stop(signal = 'SIGTERM') {
      watched.stop(signal);
      await exited;
    },
  };
}

/** Reads the file that the server writes once it is listening. Returns undefined while it is missing or incomplete. */
function readPort(folder: string): number | undefined {
  const file = readdirSync(folder).find((name) => name.endsWith('.ports'));
  if (file === undefined) return undefined;
  try {
    const { nats } = JSON.parse(readFileSync(join(folder, file), 'utf8')) as { nats: string[] };
    return Number(nats[0]!.split(':').at(-1));
  } catch {
    return undefined;
  }
}
