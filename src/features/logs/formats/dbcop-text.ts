import type { History } from '../../../history/history.js';
import { LogFormatError } from '../../../history/logs/log-format-error.js';
import { type LogSource, toHistoryError } from '../../../history/logs/source.js';
import { type TokenTable, tokenOf } from '../../../history/transactions/tokens.js';
import { internKey } from '../../../history/transactions/version-table.js';
import { MAX_NUMBER_DIGITS } from './edn/numbers.js';
import {
  addSessionOperation,
  beginSessionTransaction,
  createSessionLog,
  endSessionTransaction,
  finishSessionLog,
  type SessionLog,
} from './session-log.js';

/** Whether the start of a log looks like dbcop's text format. */
export function isDbcopText(head: string): boolean {
  return /^([ \t]*(\/\/[^\n]*)?\r?\n|[ \t]*-+[ \t]*\r?\n)*[ \t]*(\[\s*[A-Za-z0-9_]+(:=|==)|\/\/[^\n]*$)/.test(head);
}

/**
 * Reads dbcop's text format. Transactions are written as `[x:=1 y==2 z==?]`, in session order, and a trailing `!` marks
 * an aborted one. Lines of dashes separate sessions, and `//` starts a comment. A read of `?` returns the initial
 * value, as does a read of 0 if no transaction writes 0 to that variable. Throws HistoryError.
 */
export function readDbcopText(source: LogSource): History {
  const log = createSessionLog();
  const { bytes, size } = source;
  let session = 0;
  try {
    for (let at = 0; at < size;) {
      const newline = bytes.indexOf(10, at);
      const end = newline < 0 ? size : newline;
      if (end - at > MAX_LINE_BYTES)
        throw new LogFormatError(at, 'line is too long', `the limit is ${MAX_LINE_BYTES} bytes`);
      const line = bytes.toString('latin1', at, end).replace(/\/\/.*$/s, '');
      if (/^\s*-+\s*$/.test(line)) session++;
      else parseLine(log, source, session, at, line);
      at = end + 1;
    }
    return finishSessionLog(log, source, 'dbcop', { body: (_, text) => ({ transaction: text.trim() }) });
  } catch (error) {
    throw toHistoryError(error, source);
  }
}

const MAX_LINE_BYTES = 2 ** 28;
const TRANSACTION = /\s*(?:\[([^[\]]*)\](!?)|(\S))/y;
const EVENT = new RegExp(
  `\\s*(?:([\\p{L}\\p{N}_]+)(?:(:=)(\\d{1,${MAX_NUMBER_DIGITS}})|==(?:(\\d{1,${MAX_NUMBER_DIGITS}})|\\?))(?!\\S)|(\\S))`,
  'uy',
);

function parseLine(log: SessionLog, source: LogSource, session: number, from: number, line: string): void {
  TRANSACTION.lastIndex = 0;
  for (let match = TRANSACTION.exec(line); match !== null; match = TRANSACTION.exec(line)) {
    const [whole, events, abortMark, other] = match;
    const end = from + TRANSACTION.lastIndex;
    if (other !== undefined) throw malformedError(end - 1, line.slice(end - 1 - from));
    const start = end - whole.trimStart().length;
    beginSessionTransaction(log, session, abortMark === '', start, end);
    parseEvents(log, source, start + 1, events!);
    endSessionTransaction(log);
  }
}

function parseEvents(log: SessionLog, source: LogSource, from: number, latin: string): void {
  const { versions } = log.draft;
  const text = Buffer.from(latin, 'latin1').toString();
  EVENT.lastIndex = 0;
  for (let match = EVENT.exec(text); match !== null; match = EVENT.exec(text)) {
    const [whole, variable, assigns, written, read, other] = match;
    const at = from + Buffer.byteLength(text.slice(0, EVENT.lastIndex - whole.trimStart().length));
    if (other !== undefined) throw malformedError(at, text.slice(EVENT.lastIndex - 1));
    const digits = written ?? read;
    const version = digits === undefined ? Number.NaN : integerToken(digits, versions.tokens);
    addSessionOperation(
      log,
      assigns !== undefined,
      internKey(versions, tokenOf(versions.tokens, variable!)),
      version,
      source,
      at,
    );
  }
}

function integerToken(digits: string, tokens: TokenTable): number {
  return tokenOf(tokens, BigInt(digits));
}

function malformedError(at: number, text: string): LogFormatError {
  const hint = 'expected transactions such as [x:=1 y==2 z==?] (followed by ! if aborted), or a line of dashes';
  return new LogFormatError(at, `unexpected ${JSON.stringify(text.slice(0, 30))}`, hint);
}
