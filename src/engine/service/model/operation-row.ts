import type { NodeOutput } from '../../../runtime/hosts/sim/simulator.js';

/** A row of the table that `conform` prints first: what an operation has returned and written without faults. */
export interface OperationRow {
  operation: string;
  /** `given` is a request that the system file lists to set up the initial state. */
  kind: 'given' | 'update' | 'read';
  /** The updates that had to be sent first, other than those that supply its arguments. */
  after: readonly string[];
  /** Absent if it was never sent. */
  request?: RequestEnding;
  /** The tables and keys that it wrote, the subjects to which it published, and its calls to other services. */
  wrote: string[];
  /** Set if it did nothing. */
  problem?: OperationProblem;
}

export interface OperationProblem {
  /** The request could not be sent, the service refused it, or the service accepted it and wrote nothing. */
  cause: 'unsent' | 'refused' | 'unwritten';
  /** Why it was not sent. */
  why?: string | undefined;
  /** How a member has exited meanwhile, if one has. */
  exit?: string | undefined;
  /** What the members have printed meanwhile. */
  output: readonly NodeOutput[];
}

export interface RequestEnding {
  /** Whether it has a result. A server error has none. */
  isAnswered: boolean;
  hasTimedOut?: boolean;
  result: Record<string, unknown>;
  status: number | undefined;
  /** The reply or the error, for a message. */
  reply: string;
}
