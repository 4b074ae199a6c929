import { extname } from 'node:path';
import { detectBinary } from '../../support/detect-binary.js';
import type { History } from '../history.js';
import { HistoryError } from '../io/errors.js';
import { parseHistory, readHistoryFile } from '../io/read.js';
import { setTransactions, transactionsOf } from '../transactions/from-history.js';
import { assumePreloaded } from '../transactions/preloaded.js';
import { readAwdit } from './awdit.js';
import { readDbcop } from './dbcop.js';
import { isDbcopText } from './dbcop-text.js';
import { detectNonLog } from './detect-non-log.js';
import { convertToOperationMaps, isJepsenText } from './jepsen/history-text.js';
import { type ImportOptions, readJepsen } from './jepsen/read.js';
import { readPlume } from './plume.js';
import { isPipe, type LogSource, openLogSource, readLogHead, toHistoryError } from './source.js';
import { rejectTruncatedNumber } from './truncated-number.js';

/** A kind of log. */
interface LogFormat {
  says: string;
  read(source: LogSource, options: ImportOptions): History;
}

/** What goes to the screen tells exactly what was found. */
function readHistoryText(source: LogSource, options: ImportOptions): History {
  const isExact = /jepsen\.util/.test(source.bytes.toString('latin1', 0, Math.min(source.size, 200)));
  try {
    rejectTruncatedNumber(source);
    return readJepsen(convertToOperationMaps(source), false, options, isExact);
  } catch (error) {
    throw toHistoryError(error, source);
  }
}

/** The formats of other tools' logs, by name. */
export const LOG_FORMATS: Readonly<Record<string, LogFormat>> = {
  touchstone: {
    says: 'histories of our own',
    read: ({ bytes, size, name }) => parseHistory(bytes.subarray(0, size), name),
  },
  edn: {
    says: 'Jepsen, Elle, Maelstrom: a list of operation maps, or one after the other',
    read: (source, options) => readJepsen(source, false, options),
  },
  text: {
    says: "Jepsen's history.txt, and what it writes on the screen: process :type :f value, one a line",
    read: readHistoryText,
  },
  json: { says: 'the same in JSON', read: (source, options) => readJepsen(source, true, options) },
  plume: { says: 'Plume, PolySI: r(key,value,session,transaction), one a line', read: readPlume },
  awdit: { says: "the same; and AWDIT's own: r key value, w key value, ---, ===", read: readAwdit },
  dbcop: { says: "dbcop's JSON: sessions of transactions of events; and its text: [x:=1 y==2]", read: readDbcop },
};

/**
 * The history in a file of one of the FORMATS, or of the one that its beginning shows; `-` is standard input. Throws
 * HistoryError, and nothing else, on whatever is none.
 */
export function readLog(path: string, format?: string, options: ImportOptions = {}): History {
  const history = readPathOrPipe(path, format, options);
  const log = options.preloaded === true ? transactionsOf(history) : undefined;
  const preloaded = log === undefined || 'unsupported' in log ? undefined : assumePreloaded(log);
  if (preloaded !== undefined) setTransactions(history, preloaded.log);
  return history;
}

function readPathOrPipe(path: string, format: string | undefined, options: ImportOptions): History {
  if (!isPipe(path)) return withFormatHint(format, readLogHead(path), () => readFile(path, format, options));
  const source = openLogSource(path);
  return withFormatHint(format, source, () => LOG_FORMATS[format ?? detectLogFormat(source)]!.read(source, options));
}

function readFile(path: string, format: string | undefined, options: ImportOptions): History {
  const chosen = format ?? detectLogFormat(readLogHead(path));
  // Our own are read piece by piece.
  return chosen === 'touchstone' ? readHistoryFile(path) : LOG_FORMATS[chosen]!.read(openLogSource(path), options);
}

/** Reads, and where that fails, and another format was asked for than the first bytes show, says so. */
function withFormatHint(format: string | undefined, head: LogSource, read: () => History): History {
  try {
    return read();
  } catch (error) {
    const detected = format === undefined || !(error instanceof HistoryError) ? format : detectFormatOrUndefined(head);
    if (!(error instanceof HistoryError) || detected === undefined || detected === format) throw error;
    const { file, line, problem, hint, column } = error;
    throw new HistoryError(file, line, problem, `${hint}; its beginning looks like --format ${detected}`, column);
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

/** The format that a log's first bytes show. Throws HistoryError where they show none. */
export function detectLogFormat(source: LogSource): string {
  const format = tryDetectLogFormat(source);
  if (format !== undefined) return format;
  const problem = 'its beginning does not show what kind of log it is';
  throw new HistoryError(source.name, undefined, problem, `say --format ${Object.keys(LOG_FORMATS).join(', ')}`);
}

/** The same; undefined where they show none. Throws HistoryError where they show that it is no log. */
export function tryDetectLogFormat({ name, bytes, size }: LogSource): string | undefined {
  const head = bytes.toString('latin1', 0, Math.min(size, 4096)).trimStart();
  const extension = extname(name.replace(/\.gz$/, ''));
  const notALog = detectBinary(bytes) ?? detectNonLog(head);
  if (notALog !== undefined) throw new HistoryError(name, undefined, ...notALog);
  if (head === '' && size <= 4096 && extension !== '.jsonl')
    throw new HistoryError(name, undefined, 'it is empty', 'a log has at least one operation');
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
