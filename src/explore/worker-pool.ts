import { type ChildProcess, fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { compiledEntry } from '../support/package-root.js';

export interface WorkerPoolOptions<Task, TaskResult> {
  /** Source file of the child process, from the package root, which calls `serve`. */
  entry: string;
  /** Child processes; absent: one for each core. */
  jobs?: number;
  /** The next portion of the work; undefined: there is none left. */
  next(): Task | undefined;
  onResult(result: TaskResult): void;
  /** Ends the work; what was answered by then stands. */
  signal?: AbortSignal;
  /** How children hear of that. One that goes on to answer is listened to; default: they end at once. */
  abortSignal?: 'SIGINT';
}

/**
 * How a process is started that simulates run after run. What one leaves behind is gone when the next begins: with room for
 * several, little of it is ever copied. Nothing is put among what is old from the start because its like has lived long: it
 * would keep half a run alive. There is a process for each core, so that one thread tidies up.
 */
export const SIMULATION_V8_FLAGS = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--no-allocation-site-pretenuring',
  '--single-threaded-gc',
];

/** A child's answer to a portion, or why there is none. */
type WorkerReply<TaskResult> = { result: TaskResult } | { error: string };

/** In a child process: does what the parent asks for, one portion after another, until the parent is gone. */
export function serveTasks<Task, TaskResult>(work: (task: Task) => TaskResult | Promise<TaskResult>): void {
  process.on('message', async (task: Task) => {
    let reply: WorkerReply<TaskResult>;
    try {
      reply = { result: await work(task) };
    } catch (error) {
      reply = { error: error instanceof Error ? `${error.name}: ${error.message}` : String(error) };
    }
    // Nobody waits for the answer when the parent has been killed.
    if (process.connected) process.send!(reply, undefined, undefined, () => {});
  });
}

/** Spreads work over child processes, a portion at a time. Throws when a child ends by itself. */
export async function runWorkerPool<Task, TaskResult>(options: WorkerPoolOptions<Task, TaskResult>): Promise<void> {
  const { signal } = options;
  if (signal?.aborted) return;
  // In a group of its own a child does not hear the terminal's Ctrl-C: the parent alone decides what it means.
  const children = Array.from({ length: options.jobs ?? availableParallelism() }, () =>
    fork(compiledEntry(options.entry), { serialization: 'advanced', detached: true, execArgv: SIMULATION_V8_FLAGS }),
  );
  const killAll = (exitSignal: NodeJS.Signals): void => {
    for (const child of children) child.kill(exitSignal);
  };
  const interrupt = (): void => killAll(options.abortSignal ?? 'SIGKILL');
  signal?.addEventListener('abort', interrupt);
  try {
    await Promise.all(children.map((child) => driveWorker(child, options)));
  } finally {
    signal?.removeEventListener('abort', interrupt);
    killAll('SIGKILL');
  }
}

function driveWorker<Task, TaskResult>(
  child: ChildProcess,
  options: WorkerPoolOptions<Task, TaskResult>,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const sendNextTask = (): void => {
      const task = options.next();
      if (task === undefined) child.disconnect();
      // A child that is gone is heard of by its exit.
      else child.send(task as object, () => {});
    };
    child.on('message', (reply: WorkerReply<TaskResult>) => {
      if (options.signal?.aborted && options.abortSignal === undefined) return;
      if ('error' in reply) return reject(new Error(reply.error));
      options.onResult(reply.result);
      sendNextTask();
    });
    child.on('error', reject);
    child.on('exit', (code, exitSignal) => {
      if (code === 0 || options.signal?.aborted) resolve();
      else reject(new Error(`a child process that runs scenarios ended with ${exitSignal ?? `code ${code}`}`));
    });
    sendNextTask();
  });
}
