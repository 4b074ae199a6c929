import type { TrialOutcome } from './job-trial.js';
import type { JobAnnouncement } from './messages.js';

/** A job whose coordinator a worker has heard recently. */
export interface AnnouncedJob {
  id: string;
  heardAt: number;
  /** When the worker last served or examined the job. */
  visitedAt: number;
  refusal?: string | undefined;
  /** See WorkerStatus. */
  isStoreFull?: boolean;
  trial?: TrialOutcome | undefined;
  state: JobAnnouncement['state'];
}

/** A worker keeps serving a job for this long while its coordinator restarts or reconnects. */
const SILENCE_MS = 30_000;
/** A refused job is examined again after this time, because the user may have updated the node. */
const REFUSAL_MS = 5000;
const MAX_JOBS = 1000;

/** The jobs that a worker knows, and the order in which it serves them. */
export interface JobDirectory {
  /** Returns true if the job is new. */
  record({ id, state }: JobAnnouncement, now: number): boolean;
  /** Returns the jobs, and forgets those whose coordinator has been silent for too long. */
  list(now: number): AnnouncedJob[];
  /** Returns the job that has waited longest for this worker. */
  choose(now: number): AnnouncedJob | undefined;
  /** Returns whether a job other than `current` could use this worker. */
  hasOther(current: AnnouncedJob, now: number): boolean;
}

export function createJobDirectory(): JobDirectory {
  const jobs = new Map<string, AnnouncedJob>();

  function record({ id, state }: JobAnnouncement, now: number): boolean {
    const known = jobs.get(id);
    if (known !== undefined) Object.assign(known, { heardAt: now, state });
    if (state !== 'running') jobs.delete(id);
    if (state !== 'running' || known !== undefined || jobs.size >= MAX_JOBS) return false;
    jobs.set(id, { id, heardAt: now, visitedAt: -Infinity, state });
    return true;
  }

  function list(now: number): AnnouncedJob[] {
    for (const { id, heardAt } of jobs.values()) if (now - heardAt > SILENCE_MS) jobs.delete(id);
    return [...jobs.values()];
  }

  function choose(now: number): AnnouncedJob | undefined {
    return list(now)
      .filter(({ refusal, visitedAt }) => refusal === undefined || now - visitedAt >= REFUSAL_MS)
      .reduce<AnnouncedJob | undefined>(
        (best, job) => (best && best.visitedAt <= job.visitedAt ? best : job),
        undefined,
      );
  }

  function hasOther(current: AnnouncedJob, now: number): boolean {
    return list(now).some((job) => job !== current && job.refusal === undefined);
  }

  return { record, list, choose, hasOther };
}
