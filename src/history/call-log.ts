import type { History } from './history.js';
import type { Interpretation, StartValue } from './object-log.js';

/** One client operation, with plain JavaScript values. Keywords become strings, and nil becomes null. */
export interface Call {
  process: string;
  f: string;
  key?: unknown;
  /** The `:value` of the invoke. */
  input: unknown;
  /** The `:value` of the completion. It is undefined if the outcome is `info`. */
  output: unknown;
  outcome: 'ok' | 'fail' | 'info';
  /** The event indexes of the invoke and the completion. `end` is -1 if the outcome is `info`. */
  invoke: number;
  end: number;
  /** True if the client never got the reply. `end` is then the event at which the node sent it. */
  isReplyLost?: true;
}

/** The `input` of a call on a multi-register is a list of these. A value of null means absent. */
export type RegisterAccess = readonly [action: 'r' | 'w', key: unknown, value: unknown];

/** The operations of a log that is checked against a multi-register or a user's own model, in order of invocation. */
export interface CallLog extends Interpretation<CallLog> {
  calls: readonly Call[];
  /** What each register of a multi-register holds at first. A user's model has its own initial state. */
  start: StartValue<unknown>;
}

const callLogs = new WeakMap<History, () => CallLog>();

/** Attaches a call log to its history. It is built on first use, because plain values take much more memory. */
export function setCallLog(history: History, build: () => CallLog): void {
  let log: CallLog | undefined;
  callLogs.set(history, () => (log ??= build()));
}

/** Returns undefined unless the log was imported for a multi-register or for a user's own model. */
export function callLogOf(history: History): CallLog | undefined {
  return callLogs.get(history)?.();
}
