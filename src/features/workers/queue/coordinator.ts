import type { ClaimedJob } from './claim-job.js';
import type { QueueConnection } from './connection.js';
import { createJobLog, type JobLog } from './job-log.js';
import { announceJob, type JobPresence } from './job-presence.js';
import { decodeQueueJson, encodeQueueJson, type JobCheckpoint } from './messages.js';
import { CHECKPOINT_OBJECT } from './names.js';
import { QueueError } from './queue-error.js';
import { pauseFor, type RetryLimits } from './retry.js';
import { createTaskLedger, type TaskLedger } from './task-ledger.js';
import type { WorkerCount } from './worker-roster.js';

/** What a kind of job does with its tasks. Each task gets one `accept` that succeeds or one `giveUp`, in order. */
export interface TaskHandler {
  /** The number of tasks, or an upper bound. */
  tasks: number;
  /** The first task that a restored checkpoint does not cover. */
  firstTask?: number;
  /** Counts a result. If it is invalid, returns the problem as a clause, and the task runs again. */
  accept(index: number, result: unknown, worker: string): string | undefined | Promise<string | undefined>;
  /** Records that a task has no result. `reason` is a clause. */
  giveUp(index: number, reason: string): void;
  /** If it returns false, no new task starts, and the job ends when those that workers have fetched are done. */
  shouldIssue?(): boolean;
  /** If it returns true, the job ends at once. */
  isStopped?(): boolean;
  /** Returns the state for a checkpoint, as JSON. Without it, the server keeps all results until the job ends. */
  snapshot?(): unknown;
  onProgress?(progress: QueueProgress): void;
}

export interface QueueProgress extends WorkerCount {
  /** Tasks that are done, but wait for an earlier one. */
  buffered: number;
}

export interface JobEnding {
  /** The tasks from this index on were never queued or were withdrawn, and got no `giveUp`. */
  issued: number;
  /** Why the job ended before its tasks did, as a clause. */
  unfinished?: string;
  /** True if the job must stay on the server, so that the same command can resume it. */
  isResumable: boolean;
}

export interface CoordinatorOptions {
  signal: AbortSignal;
  /** How long to wait without any worker. */
  waitMs: number;
  limits: RetryLimits;
  notify(notice: string): void;
  /** Called when the job has had no worker for a few seconds. */
  onNoWorkers(count: WorkerCount): void;
}

const POLL_MS = 100;
const LOST_TASK_CHECK_MS = 2000;
const CHECKPOINT_MS = 5000;
const NO_WORKERS_NOTICE_MS = 3000;
/** If every task fails, a job of a billion seeds would otherwise never end. */
const MAX_GIVEN_UP = 100;

function endingOf({ kind, message, failure }: QueueError): Omit<JobEnding, 'issued'> {
  return kind === 'lost'
    ? { unfinished: 'the NATS server no longer has the job, so the same command starts it again', isResumable: false }
    : { unfinished: failure === undefined ? message : `the coordinator could not ${failure}`, isResumable: true };
}

/** Queues the tasks of a job and collects their results. */
export async function runCoordinator(
  connection: QueueConnection,
  job: ClaimedJob,
  handler: TaskHandler,
  options: CoordinatorOptions,
): Promise<JobEnding> {
  const log = createJobLog(connection, job.id, options.limits);
  const ledger = createTaskLedger(handler.tasks, handler.firstTask);
  const reader = createReportReader(log, ledger);
  const settler = createTaskSettler(job, ledger, handler, options);
  const checkWorkers = createWorkerCheck(options);
  const checkpoints = createCheckpointWriter(job, log, ledger, handler, options.limits);

  async function collect(presence: JobPresence): Promise<Omit<JobEnding, 'issued'>> {
    /** The recent peak of reports per poll. */
    let pace = 0;
    if (job.isResumed) await reader.adoptQueue();
    for (;;) {
      const reports = await reader.recordReports();
      while (ledger.peek() !== undefined && !handler.isStopped?.()) await settler.settleNext();
      const count = presence.countWorkers();
      handler.onProgress?.({ ...count, buffered: ledger.received });
      if (presence.isSuperseded()) return { unfinished: 'another coordinator took over the job', isResumable: true };
      if (handler.isStopped?.()) return { isResumable: false };
      // The queue must last until the next poll, even if the tasks are very short.
      pace = Math.max(reports, 0.9 * pace);
      if (handler.shouldIssue?.() ?? true) ledger.issue(2 + 2 * count.cores + Math.floor(3 * pace));
      // Without a worker, a search for a given time must not end as if it had taken place.
      else if (count.workers > 0 && ledger.settled > 0) ledger.withdraw((await log.readDeliveries()).delivered);
      if (ledger.settled === ledger.issued) return { isResumable: false };
      if (settler.countGivenUp() >= MAX_GIVEN_UP)
        return { unfinished: 'too many ranges were given up', isResumable: false };
      const obstacle = presence.describeFullStore() ?? checkWorkers(count, reports);
      if (obstacle !== undefined) return { unfinished: obstacle, isResumable: true };
      await Promise.all(
        ledger.listUnqueued().map(async (index) => ledger.markQueued(index, await log.publishTask(index))),
      );
      if (checkpoints.isDue()) await checkpoints.save(settler.takeSpentObjects);
      await pauseFor(POLL_MS, options.signal);
    }
  }

  const presence = announceJob(connection, job.id, options.notify);
  let ending: Omit<JobEnding, 'issued'> = { isResumable: false };
  try {
    ending = await collect(presence);
  } catch (error) {
    const isInterrupted = options.signal.aborted;
    if (!isInterrupted && !(error instanceof QueueError)) throw error;
    ending = isInterrupted
      ? { unfinished: 'the job was interrupted', isResumable: true }
      : endingOf(error as QueueError);
  } finally {
    // A new job that no worker has served is not worth resuming, but it cannot be removed without the server.
    const isEmpty = !job.isResumed && ledger.settled + ledger.received + presence.countWorkers().workers === 0;
    if (isEmpty && connection.isConnected() && !presence.isSuperseded()) ending.isResumable = false;
    presence.stop(ending.isResumable ? 'paused' : 'over');
  }
  if (ending.unfinished !== undefined) await settler.settleRest(ending.unfinished);
  return { ...ending, issued: ledger.issued };
}

/** Reads the workers' reports from the server into the ledger. */
function createReportReader(log: JobLog, ledger: TaskLedger) {
  /** The last sequence number that an earlier coordinator used in the work queue. */
  let inheritedUpTo: number | undefined;
  let nextLostCheckAt = 0;

  /** Takes over the tasks that an earlier coordinator has queued. */
  async function adoptQueue(): Promise<void> {
    const { sequence, index } = await log.readLastTask();
    inheritedUpTo = sequence;
    if (index !== undefined) ledger.adopt(index, sequence);
  }

  /** Returns the number of new reports. */
  async function recordReports(): Promise<number> {
    const isCheckDue = performance.now() >= nextLostCheckAt;
    if (isCheckDue) nextLostCheckAt = performance.now() + LOST_TASK_CHECK_MS;
    const ackFloor = isCheckDue ? (await log.readDeliveries()).ackFloor : undefined;
    const count = await log.readReports((report, sequence) => {
      if (inheritedUpTo !== undefined) ledger.adopt(report.index, inheritedUpTo);
      ledger.record(report, sequence);
    });
    if (ackFloor !== undefined) ledger.requeueLost(ackFloor);
    return count;
  }

  return { adoptQueue, recordReports };
}

/** Passes the results in the ledger to the handler, in the order of their tasks. */
function createTaskSettler(job: ClaimedJob, ledger: TaskLedger, handler: TaskHandler, options: CoordinatorOptions) {
  let givenUp = 0;
  /** Large results that have been counted, and can be deleted after the next checkpoint. */
  const spentObjects: string[] = [];

  async function settleNext(): Promise<void> {
    const { index, type, worker, result, object } = ledger.peek()!.report;
    let reason = ledger.describeExhaustion();
    if (type === 'done') {
      const stored = object === undefined ? undefined : await job.objects.get(object, options.limits);
      const problem = await handler.accept(index, object === undefined ? result : decodeQueueJson(stored), worker);
      if (object !== undefined && handler.snapshot !== undefined) spentObjects.push(object);
      if (problem === undefined) return ledger.settle();
      options.notify(`Worker ${worker} sent an invalid result: ${problem}.`);
      if (ledger.reject()) return;
      reason = `a range was given up after repeated invalid results (${problem})`;
    }
    givenUp++;
    handler.giveUp(index, reason);
    ledger.settle();
  }

  /** Counts the results that wait behind a missing one, as far as that is possible without the server. */
  async function settleRest(reason: string): Promise<void> {
    for (; ledger.settled < ledger.issued; ledger.settle()) {
      const { type, result, worker } = ledger.peek()?.report ?? {};
      try {
        if (type === 'done' && (await handler.accept(ledger.settled, result, worker!)) === undefined) continue;
      } catch (error) {
        if (!options.signal.aborted && !(error instanceof QueueError)) throw error;
      }
      handler.giveUp(ledger.settled, type === 'exhausted' ? ledger.describeExhaustion() : reason);
    }
  }

  return { settleNext, settleRest, countGivenUp: () => givenUp, takeSpentObjects: () => spentObjects.splice(0) };
}

/** Returns a function for each poll, which returns the reason to stop if the job has had no worker for too long. */
function createWorkerCheck({ waitMs, onNoWorkers }: CoordinatorOptions) {
  let lastWorkerAt = performance.now();
  let hasWarned = false;
  return (count: WorkerCount, reports: number): string | undefined => {
    const now = performance.now();
    if (count.workers + count.waiting + reports > 0) {
      lastWorkerAt = now;
      hasWarned = false;
    }
    const idleMs = now - lastWorkerAt;
    if (!hasWarned && idleMs >= Math.min(waitMs, NO_WORKERS_NOTICE_MS)) {
      hasWarned = true;
      onNoWorkers(count);
    }
    if (idleMs < waitMs) return undefined;
    return count.refused > 0 ? 'every worker refused the job' : `no worker was connected for ${waitMs / 1000} s`;
  };
}

/** Saves the handler's state on the server from time to time, and deletes the reports and results that it covers. */
function createCheckpointWriter(
  job: ClaimedJob,
  log: JobLog,
  ledger: TaskLedger,
  handler: TaskHandler,
  limits: RetryLimits,
) {
  let nextCheckpointAt = performance.now() + CHECKPOINT_MS;

  async function save(takeSpentObjects: () => string[]): Promise<void> {
    if (handler.snapshot === undefined) return;
    const startedAt = performance.now();
    const checkpoint: JobCheckpoint = { settled: ledger.settled, state: handler.snapshot() };
    await job.objects.put(CHECKPOINT_OBJECT, encodeQueueJson(checkpoint), limits);
    await log.purgeReports(ledger.firstNeededReport(log.nextReport));
    await Promise.all(takeSpentObjects().map((object) => job.objects.delete(object, limits)));
    const now = performance.now();
    // The state of a long job reaches megabytes, and saving it must remain a small share of the time.
    nextCheckpointAt = now + Math.max(CHECKPOINT_MS, 50 * (now - startedAt));
  }

  return { save, isDue: () => performance.now() >= nextCheckpointAt };
}
