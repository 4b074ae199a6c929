import { type ChildProcess, fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync, writeSync } from 'node:fs';
import { availableParallelism, devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { stepLimitSeconds } from '../hosts/sim/step-limit.js';
import { stopSimulationsWhen } from '../run/simulation-watch.js';
import { type Activity, beginActivity, observeActivities, setActivityDetail } from '../support/activity.js';
import { shareCommandCache } from '../support/files/command-cache.js';
import { openUnnamedFile } from '../support/files/unnamed-file.js';
import { importNatively } from '../support/import-file.js';
import { compiledEntry } from '../support/package-root.js';
import { createHangDetector, HANG_CHECK_MS, sampleProcessTree } from '../support/processes/hang-detector.js';
import { guardGroup, releaseGroup } from '../support/processes/process-groups.js';
import { withAllCores } from '../support/processes/shared-core.js';
import { NODE_LINK_FLAGS, SIMULATION_V8_FLAGS } from '../support/processes/v8-flags.js';
import { addSecrets, listSecrets, type Secret } from '../support/secrets/redact.js';
import { addSeenSecret, type SeenSecret, takeSeenSecrets } from '../support/secrets/seen-secrets.js';
import { runSlots } from './further-workers.js';
import type { PortableScenario } from './open-system.js';

/** A scenario, and the digest of its run in the programs' own processes. A worker must reproduce it before it hosts them. */
export interface KnownRun {
  scenario: PortableScenario;
  digest: string;
}

/**
 * A task with a `hosting` field asks for its Node.js programs to be hosted in the worker. Such a program may hang, crash the
 * worker, or need a process of its own. A new worker then repeats the task without that field, so `onTaskError` and
 * `onWorkerExit` receive only tasks that were not hosted.
 */
export interface WorkerPoolOptions<Task, TaskResult, Interim = TaskResult> {
  /** The worker's source file, relative to the package root. It must call `serveTasks`. */
  entry: string;
  /** Number of worker processes. Defaults to one per core. */
  jobs?: number;
  /** How many runs have not begun. With this, `jobs` is only a limit, and further workers start only if much work is left. */
  countRunsLeft?: (() => number) | undefined;
  /** Whether the workers may host Node.js programs. */
  isHosting?: boolean;
  /** Whether tasks may run in real time. If this process dies, their workers are left to stop what they have started. */
  isRealTime?: boolean;
  /** Whether a worker keeps something running until it ends, such as servers, so that it must not be passed on. */
  isPrivate?: boolean;
  /** Returns the next task, or undefined if none is left. A promise must resolve when `signal` is aborted. */
  next(): Task | undefined | Promise<Task | undefined>;
  onResult(result: TaskResult, task: Task): void;
  /** Receives what a worker passes to `sendInterimResult`. */
  onInterimResult?(result: Interim): void;
  /** Called when a hosted task has failed. It is repeated unless this returns false. */
  onHostingFailure?(problem: string): boolean;
  /** Called when `task` throws. A new worker takes over the remaining tasks. Without this callback, the pool throws. */
  onTaskError?(task: Task, error: string): void;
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
  /**
   * Asked on abort. If it returns true, the workers get no signal. Their simulations throw RunInterruptedError instead, and
   * their results are still accepted.
   */
  stopsSimulations?(): boolean;
}

/**
 * Further flags of a worker that hosts programs. V8's compilation cache would keep the modules of every
 * incarnation alive. A module survives its run anyway, and each full collection discards optimized code, so the first one comes late.
 */
const HOSTING_V8_FLAGS = ['--no-compilation-cache', '--initial-old-space-size=128'];

/** Each retry costs a new worker, so hosting stops if it fails more often than this. */
const MAX_RETRIED_SHARE = 0.05;
/** A check for a hang reads all of /proc, and most tasks are over within this share of their limit, which then counts as spent. */
const UNCHECKED_SHARE = 0.15;
/** A hosted program may leave a handle behind that keeps its worker from exiting. */
const EXIT_GRACE_MS = 5000;
/**
 * How long an interrupted worker gets to end its run. If it is killed, its reaper still runs the teardown. A simulation has no
 * teardown, and never sees the signal while a system file's code is in an endless loop.
 */
const INTERRUPT_GRACE_MS = { realTime: 60_000, simulated: 5000 };

type WorkerSettings = Pick<WorkerPoolOptions<unknown, unknown>, 'entry' | 'isHosting' | 'isRealTime'>;

/** A worker's result for a task with the secrets that it may quote, or the error that the task threw. */
type WorkerReply<TaskResult> = { result: TaskResult; secrets: Secret[]; seen: SeenSecret[] } | { error: string };
/** Before its reply, a worker may report that an activity has begun, or with undefined that the latest one has ended. */
type WorkerMessage<TaskResult, Interim> =
  WorkerReply<TaskResult> | { activity: Activity | undefined } | { detail: string | undefined } | { interim: Interim };

/** A worker that simulates handles neither signals nor messages. Its parent asks it to stop by writing to this unnamed file. */
const STOP_DESCRIPTOR = 4;
const stopFiles = new WeakMap<ChildProcess, number>();

type Work = (task: never) => unknown;

/** The `work` of the entry that was loaded last. */
let latestWork: Work | undefined;

/** Worker side: runs the parent's tasks one at a time until the parent disconnects. A spare worker loads further entries. */
export function serveTasks<Task, TaskResult>(work: (task: Task) => TaskResult | Promise<TaskResult>): void {
  const isServing = latestWork !== undefined;
  latestWork = work;
  if (isServing) return;
  const workByEntry = new Map<string, Work>();
  observeActivities(
    (activity) => {
      sendToParent({ activity });
      return () => sendToParent({ activity: undefined });
    },
    (detail) => sendToParent({ detail }),
  );
  stopSimulationsWhen(() => fstatSync(STOP_DESCRIPTOR).size > 0);
  process.on('message', async ({ entry, task }: { entry: string; task: never }) => {
    let reply: WorkerReply<unknown>;
    try {
      if (!workByEntry.has(entry)) {
        if (workByEntry.size > 0) await importNatively(compiledEntry(entry));
        workByEntry.set(entry, latestWork!);
      }
      reply = { result: await workByEntry.get(entry)!(task), secrets: listSecrets(), seen: takeSeenSecrets() };
    } catch (error) {
      reply = { error: error instanceof Error ? `${error.name}: ${error.message}` : String(error) };
    }
    // A timer that a user's checker has left behind may throw. After the reply, nothing would notice that.
    setTimeout(sendToParent, 0, reply);
  });
}

/** Worker side: sends what is known so far, because an interrupt may kill the worker before it has a result. */
export function sendInterimResult(interim: unknown): void {
  sendToParent({ interim });
}

function sendToParent(message: WorkerMessage<unknown, unknown>): void {
  // The parent may have been killed in the meantime.
  if (process.connected) process.send!(message, undefined, undefined, () => {});
}

/** The idle workers that pools have left, each with the settings that it was started with. */
const spares = new Map<ChildProcess, string>();
let spareScopes = 0;

/**
 * Lets the pools that run during `work` pass their workers on to each other. V8 takes seconds to optimize a new worker's code, and
 * an old one also keeps the processes of the user's programs.
 */
export async function withSharedWorkers<Result>(work: () => Promise<Result>): Promise<Result> {
  spareScopes++;
  try {
    return await work();
  } finally {
    if (--spareScopes === 0) await dismissSpareWorkers();
  }
}

async function dismissSpareWorkers(): Promise<void> {
  const children = [...spares.keys()];
  spares.clear();
  await Promise.all(children.map(dismiss));
}

function takeSpareWorker(kind: string): ChildProcess | undefined {
  const child = spares.keys().find((one) => spares.get(one) === kind && one.connected);
  if (child !== undefined) spares.delete(child);
  return child;
}

async function dismiss(child: ChildProcess): Promise<void> {
  if (child.connected) child.disconnect();
  const timer = setTimeout(() => child.kill('SIGKILL'), EXIT_GRACE_MS);
  if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  clearTimeout(timer);
}

function forkWorker({ entry, isHosting, isRealTime }: WorkerSettings): ChildProcess {
  const stopFile = openStopFile();
  // A worker in its own process group does not receive the terminal's Ctrl-C, so only the parent decides how to react.
  const child = fork(compiledEntry(entry), {
    serialization: 'advanced',
    detached: true,
    stdio: ['inherit', 'inherit', 'inherit', 'ipc', stopFile],
    // Under Jest, the default would lack the changes that a test has made.
    env: { ...process.env, ...shareCommandCache() },
    execArgv: [...SIMULATION_V8_FLAGS, ...(isHosting ? HOSTING_V8_FLAGS : []), ...NODE_LINK_FLAGS],
  });
  stopFiles.set(child, stopFile);
  child.on('exit', () => closeSync(stopFile));
  // A simulation blocks its event loop, so the worker would not notice that its parent was killed.
  if (!isRealTime && child.pid !== undefined) {
    guardGroup(child.pid);
    child.on('exit', () => releaseGroup(child.pid!));
  }
  return child;
}

/** Distributes tasks over worker processes, one task per worker at a time. */
export async function runWorkerPool<Task extends object, TaskResult, Interim = TaskResult>(
  options: WorkerPoolOptions<Task, TaskResult, Interim>,
): Promise<void> {
  const { signal, killSignal } = options;
  const kind = JSON.stringify([
    options.isHosting === true,
    options.isRealTime === true,
    process.cwd(),
    process.env,
    shareCommandCache(),
  ]);
  const children = new Set<ChildProcess>();
  const busy = new Set<ChildProcess>();
  let isClosed = false;
  let acceptsLateResults = killSignal !== undefined;
  let started = 0;
  let retried = 0;
  let hasStoppedHosting = false;
  const isStopped = (): boolean => isClosed || signal?.aborted === true;
  const killAll = (exitSignal: NodeJS.Signals, targets = children): void => {
    for (const child of targets) child.kill(exitSignal);
  };

  function startWorker(): ChildProcess {
    const child = takeSpareWorker(kind) ?? withAllCores(() => forkWorker(options));
    children.add(child);
    child.on('exit', forgetWorker);
    return child;
  }

  function forgetWorker(this: ChildProcess): void {
    children.delete(this);
  }

  async function takeTask(): Promise<Task | undefined> {
    const task = await options.next();
    started++;
    return task !== undefined && hasStoppedHosting ? withoutHosting(task) : task;
  }

  /** Keeps one worker busy until no task is left, and replaces it if it exits. */
  async function runSlot(): Promise<void> {
    let child: ChildProcess | undefined;
    let retry: Task | undefined;
    while (!isStopped()) {
      const task = retry ?? (await takeTask());
      retry = undefined;
      if (task === undefined || isStopped()) break;
      if (child === undefined || !child.connected || child.killed || !children.has(child)) child = startWorker();
      busy.add(child);
      const reply = await sendTask<TaskResult, Interim>(child, options.entry, task, options.onInterimResult);
      busy.delete(child);
      if (isClosed || (signal?.aborted && (!acceptsLateResults || 'cause' in reply))) break;
      if ('result' in reply) {
        addSecrets(reply.secrets);
        reply.seen.forEach(addSeenSecret);
        options.onResult(reply.result, task);
      } else if (isHosted(task)) {
        await dismiss(child);
        hasStoppedHosting ||= ++retried > started * MAX_RETRIED_SHARE;
        const problem = 'error' in reply ? reply.error : reply.cause;
        if (options.onHostingFailure?.(problem) !== false) retry = withoutHosting(task);
      } else if ('error' in reply) {
        if (options.onTaskError === undefined) throw new Error(reply.error);
        await dismiss(child);
        options.onTaskError(task, reply.error);
      } else if (options.onWorkerExit !== undefined) options.onWorkerExit(task, reply.cause);
      else throw new Error(`a worker process that runs scenarios exited with ${reply.cause}`);
    }
    if (child === undefined) return;
    const isSpare = spareScopes > 0 && !options.isRealTime && !options.isPrivate && !isStopped();
    if (!isSpare || !children.delete(child)) return dismiss(child);
    spares.set(child.off('exit', forgetWorker), kind);
  }

  function interrupt(): void {
    if (options.stopsSimulations?.()) {
      acceptsLateResults = true;
      for (const child of children) requestStop(child);
    } else killAll(killSignal ?? 'SIGKILL', busy);
    setTimeout(() => killAll('SIGKILL'), INTERRUPT_GRACE_MS[options.isRealTime ? 'realTime' : 'simulated']).unref();
  }

  signal?.addEventListener('abort', interrupt);
  try {
    const { jobs = availableParallelism(), countRunsLeft } = options;
    const ready = [...spares.values()].filter((one) => one === kind).length;
    await runSlots(runSlot, { jobs, ready, countRunsLeft });
  } finally {
    isClosed = true;
    signal?.removeEventListener('abort', interrupt);
    killAll('SIGKILL');
  }
}

/** Built-in nodes need no temporary folder, so a search must work without one. */
function openStopFile(): number {
  try {
    return openUnnamedFile(join(tmpdir(), `touchstone-stop-${randomUUID()}`));
  } catch {
    return openSync(devNull, 'r');
  }
}

function requestStop(child: ChildProcess): void {
  try {
    writeSync(stopFiles.get(child)!, '.');
  } catch {
    // The temporary folder is full or missing.
    child.kill('SIGKILL');
  }
}

function isHosted(task: object): boolean {
  return 'hosting' in task && task.hosting !== undefined;
}

function withoutHosting<Task>(task: Task): Task {
  return { ...task, hosting: undefined };
}

/** Returns the worker's reply, or the cause of its exit if that comes first. */
function sendTask<TaskResult, Interim>(
  child: ChildProcess,
  entry: string,
  task: object,
  onInterimResult: ((result: Interim) => void) | undefined,
): Promise<WorkerReply<TaskResult> | { cause: string }> {
  return new Promise((resolve, reject) => {
    const startTimer = () => (isHosted(task) ? killWhenHung(child, 1000 * stepLimitSeconds()) : undefined);
    let timer = startTimer();
    const activityEnds: (() => void)[] = [];
    const onMessage = (message: WorkerMessage<TaskResult, Interim>): void => {
      if ('interim' in message) onInterimResult?.(message.interim);
      else if ('detail' in message) setActivityDetail(message.detail, child);
      else if (!('activity' in message)) finish(message);
      else if (message.activity === undefined) activityEnds.pop()?.();
      else {
        activityEnds.push(beginActivity(message.activity));
        // A task may have many runs, and one that begins shows that the earlier ones did not hang.
        clearInterval(timer);
        timer = startTimer();
      }
    };
    const finish = (outcome: WorkerReply<TaskResult> | { cause: string }): void => {
      // A reply can arrive after the exit event. Its task is about to be reported as lost, so it must not count twice.
      child.off('message', onMessage).off('exit', onExit).off('error', reject);
      clearInterval(timer);
      for (const end of activityEnds) end();
      setActivityDetail(undefined, child);
      resolve(outcome);
    };
    const onExit = (code: number | null, signal: string | null): void => finish({ cause: signal ?? `code ${code}` });
    child.on('message', onMessage).on('exit', onExit).on('error', reject);
    // Send errors are ignored: the exit handler reports a worker that has died.
    child.send({ entry, task }, () => {});
  });
}

/**
 * Kills a worker that computes or sleeps for `limitMs`. Waiting for a CPU does not count. Nor does the work of the processes that
 * it starts, which have hang detectors of their own.
 */
function killWhenHung(child: ChildProcess, limitMs: number): NodeJS.Timeout {
  const uncheckedTicks = Math.floor((UNCHECKED_SHARE * limitMs) / HANG_CHECK_MS);
  const check = createHangDetector(limitMs - uncheckedTicks * HANG_CHECK_MS, false, () => {
    const tree = sampleProcessTree(child.pid!);
    return tree && { cpuMs: tree.rootCpuMs, isRunnable: tree.isRunnable };
  });
  let ticks = 0;
  const isHung = () => ++ticks > uncheckedTicks && check() !== undefined;
  return setInterval(() => isHung() && child.kill('SIGKILL'), HANG_CHECK_MS).unref();
}
