import type { History } from '../history.js';
import {
  addDraftRead,
  addDraftWrite,
  beginTransaction,
  createTransactionsDraft,
  endTransaction,
  finishTransactionsDraft,
  type TransactionsDraft,
} from '../transactions/draft.js';
import { setTransactions } from '../transactions/from-history.js';
import { INITIAL_VERSION, TX_OUTCOME } from '../transactions/model.js';
import { formatToken } from '../transactions/tokens.js';
import { internVersion, type VersionTable } from '../transactions/version-table.js';
import {
  addImportedEvent,
  addImportedProcess,
  assembleImportedHistory,
  createImportedEvents,
  IMPORTED_KIND,
  type ImportDescription,
  type ImportedEvents,
} from './imported-events.js';
import { LogFormatError } from './log-format-error.js';
import { type LogSource, lineNumberAt } from './source.js';

/**
 * A log that tells, of each session, its transactions in their order, and nothing of time: the formats of the academic
 * checkers. Their definitions count the order of a session at every level. Each transaction becomes two events.
 */
export interface SessionLog {
  readonly draft: TransactionsDraft;
  readonly events: ImportedEvents;
  /** Numbers of sessions by their names (tokens) in the log, and their processes. */
  readonly sessions: Map<number, number>;
}

export function createSessionLog(): SessionLog {
  return { draft: createTransactionsDraft('register'), events: createImportedEvents(), sessions: new Map() };
}

/** Begins a transaction of the session of this name, whose text stands in [from, to) of the log. */
export function beginSessionTransaction(
  log: SessionLog,
  session: number,
  isCommitted: boolean,
  from: number,
  to: number,
): void {
  const { draft, events, sessions } = log;
  let number = sessions.get(session);
  if (number === undefined) {
    number = addImportedProcess(events, `s${formatToken(draft.versions.tokens, session)}`, 1);
    sessions.set(session, number);
  }
  const time = events.count;
  const invoke = addImportedEvent(events, IMPORTED_KIND.invoke, number, -1, time, from, from);
  const outcome = isCommitted ? TX_OUTCOME.ok : TX_OUTCOME.fail;
  const completion = addImportedEvent(events, outcome + 1, number, invoke, time + 1, from, to);
  beginTransaction(draft, number, outcome, invoke, completion);
}

/** Adds a read, or a write, of a value (a token; NaN: the key as it was at the start). Throws LogProblem at `at`. */
export function addSessionOperation(
  log: SessionLog,
  isWrite: boolean,
  key: number,
  value: number,
  source: LogSource,
  at: number,
): void {
  const { draft, events } = log;
  const { versions }: { versions: VersionTable } = draft;
  if (!isWrite) {
    addDraftRead(draft, key, Number.isNaN(value) ? INITIAL_VERSION : internVersion(versions, key, value));
    return;
  }
  addDraftWrite(draft, key, internVersion(versions, key, value), INITIAL_VERSION);
  if (draft.duplicate === undefined) return;
  const { key: name, value: written, first } = draft.duplicate;
  const line = lineNumberAt(source, events.start[draft.invoked[first]!]!);
  const hint = 'no value is written to a key twice, or nobody can say which write a read found';
  throw new LogFormatError(
    at,
    `value ${written} is written to key ${name} again, after the transaction of line ${line}`,
    hint,
  );
}

export function endSessionTransaction(log: SessionLog): void {
  endTransaction(log.draft);
}

/** The history of the transactions so far. Throws LogProblem where there are none. */
export function finishSessionLog(
  log: SessionLog,
  source: LogSource,
  system: string,
  texts: Pick<ImportDescription, 'body' | 'text'>,
): History {
  if (log.draft.count === 0) throw new LogFormatError(0, 'there are no transactions in it', 'expected at least one');
  const checks = [{ name: 'serializability', options: {}, named: true }];
  const history = assembleImportedHistory(log.events, {
    header: { run: source.name, system, checks },
    bytes: source.bytes,
    ...texts,
  });
  setTransactions(history, finishTransactionsDraft(log.draft, { hasRealTime: false, enforcesSessionOrder: true }));
  return history;
}
