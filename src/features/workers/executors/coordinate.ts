import { setMaxListeners } from 'node:events';
import type { AppContext } from '../../../app/context.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { type ClaimedJob, claimJob, type JobRequest } from '../queue/claim-job.js';
import { connectToQueue, type QueueAddress, type QueueConnection } from '../queue/connection.js';
import { type JobEnding, runCoordinator } from '../queue/coordinator.js';
import { removeAbandonedJobs, removeJobStreams } from '../queue/job-streams.js';
import { JOB_EXPIRY_DAYS, JOB_EXPIRY_MS } from '../queue/limits.js';
import { objectOfFile, shortJobId } from '../queue/names.js';
import { QueueError } from '../queue/queue-error.js';
import type { QueuedJob } from '../queue/queued-job.js';
import type { WorkerCount } from '../queue/worker-roster.js';

export interface WorkersOptions {
  address: QueueAddress;
  /** How long the coordinator waits without a worker, or without a server. */
  waitMs: number;
}

/** A leader election takes up to 9 seconds, and may need a second round. */
const MIN_SERVER_WAIT_MS = 30_000;
const INTERRUPTED_CLEANUP_MS = 2000;

/**
 * Creates or resumes a job, passes it to `use`, and removes it from the server unless it can be resumed. Throws
 * QueueError if the job cannot start.
 */
export async function coordinateJob<T>(
  { address, waitMs }: WorkersOptions,
  request: JobRequest,
  context: AppContext,
  signal: AbortSignal,
  use: (job: QueuedJob) => Promise<T>,
): Promise<T> {
  const notify = context.onNotice;
  // Every request in flight listens to the signal.
  setMaxListeners(0, signal);
  const limits = { signal, timeoutMs: Math.max(waitMs, MIN_SERVER_WAIT_MS) };
  const connection = await connectToQueue(address, signal, notify);
  try {
    await removeAbandonedJobs(connection, JOB_EXPIRY_MS, limits);
    const job = await claimJob(connection, request, limits);
    describeClaim(job, notify);
    const onNoWorkers = ({ refused }: WorkerCount): void =>
      notify(
        `${refused > 0 ? 'No worker accepts the job' : 'No worker is connected'}. Start one with "touchstone worker ${address.servers.join(',')}" and this command's --node, if any. Waiting up to ${waitMs / 1000} s (--wait-for-workers).`,
      );
    let ending: JobEnding | undefined;
    try {
      return await use({
        plan: job.plan,
        checkpoint: job.checkpoint,
        readFile: (name) => job.objects.get(objectOfFile(name), limits),
        async run(handler) {
          ending = await runCoordinator(connection, job, handler, {
            signal,
            waitMs,
            limits,
            notify,
            onNoWorkers,
          });
          return ending;
        },
      });
    } finally {
      if (ending?.isResumable)
        notify(`The job stays on the server for ${JOB_EXPIRY_DAYS} days. Run the same command to resume it.`);
      else await removeJob(connection, job, signal, notify);
    }
  } finally {
    await connection.close();
  }
}

function describeClaim({ id, isResumed, lacksReplicas }: ClaimedJob, notify: (notice: string) => void): void {
  if (isResumed) notify(`Resuming job ${shortJobId(id)}, which an earlier run of this command left unfinished.`);
  if (lacksReplicas)
    notify('Warning: the cluster has fewer than 3 usable servers, so the job is stored on only one of them.');
}

/** A failure is only a warning, because the results are complete. */
async function removeJob(
  connection: QueueConnection,
  { id }: ClaimedJob,
  interrupt: AbortSignal,
  notify: (notice: string) => void,
): Promise<void> {
  const signal = interrupt.aborted ? AbortSignal.timeout(INTERRUPTED_CLEANUP_MS) : interrupt;
  try {
    await removeJobStreams(connection, id, { signal, timeoutMs: MIN_SERVER_WAIT_MS });
  } catch (error) {
    if (!(error instanceof QueueError) && !signal.aborted) throw error;
    notify('Warning: the job is still on the server. "touchstone worker URL --remove-abandoned" removes it.');
  }
}

/** Formats the workers for a progress line, such as "3 workers (24 cores)". */
export function formatWorkerCount({ workers, cores, waiting, refused }: WorkerCount): string {
  const others = [...(waiting > 0 ? [`${waiting} busy`] : []), ...(refused > 0 ? [`${refused} refused`] : [])];
  return `${pluralize(workers, 'worker')} (${[pluralize(cores, 'core'), ...others].join(', ')})`;
}
