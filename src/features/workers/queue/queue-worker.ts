import { randomUUID } from 'node:crypto';
import { discardCommandCache } from '../../../support/files/command-cache.js';
import { createCondition } from './condition.js';
import type { QueueConnection } from './connection.js';
import { type AnnouncedJob, createJobDirectory } from './job-directory.js';
import { openJobObjects } from './job-objects.js';
import { type AdmittedWork, runJobSession } from './job-session.js';
import { runJobTrial } from './job-trial.js';
import { HEARTBEAT_MS } from './limits.js';
import { decodeQueueMessage, type JobRecord, MAX_REASON_LENGTH, type WorkerStatus } from './messages.js';
import { ANNOUNCEMENT_SUBJECT, GREETING_SUBJECT, namesOfJob, RECORD_OBJECT, shortJobId } from './names.js';
import { QueueError } from './queue-error.js';
import { createTaskReporter } from './task-reporter.js';

export interface QueueWorkerOptions {
  name: string;
  cores: number;
  /** Decides whether this worker may run a job. The record comes from the queue, and must be validated. */
  admit(record: JobRecord): AdmittedWork | { refusal: string };
  signal: AbortSignal;
  notify(notice: string): void;
  /** Called every second with the current job's label and the number of ranges done for it. */
  onProgress(current: { label: string; done: number } | undefined): void;
}

interface CurrentJob {
  job: AnnouncedJob;
  stopper: AbortController;
  /** Set once the worker has admitted the job. */
  label?: string;
  done: number;
}

/** What serving one job needs from the worker's loop over all jobs. */
interface WorkerActions {
  publishStatus(job: AnnouncedJob): void;
  refuse(job: AnnouncedJob, refusal: string): void;
  /** Returns true if another job waits for this worker. */
  hasOther(job: AnnouncedJob, now: number): boolean;
}

/** If several jobs wait, the worker moves on to the next after this time. */
const TIME_SLICE_MS = 30_000;
/** The node's files may change during a job, so the admission is repeated before a task if it is older than this. */
const ADMISSION_MS = 1000;

/** Serves the announced jobs, one at a time, until it is interrupted. Throws QueueError if the login is revoked. */
export async function runQueueWorker(connection: QueueConnection, options: QueueWorkerOptions): Promise<void> {
  const id = randomUUID();
  const directory = createJobDirectory();
  const changed = createCondition();
  let current: CurrentJob | undefined;

  function onAnnouncement(data: Uint8Array): void {
    const announcement = decodeQueueMessage('announcement', data);
    if (announcement === undefined) return;
    if (directory.record(announcement, performance.now()) || announcement.state !== 'running') tick();
  }

  function tick(): void {
    const jobs = directory.list(performance.now());
    if (current !== undefined && (!jobs.includes(current.job) || connection.nats.isClosed())) current.stopper.abort();
    for (const job of jobs) publishStatus(job);
    options.onProgress(current?.label === undefined ? undefined : { label: current.label, done: current.done });
    changed.notify();
  }

  function publishStatus(job: AnnouncedJob, given?: 'left'): void {
    const { name, cores } = options;
    const isServing = current?.job === job && current.label !== undefined;
    const state = given ?? (job.refusal !== undefined ? 'refused' : isServing ? 'serving' : 'waiting');
    const refusal = job.refusal?.slice(0, MAX_REASON_LENGTH);
    const status: WorkerStatus = { id, name, cores, state, refusal, isStoreFull: job.isStoreFull };
    connection.broadcast(namesOfJob(job.id).statusSubject, status);
  }

  async function visit(job: AnnouncedJob): Promise<void> {
    current = { job, stopper: new AbortController(), done: 0 };
    const signal = AbortSignal.any([options.signal, current.stopper.signal]);
    try {
      await serveJob(
        connection,
        current,
        { ...options, signal },
        { publishStatus, refuse, hasOther: directory.hasOther },
      );
    } catch (error) {
      if (error instanceof QueueError) refuse(job, error.message, error.kind === 'full');
      else if (!signal.aborted) throw error;
    } finally {
      job.visitedAt = performance.now();
      current = undefined;
      // The files of the next job may have been edited.
      discardCommandCache();
    }
  }

  function refuse(job: AnnouncedJob, refusal: string, isStoreFull = false): void {
    if (job.refusal !== refusal) options.notify(`Refusing job ${shortJobId(job.id)}: ${refusal}`);
    job.refusal = refusal;
    job.isStoreFull = isStoreFull;
    publishStatus(job);
  }

  const subscription = connection.nats.subscribe(ANNOUNCEMENT_SUBJECT, {
    callback: (error, message) => void (error ?? onAnnouncement(message.data)),
  });
  connection.broadcast(GREETING_SUBJECT, {});
  const timer = setInterval(tick, HEARTBEAT_MS);
  options.signal.addEventListener('abort', () => changed.notify());
  const isEnding = (): boolean => options.signal.aborted || connection.nats.isClosed() || subscription.isClosed();
  try {
    while (!isEnding()) {
      const job = directory.choose(performance.now());
      if (job !== undefined) await visit(job);
      else await changed.until(() => isEnding() || directory.choose(performance.now()) !== undefined);
    }
  } finally {
    clearInterval(timer);
    for (const job of directory.list(performance.now())) publishStatus(job, 'left');
  }
  if (!options.signal.aborted)
    throw new QueueError(
      'setup',
      'the NATS server no longer accepts this login, or denies it the subjects touchstone.>.',
    );
}

/** Admits or refuses a job, and runs its tasks until the job ends or another one is due. */
async function serveJob(
  connection: QueueConnection,
  served: CurrentJob,
  { name, cores, admit, notify, signal }: QueueWorkerOptions,
  { publishStatus, refuse, hasOther }: WorkerActions,
): Promise<void> {
  const { job } = served;
  const limits = { signal, timeoutMs: Infinity };
  const objects = await openJobObjects(connection, job.id, limits);
  const record = decodeQueueMessage('record', await objects.get(RECORD_OBJECT, limits));
  if (record === undefined) return refuse(job, 'the job is malformed. Use the same version of Touchstone.');
  const work = admit(record);
  if ('refusal' in work) return refuse(job, work.refusal);
  if (job.trial === undefined || job.trial.isOutdated()) job.trial = await runJobTrial(work, signal);
  if (job.trial?.refusal !== undefined) return refuse(job, job.trial.refusal);
  job.refusal = undefined;
  served.label = `${record.kind} job ${shortJobId(job.id)}`;
  notify(`Serving ${served.label}${work.title === undefined ? '' : ` (${work.title})`}.`);
  publishStatus(job);
  const startedAt = performance.now();
  let admittedAt = startedAt;
  await runJobSession({
    connection,
    id: job.id,
    work,
    report: createTaskReporter(connection, { id: job.id, objects }, name),
    cores,
    signal,
    notify,
    isOver: () => job.state === 'over',
    onDone: () => void served.done++,
    shouldLeave(isQueueEmpty) {
      const now = performance.now();
      return (isQueueEmpty || now - startedAt > TIME_SLICE_MS) && hasOther(job, now);
    },
    isStillAdmitted: () => {
      if (performance.now() - admittedAt < ADMISSION_MS) return true;
      const again = admit(record);
      admittedAt = performance.now();
      if ('refusal' in again) refuse(job, again.refusal);
      return !('refusal' in again);
    },
  });
  notify(`Left ${served.label}. Ranges done: ${served.done}.`);
}
