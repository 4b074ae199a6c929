import type { TrialTest } from '../../src/history/trial-events.js';

/** The structure of a violation, for reports that draw it. Its size is bounded, whatever the size of the history. */
export type ViolationDetails = CycleDetails | OrderDetails | ComparisonDetails;

export interface CycleDetails {
  kind: 'cycle';
  /** The number of transactions in the cycle. A long cycle lists only the first ones and the last. */
  length: number;
  transactions: CycleTransaction[];
}

export interface CycleTransaction {
  name: string;
  event: number;
  /** Reads and writes in program order. `inCycle` marks those that cause an edge. */
  operations: { text: string; inCycle: boolean }[];
  omittedOperations: number;
  /** Why this transaction must precede the next one. In `reason`, they are "the first" and "the second". In `numberedReason`, they are T1, T2, ... by their positions in the cycle. */
  edge: { type: 'ww' | 'wr' | 'rw' | 'so' | 'rt'; key?: string; reason: string; numberedReason: string };
}

/** Operations on one object that have no linearization. */
export interface OrderDetails {
  kind: 'order';
  subject: string;
  /** In the order of invocation. */
  operations: OrderedOperation[];
  /** A linearization of everything that completed before the stuck operation did. Absent if none was found in time. */
  prefix?: { length: number; initialState: string };
}

export interface OrderedOperation {
  client: string;
  text: string;
  /** Event indexes. An operation with an unknown outcome has no `end`. */
  invoke: number;
  end?: number;
  /** Its position in the prefix, counting from 1, and the state after it. */
  position?: number;
  state?: string;
  /** Set for the first operation that fits in no order. */
  isStuck?: boolean;
}

/** A trial beside the serial runs that it may equal. Secrets are masked. */
export interface ComparisonDetails {
  kind: 'comparison';
  test: TrialTest;
  trial: ComparedRun;
  /** The one that differs least comes first. */
  serial: (ComparedRun & { differences: StateDifference[]; omittedDifferences: number })[];
  /** The tables and columns in which that one differs, as `compare.ignore` names them. */
  paths: string[];
  /** The same for all failing trials of the subject, sorted. */
  allPaths: string[];
  /** The tables in which the trial has added equal rows, and more of them than that serial run. */
  duplicated?: string[];
  /** A sentence on which masked arguments of the two requests are equal. */
  maskedArguments?: string;
  /** What an `ignore` would need to accept this trial, if all of that looks like bookkeeping. */
  ignorable: string[];
  /** The routes of stubs that a fault has made the service call again. */
  repeated: string[];
  /** The line that declares the error which an acknowledged request of the trial has reported, as GraphQL does. */
  errorRow?: string;
  /** The line of the system file that accepts the finding. */
  waiver: string;
}

export interface ComparedRun {
  title: string;
  /** `reply` is a predicate. `events` are the invocation and the completion. */
  requests: { name: string; arguments: string; reply: string; events: [number, number] }[];
  /** Its first event, and the one with its settled state. */
  events: [number, number];
}

/** A cell with two values, or without `column` a row that only one of the two runs has. */
export interface StateDifference {
  table: string;
  column?: string;
  /** The key of the cell's row. */
  row?: string;
  observed?: string;
  expected?: string;
  /** Set if `table` is a call that undoes a surplus call on this route, but with a wrong amount. No serial run has either. */
  undoes?: string;
}
