import { createHash, randomBytes } from 'node:crypto';
import type { QueueConnection } from './connection.js';
import { type JobObjects, openJobObjects } from './job-objects.js';
import { createJobStreams, hasCoordinator, listStoredJobs, removeJobStreams } from './job-streams.js';
import { decodeQueueMessage, encodeQueueJson, type JobCheckpoint, type JobRecord } from './messages.js';
import { CHECKPOINT_OBJECT, namesOfJob, RECORD_OBJECT } from './names.js';
import type { RetryLimits } from './retry.js';

export interface JobRequest extends JobRecord {
  /** Everything in the command that determines the results. A command with the same identity resumes the job. */
  identity: unknown;
}

/** A job on the server, of which this process is the coordinator. */
export interface ClaimedJob {
  id: string;
  objects: JobObjects;
  /** The stored plan. In a resumed job it comes from the server, and must be validated. */
  plan: unknown;
  isResumed: boolean;
  checkpoint?: JobCheckpoint | undefined;
  /** True if the server is part of a cluster, but the job has no replicas. */
  lacksReplicas?: boolean;
}

/** Resumes a job of the same command that has no coordinator, or else creates a job. */
export async function claimJob(
  connection: QueueConnection,
  { identity, ...record }: JobRequest,
  limits: RetryLimits,
): Promise<ClaimedJob> {
  const key = createHash('sha256')
    .update(encodeQueueJson([record.kind, identity]))
    .digest('hex')
    .slice(0, 16);
  for (const { id, isComplete } of await listStoredJobs(connection, limits)) {
    if (!id.startsWith(key) || (await hasCoordinator(connection, id, limits))) continue;
    const resumed = isComplete ? await resumeJob(connection, id, limits) : undefined;
    if (resumed !== undefined) return resumed;
    await removeJobStreams(connection, id, limits);
  }
  const id = `${key}-${randomBytes(4).toString('hex')}`;
  answerPings(connection, id);
  try {
    const replicas = await createJobStreams(connection, id, limits);
    const objects = await openJobObjects(connection, id, limits);
    await objects.put(RECORD_OBJECT, encodeQueueJson(record), limits);
    const lacksReplicas = replicas === 1 && connection.nats.info?.cluster !== undefined;
    return { id, objects, plan: record.plan, isResumed: false, lacksReplicas };
  } catch (error) {
    await removeJobStreams(connection, id, { signal: AbortSignal.timeout(2000), timeoutMs: 0 }).catch(() => {});
    throw error;
  }
}

async function resumeJob(
  connection: QueueConnection,
  id: string,
  limits: RetryLimits,
): Promise<ClaimedJob | undefined> {
  answerPings(connection, id);
  const objects = await openJobObjects(connection, id, limits);
  const record = decodeQueueMessage('record', await objects.get(RECORD_OBJECT, limits));
  if (record === undefined) return undefined;
  const checkpoint = decodeQueueMessage('checkpoint', await objects.get(CHECKPOINT_OBJECT, limits));
  return { id, objects, plan: record.plan, isResumed: true, checkpoint };
}

function answerPings({ nats }: QueueConnection, id: string): void {
  nats.subscribe(namesOfJob(id).pingSubject, { callback: (error, ping) => void (error ?? ping.respond()) });
}
