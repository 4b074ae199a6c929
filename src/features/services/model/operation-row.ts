import type { NodeOutput } from '../../../hosts/sim/simulator.js';

/**
 * A row of the table that the command `conform` prints first: what an operation has returned and written without faults. For
 * example, the row of `cancel` may say that after `book`, it returned status 200 and wrote `DELETE bookings`.
 */
export interface OperationRow {
  operation: string;
  /** `given` is a request that the system file lists to set up the initial state. */
  kind: 'given' | 'update' | 'read';
  /** For a request of `given`, the user who has sent it. */
  user?: string | undefined;
  /** The updates that had to be sent first, other than those that supply its arguments. */
  after: readonly string[];
  /** How its request ended. Absent if it was never sent. */
  request?: RequestEnding;
  /** The tables and keys that it wrote, the subjects to which it published, and its calls to other services. */
  wrote: string[];
  /** Set if it did nothing. */
  problem?: OperationProblem;
}

/** Why an operation did nothing, with the evidence that helps the user to correct it. */
export interface OperationProblem {
  /** The request could not be sent, the service refused it, or the service accepted it and wrote nothing. */
  cause: 'unsent' | 'refused' | 'unwritten';
  /** Why it was not sent. */
  why?: string | undefined;
  /** How a member has exited while the operation was tried, if one has. */
  exit?: string | undefined;
  /** Why a member could not reach or log in to another, with the remedy. */
  deadEnd?: string | undefined;
  /** What the members have printed meanwhile. */
  output: readonly NodeOutput[];
}

/** How one request ended, as its client saw it. */
export interface RequestEnding {
  /** Whether it has a result. A server error has none. */
  isAnswered: boolean;
  hasTimedOut?: boolean;
  result: Record<string, unknown>;
  /** The status of the reply, such as 404, if it has one. */
  status: number | undefined;
  /** The reply or the error, as a text to show to the user. */
  reply: string;
}
