import type { StoreChange, StoredRow } from '../../../../history/trial-events.js';

/** A job that has not succeeded. It is `waiting` for a worker, `delayed` until a time or a retry, `taken` by a worker, or `dead`. */
export type JobState = 'waiting' | 'delayed' | 'taken' | 'dead';

/** Some tables or keys of a library. */
export interface QueuePlace {
  /** Matches the whole name. The group `prefix` captures a namespace that the user may choose. */
  name: RegExp;
  /** The columns or fields that each row must have. Those of a Redis value in JSON count too. */
  fields?: string[];
  /** What else must hold of the change, if the name and the fields do not set it apart. */
  accepts?(change: StoreChange): boolean;
  /** Set if an application might use the name too. It is then matched only after a `prefix` that another place has captured, even an empty one. */
  isCommon?: true;
  /** Set if each row or element stands for one job. The function returns undefined for a job that has finished. */
  jobs?: JobState | ((row: StoredRow) => JobState | undefined);
}

export interface JobQueue {
  library: string;
  /** The first that matches counts. */
  places: QueuePlace[];
  /** The columns that say what a job will do, as `compare.ignore` would name them without their table. */
  payload?: string[];
  /** The minutes within which the default settings bring back the job of a crashed worker. It is absent if that takes an hour or more. */
  redeliveryMinutes?: number;
  /** The setting that shortens that time. */
  leaseSetting?: string;
}
