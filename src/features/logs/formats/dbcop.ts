import type { History } from '../../../history/history.js';
import { LogFormatError } from '../../../history/logs/log-format-error.js';
import { type LogSource, toHistoryError } from '../../../history/logs/source.js';
import { transactionsOf } from '../../../history/transactions/from-history.js';
import { treatZerosAsInitial } from '../../../history/transactions/initial-values.js';
import { internKey } from '../../../history/transactions/version-table.js';
import { isDbcopText, readDbcopText } from './dbcop-text.js';
import {
  createEdnLexer,
  EDN_FORM,
  type EdnLexer,
  enterList,
  lexerText,
  peekEdn,
  readEdnScalar,
  skipColon,
  skipForm,
  tryLeaveList,
  unexpectedFormError,
} from './edn/lexer.js';
import { ednMapToObject } from './edn/to-js.js';
import { matchKeyword } from './jepsen/operation-map.js';
import {
  addSessionOperation,
  beginSessionTransaction,
  createSessionLog,
  endSessionTransaction,
  finishSessionLog,
  type SessionLog,
} from './session-log.js';

/**
 * Reads a dbcop log in JSON or in text (see `readDbcopText`). Throws HistoryError.
 *
 * The JSON is a list of sessions, either at the top level or under "data". A session is a list of transactions such as
 * `{"events": [...], "committed": true}`. An event has one of three forms:
 *
 * - `{"Write": {"variable": 0, "version": 1}}` or `{"Read": {"variable": 0, "version": null}}`;
 * - `["w", 0, 1]` or `["r", 0, null]`;
 * - `{"write": true, "variable": 0, "value": 1, "success": true}`, from the first dbcop release.
 *
 * A read of null returns the initial value, as does a read of 0 if no transaction writes 0 to that variable.
 */
export function readDbcop(source: LogSource): History {
  const isText = isDbcopText(source.bytes.toString('latin1', 0, Math.min(source.size, 4096)));
  const history = isText ? readDbcopText(source) : readJson(source);
  const transactions = transactionsOf(history);
  // dbcop uses 0 for the initial value.
  if (!('unsupported' in transactions)) treatZerosAsInitial(transactions, 'always');
  return history;
}

function readJson(source: LogSource): History {
  const log = createSessionLog();
  const lexer = createEdnLexer(source.bytes, source.size, true, log.draft.versions.tokens);
  try {
    let sessions = -1;
    if (peekEdn(lexer) === 123) {
      forEachKey(lexer, (key) => {
        if (key === KEY.data) sessions = lexer.at;
        skipForm(lexer);
      });
      if (sessions < 0)
        throw new LogFormatError(lexer.at, 'the log has no "data" key', 'expected the list of sessions under "data"');
    }
    const isBareList = sessions < 0;
    if (!isBareList) lexer.at = sessions;
    enterList(lexer, 'the list of sessions');
    for (let session = 0; !tryLeaveList(lexer); session++) {
      enterList(lexer, "the list of a session's transactions");
      while (!tryLeaveList(lexer)) readTransaction(log, lexer, session, source);
    }
    if (isBareList && peekEdn(lexer) !== 0)
      throw unexpectedFormError(lexer, 'the end of the log after the list of sessions');
    return finishSessionLog(log, source, 'dbcop', { body: (_, text) => ednMapToObject(text, true) });
  } catch (error) {
    throw toHistoryError(error, source);
  }
}

function readTransaction(log: SessionLog, lexer: EdnLexer, session: number, source: LogSource): void {
  const start = lexer.at;
  let events = -1;
  let isCommitted: boolean | undefined;
  forEachKey(lexer, (key) => {
    if (key === KEY.events) events = lexer.at;
    // The first dbcop release writes `success` instead of `committed`.
    if (key === KEY.committed || key === KEY.success) isCommitted = readBoolean(lexer, NAMES[key]!);
    else skipForm(lexer);
  });
  if (events < 0 || isCommitted === undefined) {
    throw new LogFormatError(
      start,
      `transaction has no "${events < 0 ? 'events' : 'committed'}" key`,
      'expected {"events": [...], "committed": true}',
    );
  }
  const end = lexer.at;
  beginSessionTransaction(log, session, isCommitted, start, end);
  const failed: DbcopEvent[] = [];
  lexer.at = events;
  enterList(lexer, 'the list of events');
  while (!tryLeaveList(lexer)) {
    const event = readEvent(lexer);
    if (event.succeeded) addEvent(log, event, source);
    else if (event.isWrite) failed.push(event);
  }
  endSessionTransaction(log);
  // Failed writes go into a separate, aborted transaction.
  if (failed.length > 0) {
    beginSessionTransaction(log, session, false, start, end);
    for (const event of failed) addEvent(log, event, source);
    endSessionTransaction(log);
  }
  lexer.at = end;
}

interface DbcopEvent {
  at: number;
  isWrite: boolean;
  /** The variable and the version are tokens. NaN means null. */
  variable: number;
  version: number;
  /** In logs of the first dbcop release, individual events can fail. */
  succeeded: boolean;
}

function addEvent(log: SessionLog, { isWrite, variable, version, at }: DbcopEvent, source: LogSource): void {
  addSessionOperation(log, isWrite, internKey(log.draft.versions, variable), version, source, at);
}

function readEvent(lexer: EdnLexer): DbcopEvent {
  const at = lexer.at;
  let kind = '';
  let variable = Number.NaN;
  let version: number | undefined;
  let succeeded = true;
  function readField(key: number): void {
    if (key === KEY.variable) variable = readToken(lexer, 'the variable');
    else if (key === KEY.version || key === KEY.value) version = readToken(lexer, 'the version, or null');
    else if (key === KEY.write) kind = readBoolean(lexer, 'write') ? 'w' : 'r';
    else if (key === KEY.success) succeeded = readBoolean(lexer, 'success');
    else skipForm(lexer);
  }
  if (peekEdn(lexer) === 91) {
    lexer.at++;
    kind = KINDS[matchKeyword(lexer, KIND_NAMES)] ?? '';
    if (kind === '') skipForm(lexer);
    variable = readToken(lexer, 'the variable');
    version = readToken(lexer, 'the version, or null');
    if (!tryLeaveList(lexer)) throw unexpectedFormError(lexer, ']');
  } else {
    forEachKey(lexer, (key) => {
      if (key !== KEY.Read && key !== KEY.Write) return readField(key);
      kind = key === KEY.Read ? 'r' : 'w';
      forEachKey(lexer, readField);
    });
  }
  const isWrite = kind === 'w';
  const isComplete = (isWrite || kind === 'r') && !Number.isNaN(variable) && version !== undefined;
  if (!isComplete || (isWrite && Number.isNaN(version))) {
    const hint =
      'expected {"Write": {"variable": 0, "version": 1}} or {"Read": ...}, ["w", 0, 1] or ["r", 0, 1], or {"write": true, "variable": 0, "value": 1, "success": true}';
    throw new LogFormatError(at, 'invalid event', hint);
  }
  return { at, isWrite, variable, version: version!, succeeded };
}

function readBoolean(lexer: EdnLexer, key: string): boolean {
  peekEdn(lexer);
  const at = lexer.at;
  skipForm(lexer);
  const word = lexerText(lexer, at, Math.min(lexer.at, at + 30));
  if (word !== 'true' && word !== 'false')
    throw new LogFormatError(at, `"${key}" is ${word}`, 'expected true or false');
  return word === 'true';
}

/** Reads a scalar and returns its token, or NaN for null. */
function readToken(lexer: EdnLexer, expected: string): number {
  const found = readEdnScalar(lexer);
  if (found === EDN_FORM.nil) return Number.NaN;
  if (found !== EDN_FORM.scalar) throw unexpectedFormError(lexer, expected);
  return lexer.token;
}

const NAMES = [
  'data',
  'events',
  'committed',
  'success',
  'Read',
  'Write',
  'variable',
  'version',
  'value',
  'write',
] as const;
const NAME_BYTES = NAMES.map((name) => Buffer.from(name));
/** The index of each name in NAMES. */
const KEY = Object.fromEntries(NAMES.map((name, k) => [name, k])) as Record<(typeof NAMES)[number], number>;
const KINDS = ['r', 'w'];
const KIND_NAMES = KINDS.map((name) => Buffer.from(name));

/** Reads a JSON object. For each member, calls `onKey` with its KEY (-1 if unknown); `onKey` must consume the value. */
function forEachKey(lexer: EdnLexer, onKey: (key: number) => void): void {
  if (peekEdn(lexer) !== 123) throw unexpectedFormError(lexer, 'an object');
  lexer.at++;
  while (peekEdn(lexer) !== 125) {
    const key = matchKeyword(lexer, NAME_BYTES);
    if (key < 0) {
      if (peekEdn(lexer) !== 34) throw unexpectedFormError(lexer, 'a key or }');
      skipForm(lexer);
    }
    skipColon(lexer);
    peekEdn(lexer);
    onKey(key);
  }
  lexer.at++;
}
