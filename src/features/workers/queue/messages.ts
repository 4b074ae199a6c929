import { parseExactJson } from '../../../history/json/exact-json.js';
import { isCertainlyValid } from '../../../support/data/schema-fast-path.js';
import { JOB_ID_PATTERN } from './names.js';

/** What a coordinator stores for its workers. The job's kind defines and validates the other fields. */
export interface JobRecord {
  kind: string;
  /** What is to be run. */
  description: unknown;
  /** How the work is divided into tasks. It may hold random choices, which a resumed job keeps. */
  plan: unknown;
}

export interface JobAnnouncement {
  id: string;
  /** When the coordinator started. If two coordinators claim one job, the earlier one stops. */
  since: number;
  /** A `paused` job may be resumed, so the workers return its tasks. */
  state: 'running' | 'paused' | 'over';
}

export interface WorkerStatus {
  id: string;
  name: string;
  cores: number;
  /** `waiting` means that the worker has not started on this job, usually because it serves another. */
  state: 'serving' | 'waiting' | 'refused' | 'left';
  refusal?: string | undefined;
  /** True if the refusal is that the worker cannot store its results. Another worker could not either. */
  isStoreFull?: boolean | undefined;
}

/** A message in the work queue. A worker derives the work from the job's record and the index. */
export interface TaskMessage {
  index: number;
}

export interface TaskReport {
  index: number;
  worker: string;
  /**
   * - `done`: the result is in `result`, or in the object named `object` if it is too large for a message.
   * - `failed`: this delivery failed because of `cause`, and the server will redeliver the task.
   * - `returned`: the worker left the task unfinished, and the coordinator must queue it again.
   * - `exhausted`: the task has used up its deliveries.
   */
  type: 'done' | 'failed' | 'returned' | 'exhausted';
  result?: unknown;
  object?: string;
  cause?: string;
}

export interface JobCheckpoint {
  /** `state` covers the tasks below this index. */
  settled: number;
  state: unknown;
}

interface QueueMessages {
  record: JobRecord;
  announcement: JobAnnouncement;
  status: WorkerStatus;
  task: TaskMessage;
  report: TaskReport;
  checkpoint: JobCheckpoint;
}

export const MAX_WORKER_NAME_LENGTH = 100;
/** The limit for a refusal or a cause. It keeps a status or a report far below any usable `max_payload`. */
export const MAX_REASON_LENGTH = 600;

const COUNT = { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER };
const NAME = { type: 'string', pattern: `^[^]{0,${MAX_WORKER_NAME_LENGTH}}$` };
const REASON = { type: 'string', pattern: `^[^]{0,${MAX_REASON_LENGTH}}$` };

function messageSchema(required: Record<string, object>, optional: Record<string, object> = {}) {
  return { type: 'object', required: Object.keys(required), properties: { ...required, ...optional } };
}

const SCHEMAS = {
  record: messageSchema({ kind: NAME, description: {}, plan: {} }),
  announcement: messageSchema({
    id: { type: 'string', pattern: JOB_ID_PATTERN },
    since: { type: 'number' },
    state: { enum: ['running', 'paused', 'over'] },
  }),
  status: messageSchema(
    {
      id: NAME,
      name: NAME,
      cores: { type: 'integer', minimum: 1, maximum: 4096 },
      state: { enum: ['serving', 'waiting', 'refused', 'left'] },
    },
    { refusal: REASON, isStoreFull: { type: 'boolean' } },
  ),
  task: messageSchema({ index: COUNT }),
  report: messageSchema(
    { index: COUNT, worker: NAME, type: { enum: ['done', 'failed', 'returned', 'exhausted'] } },
    { object: { type: 'string', pattern: '^result-[0-9a-f-]{36}$' }, cause: REASON },
  ),
  checkpoint: messageSchema({ settled: COUNT, state: {} }),
};

export function encodeQueueJson(value: unknown): Uint8Array {
  return Buffer.from(JSON.stringify(value));
}

/** Returns undefined if the bytes are missing or are not JSON. */
export function decodeQueueJson(bytes: Uint8Array | undefined): unknown {
  try {
    return bytes && parseExactJson(new TextDecoder().decode(bytes));
  } catch {
    return undefined;
  }
}

/** Returns undefined unless the bytes are a valid message of this kind. Anyone who can log in may have written them. */
export function decodeQueueMessage<Kind extends keyof QueueMessages>(
  kind: Kind,
  bytes: Uint8Array | undefined,
): QueueMessages[Kind] | undefined {
  const value = decodeQueueJson(bytes);
  return isCertainlyValid(value, SCHEMAS[kind]) ? (value as QueueMessages[Kind]) : undefined;
}
