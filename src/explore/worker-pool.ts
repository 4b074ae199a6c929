import { type ChildProcess, fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { compiledEntry } from '../support/package-root.js';

export interface WorkerPoolOptions<Task, TaskResult> {
  /** The worker's source file, relative to the package root. It must call `serveTasks`. */
  entry: string;
  /** Number of worker processes. Defaults to one per core. */
  jobs?: number;
  /** Returns the next task, or undefined if none is left. */
  next(): Task | undefined;
  onResult(result: TaskResult): void;
  /** Stops the pool. Results that were already delivered remain valid. */
  signal?: AbortSignal;
  /**
   * The process signal sent to workers on abort. With SIGINT their results are still accepted. By default they are
   * killed at once.
   */
  killSignal?: 'SIGINT';
}

/**
 * V8 flags for a process that simulates many runs in a row. All objects of one run are garbage when the next starts, so
 * with a young generation that fits several runs, little is ever copied. Pretenuring is off, because objects allocated
 * directly in the old generation would keep half a run alive. There is one process per core, so the garbage collector
 * uses a single thread.
 */
export const SIMULATION_V8_FLAGS = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--no-allocation-site-pretenuring',
  '--single-threaded-gc',
];

/** A worker's result for a task, or the error that the task threw. */
type WorkerReply<TaskResult> = { result: TaskResult } | { error: string };

/** Worker side: runs the parent's tasks one at a time until the parent disconnects. */
export function serveTasks<Task, TaskResult>(work: (task: Task) => TaskResult | Promise<TaskResult>): void {
  process.on('message', async (task: Task) => {
    let reply: WorkerReply<TaskResult>;
    try {
      reply = { result: await work(task) };
    } catch (error) {
      reply = { error: error instanceof Error ? `${error.name}: ${error.message}` : String(error) };
    }
    // The parent may have been killed in the meantime.
    if (process.connected) process.send!(reply, undefined, undefined, () => {});
  });
}

/** Distributes tasks over worker processes, one task per worker at a time. Throws if a worker exits unexpectedly. */
export async function runWorkerPool<Task, TaskResult>(options: WorkerPoolOptions<Task, TaskResult>): Promise<void> {
  const { signal } = options;
  if (signal?.aborted) return;
  // A worker in its own process group does not receive the terminal's Ctrl-C, so only the parent decides how to react.
  const children = Array.from({ length: options.jobs ?? availableParallelism() }, () =>
    fork(compiledEntry(options.entry), { serialization: 'advanced', detached: true, execArgv: SIMULATION_V8_FLAGS }),
  );
  const killAll = (exitSignal: NodeJS.Signals): void => {
    for (const child of children) child.kill(exitSignal);
  };
  const interrupt = (): void => killAll(options.killSignal ?? 'SIGKILL');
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
      // Send errors are ignored: the exit handler reports a worker that has died.
      else child.send(task as object, () => {});
    };
    child.on('message', (reply: WorkerReply<TaskResult>) => {
      if (options.signal?.aborted && options.killSignal === undefined) return;
      if ('error' in reply) return reject(new Error(reply.error));
      options.onResult(reply.result);
      sendNextTask();
    });
    child.on('error', reject);
    child.on('exit', (code, exitSignal) => {
      if (code === 0 || options.signal?.aborted) resolve();
      else reject(new Error(`a worker process that runs scenarios exited with ${exitSignal ?? `code ${code}`}`));
    });
    sendNextTask();
  });
}
