import { AckPolicy, DiscardPolicy, ErrorCode, type NatsError, nanos, RetentionPolicy, type StreamConfig } from 'nats';
import { type QueueConnection, REQUEST_TIMEOUT_MS } from './connection.js';
import { ACK_WAIT_MS } from './limits.js';
import { jobIdOfStream, namesOfJob, TASK_CONSUMER } from './names.js';
import { isJetStreamError, type RetryLimits, retryRequest } from './retry.js';

const CLUSTER_REPLICAS = 3;
/** How long to wait for a third server, which may be restarting, before a job does without replicas. */
const REPLICA_WAIT_MS = 10_000;

/** Creates the streams and the consumer of a job. Returns the number of replicas. */
export async function createJobStreams(connection: QueueConnection, id: string, limits: RetryLimits): Promise<number> {
  const { nats, jsm } = connection;
  const names = namesOfJob(id);
  const startedAt = performance.now();
  let replicas = nats.info?.cluster === undefined ? 1 : CLUSTER_REPLICAS;
  let needsMaxBytes = false;
  const addStream = async (config: Partial<StreamConfig>, share: number): Promise<void> => {
    const requested = replicas;
    try {
      // By default, a full stream would drop its oldest results.
      const size = needsMaxBytes && {
        max_bytes: await chooseMaxBytes(connection, requested, share),
        discard: DiscardPolicy.New,
      };
      await jsm.streams.add({ ...config, ...size, num_replicas: requested });
    } catch (error) {
      if (isJetStreamError(error, 'streamExists')) return;
      needsMaxBytes ||= isJetStreamError(error, 'maxBytesRequired');
      const lacksServers = requested > 1 && isJetStreamError(error, 'noSuitablePeers', 'insufficientResources');
      const hasWaited = performance.now() - startedAt > REPLICA_WAIT_MS;
      if (isJetStreamError(error, 'notClustered') || (lacksServers && hasWaited)) replicas = 1;
      // Without its code, the error is retried instead of being taken for a full store.
      throw lacksServers ? new Error((error as NatsError).api_error!.description) : error;
    }
  };
  const create = (share: number, config: Partial<StreamConfig>) =>
    retryRequest('create the job', () => addStream(config, share), limits);
  await Promise.all([
    create(0.02, { name: names.taskStream, subjects: [names.taskSubject], retention: RetentionPolicy.Workqueue }).then(
      () => retryRequest('create the job', () => addTaskConsumer(connection, id), limits),
    ),
    create(0.49, { name: names.reportStream, subjects: [names.reportSubject] }),
    // This is the layout of an object store. The package's own way to create one hides errors.
    create(0.49, { name: names.bucketStream, subjects: bucketSubjects(names.bucket), allow_rollup_hdrs: true }),
  ]);
  return replicas;
}

/** The server reserves a stream's `max_bytes`, so a job takes only a part of the account's storage. */
const JOBS_PER_ACCOUNT = 4;
const MAX_JOB_BYTES = 2 ** 30;

/** Returns the size of a stream that gets `share` of its job's storage. */
async function chooseMaxBytes({ jsm }: QueueConnection, replicas: number, share: number): Promise<number> {
  const account = await jsm.getAccountInfo();
  const { limits } = account.tiers?.[replicas === 1 ? 'R1' : 'R3'] ?? account;
  const orUnlimited = (limit: number) => (limit > 0 ? limit : Infinity);
  const jobBytes = Math.min(MAX_JOB_BYTES, orUnlimited(limits.max_storage) / replicas / JOBS_PER_ACCOUNT);
  return Math.ceil(Math.min(share * jobBytes, orUnlimited(limits.storage_max_stream_bytes)));
}

function bucketSubjects(bucket: string): string[] {
  return [`$O.${bucket}.C.>`, `$O.${bucket}.M.>`];
}

/**
 * The consumer has no `max_deliver`, because the server reports an exhausted message only by an advisory, which a
 * coordinator that is down would miss. The worker that receives one delivery too many reports it instead.
 */
export async function addTaskConsumer({ jsm }: QueueConnection, id: string): Promise<void> {
  await jsm.consumers.add(namesOfJob(id).taskStream, {
    durable_name: TASK_CONSUMER,
    ack_policy: AckPolicy.Explicit,
    ack_wait: nanos(ACK_WAIT_MS),
    // The coordinator limits the number of queued tasks.
    max_ack_pending: -1,
    max_waiting: 10_000,
  });
}

export async function removeJobStreams({ jsm }: QueueConnection, id: string, limits: RetryLimits): Promise<void> {
  const { bucketStream, taskStream, reportStream } = namesOfJob(id);
  const remove = (stream: string) =>
    jsm.streams.delete(stream).catch((error) => {
      if (!isJetStreamError(error, 'streamNotFound')) throw error;
    });
  const streams = [bucketStream, taskStream, reportStream];
  await Promise.all(streams.map((stream) => retryRequest('remove the job', () => remove(stream), limits)));
}

export interface StoredJob {
  id: string;
  /** False if a coordinator was killed while it created or removed the job. */
  isComplete: boolean;
}

export async function listStoredJobs({ jsm }: QueueConnection, limits: RetryLimits): Promise<StoredJob[]> {
  const list = async (): Promise<string[]> => {
    const streams: string[] = [];
    for await (const stream of jsm.streams.names()) streams.push(stream);
    return streams;
  };
  const ids = (await retryRequest('list the jobs', list, limits)).flatMap((stream) => jobIdOfStream(stream) ?? []);
  return [...new Set(ids)].map((id) => ({ id, isComplete: ids.filter((other) => other === id).length === 3 }));
}

/** Returns whether a coordinator responds for the job. */
export function hasCoordinator({ nats }: QueueConnection, id: string, limits: RetryLimits): Promise<boolean> {
  const ping = () =>
    nats.request(namesOfJob(id).pingSubject, undefined, { timeout: REQUEST_TIMEOUT_MS }).then(
      () => true,
      (error: NatsError) => {
        // The subscription of a machine that lost power remains for minutes.
        if (error.code === ErrorCode.NoResponders || error.code === ErrorCode.Timeout) return false;
        throw error;
      },
    );
  return retryRequest('look for a coordinator', ping, limits);
}

/** Removes the jobs that have no coordinator and have been idle for `idleMs`. Returns their IDs. */
export async function removeAbandonedJobs(
  connection: QueueConnection,
  idleMs: number,
  limits: RetryLimits,
): Promise<string[]> {
  const removed: string[] = [];
  for (const { id } of await listStoredJobs(connection, limits)) {
    if (idleMs > 0 && Date.now() - (await readLastActivity(connection, id)) < idleMs) continue;
    if (await hasCoordinator(connection, id, limits)) continue;
    await removeJobStreams(connection, id, limits);
    removed.push(id);
  }
  return removed;
}

/** Returns when one of the job's streams was last written. A stream that cannot be read counts as just written. */
async function readLastActivity({ jsm }: QueueConnection, id: string): Promise<number> {
  const { bucketStream, taskStream, reportStream } = namesOfJob(id);
  const read = (stream: string) =>
    jsm.streams.info(stream).then(
      ({ created, state }) => Math.max(Date.parse(created), Date.parse(state.last_ts) || 0),
      (error) => (isJetStreamError(error, 'streamNotFound') ? 0 : Date.now()),
    );
  return Math.max(...(await Promise.all([bucketStream, taskStream, reportStream].map(read))));
}
