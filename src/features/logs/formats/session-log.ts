import type { History } from '../../../history/history.js';
import { LogFormatError } from '../../../history/logs/log-format-error.js';
import { type LogSource, lineNumberAt } from '../../../history/logs/source.js';
import {
  addDraftRead,
  addDraftWrite,
  beginTransaction,
  createTransactionsDraft,
  endTransaction,
  finishTransactionsDraft,
  type TransactionsDraft,
} from '../../../history/transactions/draft.js';
import { setTransactions } from '../../../history/transactions/from-history.js';
import { INITIAL_VERSION, TX_OUTCOME } from '../../../history/transactions/model.js';
import { formatToken } from '../../../history/transactions/tokens.js';
import { internVersion, type VersionTable } from '../../../history/transactions/version-table.js';
import {
  addImportedEvent,
  addImportedProcess,
  assembleImportedHistory,
  createImportedEvents,
  IMPORTED_KIND,
  type ImportDescription,
  type ImportedEvents,
} from './imported-events.js';

/**
 * A log under construction in one of the formats of the research checkers (Plume, AWDIT, dbcop). These list each
 * session's transactions in order and have no real-time information. Their definitions enforce session order at every
 * isolation level. Each transaction becomes an invoke event and a completion event.
 */
export interface SessionLog {
  readonly draft: TransactionsDraft;
  readonly events: ImportedEvents;
  /** Maps the token of a session's ID in the log to its session number, which is also its process index. */
  readonly sessions: Map<number, number>;
}

export function createSessionLog(): SessionLog {
  return { draft: createTransactionsDraft('register'), events: createImportedEvents(), sessions: new Map() };
}

/** Begins a transaction in the given session. Its text is at [from, to) in the log. */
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

/**
 * Adds a read or a write. `value` is a token, or NaN for the initial value. Throws LogFormatError on a duplicate write.
 */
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
  const hint = 'values must be unique per key, so that each read identifies one write';
  throw new LogFormatError(
    at,
    `value ${written} is written to key ${name} twice (first by the transaction on line ${line})`,
    hint,
  );
}

export function endSessionTransaction(log: SessionLog): void {
  endTransaction(log.draft);
}

/** Builds the history. Throws LogFormatError if the log has no transactions. */
export function finishSessionLog(
  log: SessionLog,
  source: LogSource,
  system: string,
  texts: Pick<ImportDescription, 'body' | 'text'>,
): History {
  if (log.draft.count === 0) throw new LogFormatError(0, 'the log has no transactions', 'expected at least one');
  const checks = [{ name: 'serializability', options: {}, named: true }];
  const history = assembleImportedHistory(log.events, {
    header: { run: source.name, system, checks },
    bytes: source.bytes,
    ...texts,
  });
  setTransactions(history, finishTransactionsDraft(log.draft, { hasRealTime: false, enforcesSessionOrder: true }));
  return history;
}
