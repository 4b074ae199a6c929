import { HEARTBEAT_MS } from './limits.js';
import type { WorkerStatus } from './messages.js';

/** The workers that a coordinator has heard from recently. */
export interface WorkerCount {
  /** Workers that serve the job, and their child processes. */
  workers: number;
  cores: number;
  /** Workers that may serve the job later. */
  waiting: number;
  refused: number;
}

const SILENCE_MS = 5 * HEARTBEAT_MS;
const MAX_WORKERS = 10_000;

export interface WorkerRoster {
  /** Returns true if the status holds a refusal that this worker has not just given before. */
  record(status: WorkerStatus, now: number): boolean;
  count(now: number): WorkerCount;
}

export function createWorkerRoster(): WorkerRoster {
  const workers = new Map<string, { status: WorkerStatus; heardAt: number }>();

  function record(status: WorkerStatus, now: number): boolean {
    const earlier = workers.get(status.id)?.status;
    if (earlier === undefined && workers.size >= MAX_WORKERS) return false;
    if (status.state === 'left') workers.delete(status.id);
    else workers.set(status.id, { status, heardAt: now });
    return status.state === 'refused' && (earlier?.state !== 'refused' || earlier.refusal !== status.refusal);
  }

  function count(now: number): WorkerCount {
    const count = { workers: 0, cores: 0, waiting: 0, refused: 0 };
    for (const [id, { status, heardAt }] of workers) {
      if (now - heardAt > SILENCE_MS) workers.delete(id);
      else if (status.state === 'waiting') count.waiting++;
      else if (status.state === 'refused') count.refused++;
      else {
        count.workers++;
        count.cores += status.cores;
      }
    }
    return count;
  }

  return { record, count };
}
