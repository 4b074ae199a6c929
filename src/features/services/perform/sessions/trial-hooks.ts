import type { RunHooks, RunSharing } from '../../../../app/run/performer.js';
import type { Symptom } from '../../report/causes.js';
import type { SessionPool } from './session-pool.js';

/** The core passes a run's sharing on whole, also to a worker, so these fields must be plain data. */
export interface TrialSharing extends RunSharing {
  /** Lets scenarios with trials share the members of the process that runs them. */
  sharesMembers?: boolean;
  /** The findings of the comparison that an earlier run has confirmed. */
  confirmedFindings?: readonly Symptom[] | undefined;
}

export interface TrialHooks extends RunHooks, TrialSharing {
  /** The members that the command keeps running in its own process. */
  sessions?: SessionPool;
}
