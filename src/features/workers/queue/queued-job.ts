import type { JobEnding, TaskHandler } from './coordinator.js';
import type { JobCheckpoint } from './messages.js';

/** A job on the server, as the code for its kind sees it. */
export interface QueuedJob {
  /** The stored plan. In a resumed job it comes from the server, and must be validated. */
  plan: unknown;
  /** The last checkpoint of a resumed job. Its state must be validated. */
  checkpoint: JobCheckpoint | undefined;
  run(handler: TaskHandler): Promise<JobEnding>;
  /** Returns a file that a worker stored with its result, or undefined if there is none. Throws QueueError. */
  readFile(name: string): Promise<Uint8Array | undefined>;
}
