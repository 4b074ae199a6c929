import { closeSync, constants, openSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { spawnWithPipes } from '../../../hosts/process/pipes.js';
import { UTILITY_TIMEOUT_MS, watchChild } from '../../../support/processes/child-processes.js';
import { whyNotRunnable } from '../../../support/processes/executable-check.js';
import { guardGroup, releaseGroup, signalGroup } from '../../../support/processes/process-groups.js';
import { withDeadline } from '../adapter/adapter.js';

/**
 * A terminal without echo. Node.js cannot create one, so `script` does. The program does not run under `script`, which
 * would stop itself whenever the program is paused, and would stand between it and its signals.
 */
export interface PseudoTerminal {
  /** The descriptor to give a program as its stdin and stdout. */
  fd: number;
  /** The variables that describe the terminal. */
  environment: Record<string, string>;
  type(text: string): void;
  /** Resolves when the remaining output has been passed on. */
  close(): Promise<void>;
}

/** It is as wide as the simulator's, so that programs do not wrap their lines. */
const HOLD = 'stty -echo -onlcr rows 24 cols 1000 && echo "terminal $$ $(tty)" && exec sleep 2000000000';
/** BSD's `script` takes its command last, and rejects the sockets that stand in for pipes there. */
const RUN =
  process.platform === 'linux' ? 'exec script -qfc "$0" /dev/null' : 'cat | script -q /dev/null /bin/sh -c "$0"';
const DRAIN_TIMEOUT_MS = 500;

/** Rejects with a message for the user. */
export async function openPseudoTerminal(onOutput: (bytes: Buffer) => void): Promise<PseudoTerminal> {
  const missing = ['script', 'stty'].find((program) => whyNotRunnable(program) !== undefined);
  if (missing !== undefined)
    throw new Error(
      `a terminal in real time needs the program "${missing}", which is missing. To install it: apt-get install bsdutils coreutils, or dnf install util-linux-script. The simulator needs neither`,
    );
  const { child, streams } = spawnWithPipes('/bin/sh', ['-c', `${RUN} 2>&1`, HOLD], {
    cwd: '/',
    detached: true,
    env: { PATH: process.env.PATH, SHELL: '/bin/sh' },
    stdio: ['pipe', 'pipe'],
  });
  const [input, output] = streams.map((stream) => stream!.on('error', () => {}));
  const { exited } = watchChild(child);
  const group = child.pid!;
  guardGroup(group);
  const drained = new Promise((resolve) => output!.on('close', resolve));

  /** The holder ends too, because it loses its terminal. */
  async function stop(): Promise<void> {
    signalGroup(group, 'SIGKILL');
    await exited;
    releaseGroup(group);
    for (const stream of streams) stream!.destroy();
  }

  let greeting = '';
  const announced = new Promise<RegExpExecArray>((resolve, reject) => {
    output!.on('data', function readGreeting(bytes) {
      greeting += bytes;
      const match = /terminal (\d+) (\/\S+)\r?\n/.exec(greeting);
      if (match === null) return;
      output!.off('data', readGreeting).on('data', onOutput);
      resolve(match);
    });
    void drained.then(() => reject(new Error(greeting.trim() || 'it exited')));
  });
  try {
    const [, holder, path] = await withDeadline(announced, performance.now() + UTILITY_TIMEOUT_MS, 'it');
    const fd = openSync(path!, constants.O_RDWR | constants.O_NOCTTY);
    let closing: Promise<void> | undefined;
    const close = async () => {
      closeSync(fd);
      // When its command ends, `script` copies what is left and exits.
      if (child.exitCode === null && child.signalCode === null) signalGroup(Number(holder), 'SIGKILL');
      await Promise.race([drained, sleep(DRAIN_TIMEOUT_MS, undefined, { ref: false })]);
      await stop();
    };
    return {
      fd,
      environment: { TERM: 'dumb' },
      type: (text) => void input!.write(text),
      close: () => (closing ??= close()),
    };
  } catch (error) {
    await stop();
    throw new Error(`"script" could not create a terminal: ${(error as Error).message}`);
  }
}
