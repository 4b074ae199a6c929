/**
 * The names that a job uses on the server. A job's id is the key of its command followed by a random part. A restarted
 * coordinator finds the job by its key, and a late result can never reach a later job of the same command.
 */

export const JOB_ID_PATTERN = '^[0-9a-f]{16}-[0-9a-f]{8}$';

/** Coordinators announce their jobs here. */
export const ANNOUNCEMENT_SUBJECT = 'touchstone.jobs';
/** A worker that has just started asks all coordinators to announce their jobs. */
export const GREETING_SUBJECT = 'touchstone.hello';

/** The durable consumer that all workers of a job share. */
export const TASK_CONSUMER = 'workers';
/** The object that holds a job's `JobRecord`. */
export const RECORD_OBJECT = 'job';
export const CHECKPOINT_OBJECT = 'checkpoint';

export function namesOfJob(id: string) {
  return {
    taskStream: `TOUCHSTONE_${id}_TASKS`,
    taskSubject: `touchstone.${id}.tasks`,
    reportStream: `TOUCHSTONE_${id}_REPORTS`,
    reportSubject: `touchstone.${id}.reports`,
    bucket: `TOUCHSTONE_${id}`,
    bucketStream: `OBJ_TOUCHSTONE_${id}`,
    /** Workers publish their status here. */
    statusSubject: `touchstone.${id}.status`,
    /** The job's coordinator responds to requests here. */
    pingSubject: `touchstone.${id}.ping`,
  };
}

/** Returns the id of the job that a stream belongs to, or undefined if the stream is not Touchstone's. */
export function jobIdOfStream(stream: string): string | undefined {
  const [, id] = /^(?:OBJ_)?TOUCHSTONE_(.{25})(?:_TASKS|_REPORTS)?$/.exec(stream) ?? [];
  return id !== undefined && new RegExp(JOB_ID_PATTERN).test(id) ? id : undefined;
}

/** Returns the name of the object that holds a file of a task. The prefix keeps it apart from the job's own objects. */
export function objectOfFile(name: string): string {
  return `file-${name}`;
}

/** Returns the random part of a job's id, which identifies the job in messages to the user. */
export function shortJobId(id: string): string {
  return id.slice(-8);
}
