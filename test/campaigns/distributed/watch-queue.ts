import { jobIdOfStream, TASK_CONSUMER } from '../../../src/features/workers/queue/names.js';
import type { JetStreamServers } from '../../support/nats/jetstream.js';

export interface QueueActivity {
  jobId: string | undefined;
  /** The highest position in the work queue that a worker has acknowledged. */
  position: number;
  /** The positions that were acknowledged on a second or later delivery. */
  redelivered: Set<number>;
}

/**
 * Follows a job by the acknowledgements that its workers send to the servers, whatever Touchstone itself reports. The
 * result is updated before each call of `onAcknowledgement`.
 */
export async function watchQueue(servers: JetStreamServers, onAcknowledgement: () => void): Promise<QueueActivity> {
  const activity: QueueActivity = { jobId: undefined, position: 0, redelivered: new Set() };

  /** The subject contains STREAM.CONSUMER.DELIVERIES.POSITION. */
  function record(subject: string, body: string): void {
    const tokens = subject.split('.');
    const at = tokens.indexOf(TASK_CONSUMER);
    if (at < 0 || body !== '+ACK') return;
    const deliveries = Number(tokens[at + 1]);
    const position = Number(tokens[at + 2]);
    activity.jobId ??= jobIdOfStream(tokens[at - 1]!);
    activity.position = Math.max(activity.position, position);
    if (deliveries > 1) activity.redelivered.add(position);
    onAcknowledgement();
  }

  const connection = await servers.connect();
  connection.subscribe('$JS.ACK.>', {
    callback: (error, message) => void (error ?? record(message.subject, message.string())),
  });
  await connection.flush();
  return activity;
}
