import type { FieldScanner } from '../../../src/history/json/field-scanner.js';

/**
 * An operation that ended `ok`, and the state that its result exposes.
 *
 * Writes belong to streams and are numbered from 1 within each. What a stream is depends on the system's `observation`:
 * - `set`: the writes that one node accepted;
 * - `chain`: the versions of one account;
 * - `balance-only`: the writes to an account that only one session writes to.
 */
export interface SessionStep {
  operation: number;
  /** The client's process. A session ends when an operation completes as `info`. */
  session: number;
  /** The participant id of the node that the request went to. */
  at: number;
  /** A refusal counts as a read, because it claims a balance. */
  outcome: 'read' | 'refused' | 'applied';
  /** True for a retry. Its result may repeat the original one, so it does not show the current state. */
  isRepeated: boolean;
  /**
   * The state that a read observed, or that a write was applied to. `silent` means that the result exposes no state.
   * `unclear` means that it exposes something, but the state cannot be determined from it.
   */
  state: SessionReadState | 'silent' | 'unclear';
  writes: readonly AcknowledgedWrite[];
  /** True if the result provably lacks one of the session's own writes, even if the state is unclear. */
  lacksOwnWrites?: boolean;
  /** True if the session is the only writer, and read the balance that all its writes give. A subset may give it too. */
  matchesOwnWrites?: boolean;
}

/** The writes in a state: a prefix of each of `streams`, plus `extra` writes after a gap (see `packWriteId`). */
export interface SessionReadState {
  streams: readonly number[];
  upTo: readonly number[];
  extra?: readonly number[];
}

export interface WriteId {
  stream: number;
  seq: number;
}

/** A write that was acknowledged to a client. */
export interface AcknowledgedWrite extends WriteId {
  writer: SessionStep;
  /** The write's index among the known writes of its stream, or -1 if it has none. */
  index: number;
}

/** The result fields whose offsets a `ResultDecoder` receives, in this order. */
export const SESSION_RESULT_FIELDS = ['result', 'write', 'seen', 'also'];

/** Derives a step's state and writes from its result. `result` has already scanned the result's fields. */
export type ResultDecoder = (
  step: SessionStep,
  result: FieldScanner,
) => Pick<SessionStep, 'state' | 'writes' | 'lacksOwnWrites' | 'matchesOwnWrites'>;
