import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { watchChild } from '../../../../support/processes/child-processes.js';
import { inheritForNode } from '../../../../support/processes/inherited-variables.js';
import { guardGroup, isGroupAlive, releaseGroup, signalGroup } from '../../../../support/processes/process-groups.js';
import { listDescendants } from '../../../clusters/real/process-tree.js';
import { openPseudoTerminal } from '../../../clusters/real/pseudo-terminal.js';
import { MAX_PROGRAM_OUTPUT, type ProgramEnd, type ProgramHost } from '../program-host.js';
import type { WholeProgram } from '../whole-program.js';
import { createOutputCollector, maskUnlessChecked, placeInput } from './program-io.js';

/** A process that has left the program's group may keep its stderr open. */
const DRAIN_TIMEOUT_MS = 500;
const SCAN_INTERVAL_MS = 200;

/**
 * Runs a whole program in real time, in the current directory. Its files are saved in `folder`. `dispatch` passes its
 * end to the run, and `onBroken` gets the reason if it cannot be started.
 */
export function openRealProgram(
  program: WholeProgram,
  folder: string,
  dispatch: (callback: () => void) => void,
  onBroken: (problem: string) => void,
): ProgramHost & { close(): Promise<void> } {
  const killer = new AbortController();
  let finished: Promise<void> | undefined;
  return {
    start(onEnd) {
      finished = runToEnd(program, folder, killer.signal).then(
        (end) => dispatch(() => onEnd(end)),
        (error: Error) => dispatch(() => onBroken(`the program cannot be run: ${error.message}`)),
      );
    },
    kill: () => killer.abort(),
    async close() {
      killer.abort();
      await finished;
    },
  };
}

async function runToEnd(program: WholeProgram, folder: string, kill: AbortSignal): Promise<ProgramEnd> {
  const collector = createOutputCollector(program);
  const inputPath = resolve(folder, 'input', program.input.name);
  mkdirSync(dirname(inputPath));
  writeFileSync(inputPath, program.input.text);
  const { argv, stdin } = placeInput(program, inputPath);
  const before = versionOf(program.output);
  const terminal = await openPseudoTerminal((bytes) => collector.add('stdout', bytes));
  const input = openSync(stdin, 'r');
  let exit: Pick<ProgramEnd, 'code' | 'signal'>;
  try {
    const child = spawn(argv[0]!, argv.slice(1), {
      detached: true,
      env: { ...inheritForNode(program.inheritEnv), ...terminal.environment },
      stdio: [input, terminal.fd, 'pipe'],
    });
    const drained = new Promise((done) =>
      child.stderr!.on('data', (bytes) => collector.add('stderr', bytes)).on('close', done),
    );
    exit = await awaitGroup(child, kill);
    await Promise.race([drained, sleep(DRAIN_TIMEOUT_MS, undefined, { ref: false })]);
    child.stderr!.destroy();
  } finally {
    closeSync(input);
    await terminal.close();
  }
  // A file from an earlier run is not this run's output.
  const version = versionOf(program.output);
  if (version !== undefined && version !== before) collector.add('file', readOutputFile(program.output!));
  for (const { file, text } of collector.listFiles()) writeFileSync(join(folder, file), maskUnlessChecked(file, text));
  return { ...exit, ...collector.read() };
}

/** Waits for a child to exit, and then kills what it has left behind. */
async function awaitGroup(child: ChildProcess, kill: AbortSignal): Promise<Pick<ProgramEnd, 'code' | 'signal'>> {
  const { exited } = watchChild(child);
  if (child.pid === undefined) throw (await exited).error;
  const groups = new Set([child.pid]);
  guardGroup(child.pid);
  let isRunning = true;
  const ended = exited.finally(() => (isRunning = false));
  // A process may start a group of its own. Once its parent has exited, nothing would show where it belongs.
  while (isRunning && !kill.aborted) {
    await Promise.race([ended, sleep(SCAN_INTERVAL_MS, undefined, { ref: false })]);
    for (const group of groups) if (group !== child.pid && !isGroupAlive(group)) groups.delete(group);
    if (isRunning) for (const pid of await listDescendants(child.pid)) if (isGroupAlive(pid)) groups.add(pid);
  }
  for (const group of groups) signalGroup(group, 'SIGKILL');
  const { code, signal } = await ended;
  releaseGroup(child.pid);
  return { code, signal };
}

function versionOf(path: string | undefined): string | undefined {
  const stats = path === undefined ? undefined : statSync(path, { bigint: true, throwIfNoEntry: false });
  return stats?.isFile() ? `${stats.ino} ${stats.ctimeNs} ${stats.size}` : undefined;
}

/** Returns more than MAX_PROGRAM_OUTPUT bytes only to show that the file is too large. */
function readOutputFile(path: string): Buffer {
  return statSync(path).size > MAX_PROGRAM_OUTPUT ? Buffer.alloc(MAX_PROGRAM_OUTPUT + 1) : readFileSync(path);
}
