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
  /**
   * Called when a worker exits before it has finished `task`. `cause` is a signal or an exit code, such as "SIGKILL" or
   * "code 1". A new worker takes over the remaining tasks. Without this callback, the pool throws.
   */
  onWorkerExit?(task: Task, cause: string): void;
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

/** Distributes tasks over worker processes, one task per worker at a time. */
export async function runWorkerPool<Task, TaskResult>(options: WorkerPoolOptions<Task, TaskResult>): Promise<void> {
  const { signal } = options;
  const children: ChildProcess[] = [];
  let isClosed = false;
  const next = (): Task | undefined => (isClosed || signal?.aborted ? undefined : options.next());
  const killAll = (exitSignal: NodeJS.Signals): void => {
    for (const child of children) child.kill(exitSignal);
  };
  /** Keeps one worker busy until no task is left, and replaces it if it exits. */
  async function runSlot(): Promise<void> {
    for (let task = next(); task !== undefined; task = next()) {
      // A worker in its own process group does not receive the terminal's Ctrl-C, so only the parent decides how to react.
      const child = fork(compiledEntry(options.entry), {
        serialization: 'advanced',
        detached: true,
        execArgv: SIMULATION_V8_FLAGS,
      });
      children.push(child);
      const lost = await driveWorker(child, task, { ...options, next });
      if (lost === undefined || isClosed || signal?.aborted) return;
      if (options.onWorkerExit === undefined)
        throw new Error(`a worker process that runs scenarios exited with ${lost.cause}`);
      options.onWorkerExit(lost.task, lost.cause);
    }
  }
  const interrupt = (): void => killAll(options.killSignal ?? 'SIGKILL');
  signal?.addEventListener('abort', interrupt);
  try {
    await Promise.all(Array.from({ length: options.jobs ?? availableParallelism() }, runSlot));
  } finally {
    isClosed = true;
    signal?.removeEventListener('abort', interrupt);
    killAll('SIGKILL');
  }
}

/** Sends tasks to a worker until none is left. If the worker exits first, returns the task that it did not finish. */
function driveWorker<Task, TaskResult>(
  child: ChildProcess,
  firstTask: Task,
  options: WorkerPoolOptions<Task, TaskResult>,
): Promise<{ task: Task; cause: string } | undefined> {
  return new Promise((resolve, reject) => {
    let current: Task | undefined;
    const send = (task: Task | undefined): void => {
      current = task;
      // Send errors are ignored: the exit handler reports a worker that has died.
      if (task !== undefined) child.send(task as object, () => {});
      else if (child.connected) child.disconnect();
    };
    const onReply = (reply: WorkerReply<TaskResult>): void => {
      if (options.signal?.aborted && options.killSignal === undefined) return;
      if ('error' in reply) {
        reject(new Error(reply.error));
        return;
      }
      options.onResult(reply.result);
      send(options.next());
    };
    child.on('message', onReply);
    child.on('error', reject);
    child.on('exit', (code, exitSignal) => {
      // A reply can arrive after the exit event. Its task is about to be reported as lost, so it must not count twice.
      child.off('message', onReply);
      resolve(current === undefined ? undefined : { task: current, cause: exitSignal ?? `code ${code}` });
    });
    send(firstTask);
  });
}
