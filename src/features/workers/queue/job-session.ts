import { setMaxListeners } from 'node:events';
import { ErrorCode, type JsMsg, type NatsError } from 'nats';
import { runWorkerPool } from '../../../run/worker-pool.js';
import { createCondition } from './condition.js';
import type { QueueConnection } from './connection.js';
import { FIRST_ISOLATED_DELIVERY, MAX_DELIVERIES, PROGRESS_SIGNAL_MS } from './limits.js';
import { decodeQueueMessage, MAX_REASON_LENGTH } from './messages.js';
import { namesOfJob, TASK_CONSUMER } from './names.js';
import { pauseFor, type RetryLimits, untilAborted } from './retry.js';
import type { TaskOutput, TaskReporter } from './task-reporter.js';

/** How a worker runs the tasks of a job that it has admitted. */
export interface AdmittedWork<Task extends object = object, TaskResult = unknown> {
  /** The source file of the child processes, which calls `serveTasks`. */
  entry: string;
  /** What the job runs, for the worker's messages. */
  title?: string;
  /** The number of tasks. */
  tasks: number;
  /** Returns a new object for the child process. */
  createTask(index: number): Task;
  toOutput(result: TaskResult): TaskOutput;
  /** A task whose result the coordinator knows. The worker runs it before it fetches any other. */
  trial?: { task: Task; findRefusal(result: TaskResult): string | undefined } | undefined;
  /** Returns the name of a file that has changed since the admission, if there is one. */
  findChangedFile?(): string | undefined;
}

export interface JobSessionOptions {
  connection: QueueConnection;
  id: string;
  work: AdmittedWork;
  report: TaskReporter;
  /** The number of child processes. */
  cores: number;
  /** Kills the child processes and returns their tasks. */
  signal: AbortSignal;
  /** Returns true if the coordinator has ended the job, and so reads no more reports. */
  isOver(): boolean;
  /** If it returns true, the session fetches no more tasks and ends when its tasks have. */
  shouldLeave(isQueueEmpty: boolean): boolean;
  /** Called before a task runs. If it returns false, the session returns its tasks and ends. */
  isStillAdmitted(): boolean;
  onDone(): void;
  notify(notice: string): void;
}

interface HeldTask {
  message: JsMsg;
  index: number;
  startedAt?: number;
}

/** The tasks on their way from the fetch loop through the child processes. */
interface TaskBuffer {
  /** Those that wait for a child process. */
  ready: HeldTask[];
  /** By the object that the child process got. */
  running: Map<object, HeldTask>;
  lastTaskMs: number;
  /** False once no further task will be added. */
  isFetching: boolean;
}

type SessionControl = ReturnType<typeof createSessionControl>;
type HeldTasks = ReturnType<typeof createHeldTasks>;
type TaskEnding = Omit<Parameters<TaskReporter>[0], 'index'>;

const FETCH_WAIT_MS = 1000;
/** Longer tasks are not fetched ahead: the round trip is negligible for them, and another worker may be idle. */
const PREFETCH_BELOW_MS = 1000;
const RETURN_TIMEOUT_MS = 2000;
/** Gives other workers the chance to take a task that has failed here. */
const REDELIVERY_DELAY_MS = 250;

/** Runs a job's tasks in child processes, which stay alive between tasks. This process only talks to the server. */
export async function runJobSession(options: JobSessionOptions): Promise<void> {
  const control = createSessionControl(options.signal);
  const held = createHeldTasks(options, control);
  const buffer: TaskBuffer = { ready: [], running: new Map(), lastTaskMs: Infinity, isFetching: true };
  const timer = setInterval(() => {
    for (const { message } of held.tasks) acknowledge(options.connection, () => message.working());
  }, PROGRESS_SIGNAL_MS);
  const fetching = fetchTasks(options, control, held, buffer).catch(control.fail);
  await runChildren(options, control, held, buffer).catch(control.fail);
  await control.until(() => held.tasks.size === 0);
  await held.returnTasks();
  // The last fetch may still bring a task.
  await fetching;
  await held.returnTasks();
  clearInterval(timer);
  control.throwIfFailed();
}

/** Lets the concurrent parts of a session wait for each other, and stop together. */
function createSessionControl(outerSignal: AbortSignal) {
  const stopper = new AbortController();
  const signal = AbortSignal.any([outerSignal, stopper.signal]);
  const changed = createCondition();
  let failure: unknown;
  setMaxListeners(0, signal);
  signal.addEventListener('abort', () => changed.notify());
  return {
    signal,
    notify: changed.notify,
    /** Also returns when the session stops. */
    until: (isMet: () => boolean) => changed.until(() => signal.aborted || isMet()),
    stop: () => stopper.abort(),
    /** An error after the stop only results from it, and is dropped. */
    fail(error: unknown): void {
      if (!signal.aborted) failure = error;
      stopper.abort();
    },
    throwIfFailed(): void {
      if (failure !== undefined) throw failure;
    },
  };
}

/** Keeps every task that has been fetched, until its report is stored and its message is acknowledged. */
function createHeldTasks(options: JobSessionOptions, control: SessionControl) {
  const held = new Set<HeldTask>();

  /** Stores the report in the background, while the child process starts its next task. */
  function finish(task: HeldTask, report: TaskEnding): void {
    reportTask(task, report, { signal: control.signal, timeoutMs: Infinity }).catch(control.fail);
  }

  /** The acknowledgement follows the report, so a crash in between repeats the task and never loses it. */
  async function reportTask(task: HeldTask, report: TaskEnding, limits: RetryLimits): Promise<void> {
    await options.report({ ...report, index: task.index }, limits);
    acknowledge(options.connection, () =>
      report.type === 'failed' ? task.message.nak(REDELIVERY_DELAY_MS) : task.message.ack(),
    );
    held.delete(task);
    control.notify();
  }

  /** A negative acknowledgement would use up a delivery, so the coordinator queues a new message instead. */
  async function returnTasks(): Promise<void> {
    const limits = { signal: AbortSignal.timeout(RETURN_TIMEOUT_MS), timeoutMs: RETURN_TIMEOUT_MS };
    setMaxListeners(0, limits.signal);
    const tasks = options.isOver() ? [] : [...held];
    // The server redelivers a task that cannot be returned.
    await Promise.allSettled(tasks.map((task) => reportTask(task, { type: 'returned' }, limits)));
    held.clear();
  }

  return { tasks: held, finish, returnTasks };
}

/** Fills the buffer from the work queue, until the session stops or should leave the job. */
async function fetchTasks(
  options: JobSessionOptions,
  control: SessionControl,
  held: HeldTasks,
  buffer: TaskBuffer,
): Promise<void> {
  const { signal, until } = control;
  const { ready, running } = buffer;
  const { cores, work, shouldLeave } = options;
  const load = (): number => ready.length + running.size;
  const capacity = (): number => cores + (buffer.lastTaskMs < PREFETCH_BELOW_MS ? Math.ceil(cores / 4) : 0);
  for (let isQueueEmpty = false; ;) {
    // Results pile up among the held tasks while the server is unavailable.
    await until(() => load() < capacity() && held.tasks.size < 4 * cores);
    if (signal.aborted || shouldLeave(isQueueEmpty && load() === 0)) break;
    const message = await fetchOne(options, signal);
    isQueueEmpty = message === undefined;
    if (message === undefined) continue;
    const index = decodeQueueMessage('task', message.data)?.index;
    if (index === undefined || index >= work.tasks) {
      acknowledge(options.connection, () => message.ack());
      continue;
    }
    const task = { message, index };
    held.tasks.add(task);
    const { deliveryCount } = message.info;
    if (deliveryCount > MAX_DELIVERIES) {
      held.finish(task, { type: 'exhausted' });
      continue;
    }
    const isIsolated = deliveryCount >= FIRST_ISOLATED_DELIVERY;
    if (isIsolated) await until(() => held.tasks.size === 1);
    if (!options.isStillAdmitted()) control.stop();
    ready.push(task);
    control.notify();
    if (isIsolated) await until(() => load() === 0);
  }
  buffer.isFetching = false;
  control.notify();
}

/** Returns undefined if no task arrives in time, for whatever reason. */
async function fetchOne(
  { connection, id, isOver }: JobSessionOptions,
  signal: AbortSignal,
): Promise<JsMsg | undefined> {
  try {
    const pull = connection.js.pull(namesOfJob(id).taskStream, TASK_CONSUMER, FETCH_WAIT_MS);
    return await untilAborted(pull, signal).catch((error) => {
      if (signal.aborted && !isOver()) return pull;
      throw error;
    });
  } catch (error) {
    if ((error as NatsError).code !== ErrorCode.JetStream408RequestTimeout) await pauseFor(200, signal);
    return undefined;
  }
}

/** Runs the tasks of the buffer in child processes, and reports how each has ended. */
function runChildren(
  { work, cores, notify, onDone }: JobSessionOptions,
  control: SessionControl,
  held: HeldTasks,
  buffer: TaskBuffer,
): Promise<void> {
  const { signal, until } = control;
  const { ready, running } = buffer;

  async function nextChildTask(): Promise<object | undefined> {
    while (!signal.aborted && (buffer.isFetching || ready.length > 0)) {
      const task = ready.shift();
      if (task !== undefined) {
        const childTask = work.createTask(task.index);
        task.startedAt = performance.now();
        running.set(childTask, task);
        return childTask;
      }
      await until(() => ready.length > 0 || !buffer.isFetching);
    }
    return undefined;
  }

  function release(childTask: object): HeldTask {
    const task = running.get(childTask)!;
    running.delete(childTask);
    buffer.lastTaskMs = performance.now() - task.startedAt!;
    control.notify();
    return task;
  }

  const onFailure = (childTask: object, cause: string): void => {
    notify(`A range failed: ${cause}.`);
    held.finish(release(childTask), { type: 'failed', cause: cause.slice(0, MAX_REASON_LENGTH) });
  };
  return runWorkerPool<object, unknown>({
    entry: work.entry,
    jobs: cores,
    signal,
    next: () => nextChildTask(),
    onResult: (result, childTask) => {
      // The task may have run the changed code, so it is returned, and the job must be admitted again.
      if (work.findChangedFile?.() !== undefined) return control.stop();
      held.finish(release(childTask), { type: 'done', ...work.toOutput(result) });
      onDone();
    },
    onWorkerExit: (childTask, cause) => onFailure(childTask, `the simulating process exited with ${cause}`),
    onTaskError: onFailure,
  });
}

function acknowledge({ nats }: QueueConnection, send: () => void): void {
  if (!nats.isClosed()) send();
}
