import type { QueueConnection } from './connection.js';
import { addTaskConsumer } from './job-streams.js';
import { decodeQueueMessage, encodeQueueJson, type TaskReport } from './messages.js';
import { namesOfJob, TASK_CONSUMER } from './names.js';
import { isJetStreamError, type RetryLimits, retryRequest } from './retry.js';

/** The most reports that are requested at once. */
const READ_BATCH = 64;

/**
 * The coordinator's access to the two streams of a job. Reports are read by sequence number and purged after a
 * checkpoint, so a restarted coordinator sees each one again at once, without waiting for a redelivery.
 */
export interface JobLog {
  /** The sequence number of the first report that has not been read. */
  readonly nextReport: number;
  /** Returns the sequence number of the task's message. */
  publishTask(index: number): Promise<number>;
  /** Returns the sequence number of the last task that was queued, and its index if it is still in the queue. */
  readLastTask(): Promise<{ sequence: number; index: number | undefined }>;
  /** Returns the sequence numbers of the last task that was delivered, and up to which none will be delivered again. */
  readDeliveries(): Promise<{ delivered: number; ackFloor: number }>;
  /** Passes on the valid reports that have arrived since the last call. Returns their number. */
  readReports(onReport: (report: TaskReport, sequence: number) => void): Promise<number>;
  /** Removes the reports before `sequence`. */
  purgeReports(sequence: number): Promise<void>;
}

export function createJobLog(connection: QueueConnection, id: string, limits: RetryLimits): JobLog {
  let nextReport = 1;
  const names = namesOfJob(id);

  async function publishTask(index: number): Promise<number> {
    const publish = () => connection.js.publish(names.taskSubject, encodeQueueJson({ index }));
    return (await retryRequest('queue a task', publish, limits)).seq;
  }

  async function readLastTask(): Promise<{ sequence: number; index: number | undefined }> {
    const { last_seq: sequence } = await readState(names.taskStream);
    const data = sequence === 0 ? undefined : await readMessage(names.taskStream, sequence);
    return { sequence, index: decodeQueueMessage('task', data)?.index };
  }

  async function readDeliveries(): Promise<{ delivered: number; ackFloor: number }> {
    const read = () =>
      connection.jsm.consumers.info(names.taskStream, TASK_CONSUMER).catch(async (error) => {
        if (isJetStreamError(error, 'consumerNotFound')) await addTaskConsumer(connection, id);
        throw error;
      });
    const info = await retryRequest('read the queue', read, limits);
    const ackFloor = info.num_pending + info.num_ack_pending === 0 ? Infinity : info.ack_floor.stream_seq;
    return { delivered: info.delivered.stream_seq, ackFloor };
  }

  async function readReports(onReport: (report: TaskReport, sequence: number) => void): Promise<number> {
    const { first_seq: first, last_seq: last } = await readState(names.reportStream);
    // A server that crashed may have lost its last messages, and then uses their numbers again.
    nextReport = Math.min(Math.max(nextReport, first), last + 1);
    let count = 0;
    while (nextReport <= last) {
      const length = Math.min(READ_BATCH, last + 1 - nextReport);
      const reads = Array.from({ length }, (_, i) => readMessage(names.reportStream, nextReport + i));
      for (const data of await Promise.all(reads)) {
        const sequence = nextReport++;
        const report = decodeQueueMessage('report', data);
        if (report === undefined) continue;
        onReport(report, sequence);
        count++;
      }
    }
    return count;
  }

  async function purgeReports(sequence: number): Promise<void> {
    // The server would take 0, and some versions 1, to mean all messages.
    if (sequence <= 1) return;
    const purge = () => connection.jsm.streams.purge(names.reportStream, { seq: sequence });
    await retryRequest('purge old results', purge, limits);
  }

  async function readState(stream: string) {
    return (await retryRequest('read the job', () => connection.jsm.streams.info(stream), limits)).state;
  }

  function readMessage(stream: string, seq: number): Promise<Uint8Array | undefined> {
    const read = () =>
      connection.jsm.streams.getMessage(stream, { seq }).then(
        ({ data }) => data,
        (error) => (isJetStreamError(error, 'noMessage') ? undefined : Promise.reject(error)),
      );
    return retryRequest('read a result', read, limits);
  }

  return {
    get nextReport() {
      return nextReport;
    },
    publishTask,
    readLastTask,
    readDeliveries,
    readReports,
    purgeReports,
  };
}
