import { randomUUID } from 'node:crypto';
import type { QueueConnection } from './connection.js';
import type { JobObjects } from './job-objects.js';
import { encodeQueueJson, type TaskReport } from './messages.js';
import { namesOfJob, objectOfFile } from './names.js';
import { type RetryLimits, retryRequest } from './retry.js';

/** What a task produces. The coordinator can read the files by their names until the job ends. */
export interface TaskOutput {
  result: unknown;
  files?: Record<string, Uint8Array>;
}

/** Stores a report durably. */
export type TaskReporter = (
  report: Pick<TaskReport, 'index' | 'type' | 'cause'> & Partial<TaskOutput>,
  limits: RetryLimits,
) => Promise<void>;

/** The coordinator reads a report in Base64 inside a response, so half of `max_payload` leaves enough room. */
const PAYLOAD_SHARE = 0.5;
/** Reports wait in the coordinator's memory, but objects do not. */
const MAX_REPORT_BYTES = 64 * 1024;

export function createTaskReporter(
  { nats, js }: QueueConnection,
  job: { id: string; objects: JobObjects },
  worker: string,
): TaskReporter {
  const maxBytes = Math.min(MAX_REPORT_BYTES, PAYLOAD_SHARE * (nats.info?.max_payload ?? Infinity));
  const { reportSubject } = namesOfJob(job.id);
  return async ({ files = {}, result, ...rest }, limits) => {
    for (const [name, data] of Object.entries(files)) await job.objects.put(objectOfFile(name), data, limits);
    let data = encodeQueueJson({ ...rest, worker, result } satisfies TaskReport);
    if (data.length > maxBytes && result !== undefined) {
      const object = `result-${randomUUID()}`;
      await job.objects.put(object, encodeQueueJson(result), limits);
      data = encodeQueueJson({ ...rest, worker, object } satisfies TaskReport);
    }
    await retryRequest('store a result', () => js.publish(reportSubject, data), limits);
  };
}
