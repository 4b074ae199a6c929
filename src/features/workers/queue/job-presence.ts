import type { QueueConnection } from './connection.js';
import { HEARTBEAT_MS } from './limits.js';
import { decodeQueueMessage, type JobAnnouncement } from './messages.js';
import { ANNOUNCEMENT_SUBJECT, GREETING_SUBJECT, namesOfJob } from './names.js';
import { createWorkerRoster, type WorkerCount } from './worker-roster.js';

export interface JobPresence {
  countWorkers(): WorkerCount;
  /** Returns true if a later coordinator has resumed the job, because this one did not respond in time. */
  isSuperseded(): boolean;
  /** Returns a clause with the server's reason if a worker has found the store full. */
  describeFullStore(): string | undefined;
  /** Tells the workers to leave the job. */
  stop(state: 'paused' | 'over'): void;
}

/** Announces a job to the workers, and follows their status. */
export function announceJob(connection: QueueConnection, id: string, notify: (notice: string) => void): JobPresence {
  const roster = createWorkerRoster();
  // The fraction breaks a tie.
  const since = Date.now() + Math.random();
  let isSuperseded = false;
  let fullStore: string | undefined;
  const announce = (state: JobAnnouncement['state'] = 'running'): void =>
    connection.broadcast(ANNOUNCEMENT_SUBJECT, { id, since, state } satisfies JobAnnouncement);
  const listen = (subject: string, onData: (data: Uint8Array) => void) =>
    connection.nats.subscribe(subject, { callback: (error, message) => void (error ?? onData(message.data)) });
  const subscriptions = [
    listen(GREETING_SUBJECT, () => announce()),
    listen(ANNOUNCEMENT_SUBJECT, (data) => {
      const other = decodeQueueMessage('announcement', data);
      isSuperseded ||= other?.id === id && other.since > since;
    }),
    listen(namesOfJob(id).statusSubject, (data) => {
      const status = decodeQueueMessage('status', data);
      if (status === undefined || !roster.record(status, performance.now())) return;
      if (status.isStoreFull) fullStore ??= `worker ${status.name} ${status.refusal}`;
      else notify(`Worker ${status.name} refuses the job: ${status.refusal ?? 'it gave no reason'}`);
    }),
  ];
  const timer = setInterval(announce, HEARTBEAT_MS);
  announce();
  return {
    countWorkers: () => roster.count(performance.now()),
    isSuperseded: () => isSuperseded,
    describeFullStore: () => fullStore,
    stop(state) {
      clearInterval(timer);
      for (const subscription of subscriptions) subscription.unsubscribe();
      if (!isSuperseded) announce(state);
    },
  };
}
