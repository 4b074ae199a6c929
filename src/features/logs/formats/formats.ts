import { extname } from 'node:path';
import type { History } from '../../../history/history.js';
import { addImportWarning } from '../../../history/import-notes.js';
import { HistoryError } from '../../../history/io/errors.js';
import { parseHistory, readHistoryFile } from '../../../history/io/read.js';
import { detectNonLog } from '../../../history/logs/detect-non-log.js';
import type { ImportOptions } from '../../../history/logs/options.js';
import { isPipe, type LogSource, openLogSource, readLogHead, toHistoryError } from '../../../history/logs/source.js';
import { findOneLog } from '../../../history/logs/store.js';
import { objectLogOf } from '../../../history/object-log.js';
import { setTransactions, transactionsOf } from '../../../history/transactions/from-history.js';
import { assumePreloaded } from '../../../history/transactions/preloaded.js';
import { readAwdit } from './awdit.js';
import { readDbcop } from './dbcop.js';
import { isDbcopText } from './dbcop-text.js';
import { convertToOperationMaps, isJepsenText } from './jepsen/history-text.js';
import { readJepsen } from './jepsen/read.js';
import { readPlume } from './plume.js';
import { rejectTruncatedNumber } from './truncated-number.js';

/** A log format that `check` can read. */
interface LogFormat {
  /** A one-line description, for help text. */
  says: string;
  /** The size limit, if it is below the 4 GiB that any log may have. */
  maxBytes?: number;
  read(source: LogSource, options: ImportOptions): History;
}

/** Reads Jepsen's text formats. Its console output has its own conventions: see `JepsenOptions`. */
function readHistoryText(source: LogSource, options: ImportOptions): History {
  const isConsoleOutput = /jepsen\.util/.test(source.bytes.toString('latin1', 0, Math.min(source.size, 200)));
  try {
    rejectTruncatedNumber(source);
    return readJepsen(convertToOperationMaps(source), false, { ...options, isConsoleOutput });
  } catch (error) {
    throw toHistoryError(error, source);
  }
}

/** Checking a log of operation maps takes about five times its size in memory. */
const MAX_OPERATION_MAP_BYTES = 2 ** 30;
/** A text log is converted as one string, which grows and must stay below the 512 MiB that V8 allows. */
const MAX_TEXT_BYTES = 2 ** 27;

/** The supported log formats, by their `--format` name. */
export const LOG_FORMATS: Readonly<Record<string, LogFormat>> = {
  touchstone: {
    says: 'a Touchstone history',
    read: ({ bytes, size, name }) => parseHistory(bytes.subarray(0, size), name),
  },
  edn: {
    says: 'Jepsen, Elle or Maelstrom operation maps in EDN',
    maxBytes: MAX_OPERATION_MAP_BYTES,
    read: (source, options) => readJepsen(source, false, options),
  },
  text: {
    says: "Jepsen's history.txt or console output: process :type :f value on each line",
    maxBytes: MAX_TEXT_BYTES,
    read: readHistoryText,
  },
  json: {
    says: 'Jepsen, Elle or Maelstrom operation maps in JSON',
    maxBytes: MAX_OPERATION_MAP_BYTES,
    read: (source, options) => readJepsen(source, true, options),
  },
  plume: { says: 'Plume or PolySI text: r(key,value,session,transaction) on each line', read: readPlume },
  awdit: { says: 'AWDIT text: the plume format, or lines of r key value, w key value, --- and ===', read: readAwdit },
  dbcop: { says: 'dbcop sessions, in JSON or as text such as [x:=1 y==2]', read: readDbcop },
};

/**
 * Reads a log in one of the LOG_FORMATS. If `format` is absent, it is detected from the start of the file. The path `-`
 * means standard input, and a folder stands for the one log in it. Invalid input always throws HistoryError.
 */
export function readLog(path: string, format?: string, options: ImportOptions = {}): History {
  const history = readPathOrPipe(findOneLog(path), format, options);
  warnIfStartIgnored(history, options);
  const log = options.preloaded === true ? transactionsOf(history) : undefined;
  const preloaded = log === undefined || 'unsupported' in log ? undefined : assumePreloaded(log);
  if (preloaded !== undefined) setTransactions(history, preloaded.log);
  return history;
}

function warnIfStartIgnored(history: History, { initial, nilReads, workload }: ImportOptions): void {
  const kind = objectLogOf(history)?.kind;
  if (kind === 'register' || kind === 'map' || workload === 'multi-register') return;
  if (initial !== undefined)
    addImportWarning(history, '--initial has no effect, because the log has no single registers or maps');
  if (nilReads !== undefined)
    addImportWarning(history, '--nil-reads has no effect, because the log has no single registers or maps');
}

function readPathOrPipe(path: string, format: string | undefined, options: ImportOptions): History {
  if (!isPipe(path)) return withFormatHint(format, readLogHead(path), () => readFile(path, format, options));
  const source = openLog(path, format);
  return withFormatHint(format, source, () => LOG_FORMATS[format ?? detectLogFormat(source)]!.read(source, options));
}

function readFile(path: string, format: string | undefined, options: ImportOptions): History {
  const chosen = format ?? detectLogFormat(readLogHead(path));
  // Touchstone histories are streamed instead of being loaded whole.
  return chosen === 'touchstone' ? readHistoryFile(path) : LOG_FORMATS[chosen]!.read(openLog(path, chosen), options);
}

/** Loads a log within the size limit of its format. Input that is in no format is rejected by its first bytes. */
function openLog(path: string, format: string | undefined): LogSource {
  return openLogSource(path, (head) => LOG_FORMATS[format ?? detectLogFormat(head)]!.maxBytes ?? Infinity);
}

/**
 * Calls `read`. If it fails and the file looks like a different format than the requested one, adds that to the hint.
 */
function withFormatHint(format: string | undefined, head: LogSource, read: () => History): History {
  try {
    return read();
  } catch (error) {
    const detected = format === undefined || !(error instanceof HistoryError) ? format : detectFormatOrUndefined(head);
    if (!(error instanceof HistoryError) || detected === undefined || detected === format) throw error;
    const { file, line, problem, hint, column } = error;
    throw new HistoryError(file, line, problem, `${hint}; the file looks like --format ${detected}`, column);
  }
}

function detectFormatOrUndefined(head: LogSource): string | undefined {
  try {
    return detectLogFormat(head);
  } catch (error) {
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}

/** Detects the format from the first bytes of a log. Throws HistoryError if they match no format. */
export function detectLogFormat(source: LogSource): string {
  const format = tryDetectLogFormat(source);
  if (format !== undefined) return format;
  const hint = `pass --format with one of: ${Object.keys(LOG_FORMATS).join(', ')}`;
  throw new HistoryError(source.name, undefined, 'cannot detect the log format', hint);
}

/**
 * Like `detectLogFormat`, but returns undefined if no format matches. Still throws if the file is clearly not a log.
 */
export function tryDetectLogFormat({ name, bytes, size }: LogSource): string | undefined {
  const head = bytes.toString('latin1', 0, Math.min(size, 4096)).trimStart();
  const extension = extname(name.replace(/\.gz$/, ''));
  const notALog = detectNonLog(head);
  if (notALog !== undefined) throw new HistoryError(name, undefined, ...notALog);
  if (head === '' && size <= 4096 && extension !== '.jsonl')
    throw new HistoryError(name, undefined, 'the file is empty', 'a log must have at least one operation');
  if (/^\{[^\n]*"touchstone"\s*:\s*"history"/.test(head) || head === '') return 'touchstone';
  if (isJepsenText(head)) return 'text';
  if (isDbcopText(head)) return 'dbcop';
  if (/^[rw]\(/.test(head)) return 'plume';
  if (/^([-=]+\s*\n\s*)*[rw][ \t]+\d+[ \t]+\d+\s/.test(`${head}\n`)) return 'awdit';
  if (/^[[(]?\s*(#(?!!)|;|\{\s*:)/.test(head)) return 'edn';
  if (/^(\[\s*){2}\{|^\{\s*"(params|data|info)"/.test(head) && /"events"|"data"/.test(head)) return 'dbcop';
  if (/^\[?\s*\{\s*"/.test(head) && /":?(process|type)"\s*:/.test(head)) return 'json';
  return extension === '.edn' ? 'edn' : undefined;
}
