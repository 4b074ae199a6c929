import { extname } from 'node:path';
import type { History } from '../history.js';
import { addImportWarning } from '../import-notes.js';
import { HistoryError } from '../io/errors.js';
import { parseHistory, readHistorySource } from '../io/read.js';
import { objectLogOf } from '../object-log.js';
import { setTransactions, transactionsOf } from '../transactions/from-history.js';
import { assumePreloaded } from '../transactions/preloaded.js';
import { detectNonLog } from './detect-non-log.js';
import type { ImportOptions } from './options.js';
import { headOfLog, type LogSource, loadLog, withLogBytes } from './source.js';
import { findOneLog } from './store.js';

/** A log format that `check` can read. */
export interface LogFormat {
  /** The value of `--format`. */
  name: string;
  /** A one-line description, for help text. */
  says: string;
  /** The size limit, if it is below the 4 GiB that any log may have. */
  maxBytes?: number;
  /** Whether a file that starts with `head` has this format. The first format that recognizes it is used. */
  recognizes(head: string, extension: string): boolean;
  /** Throws UserError if no log could be read with these options. */
  validateOptions?(options: Pick<ImportOptions, 'initial'>): void;
  read(source: LogSource, options: ImportOptions): History;
}

export const LOG_FORMATS: Readonly<Record<string, LogFormat>> = {
  touchstone: {
    name: 'touchstone',
    says: 'a Touchstone history',
    recognizes: (head) => head === '' || /^\{[^\n]*"touchstone"\s*:\s*"history"/.test(head),
    read: ({ bytes, size, name }) => parseHistory(bytes.subarray(0, size), name),
  },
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

/** Input that is in no format is rejected by its first bytes. */
function readPathOrPipe(path: string, format: string | undefined, options: ImportOptions): History {
  const formatOf = (head: LogSource) => LOG_FORMATS[format ?? detectLogFormat(head)]!;
  const maxBytesFor = (head: LogSource) => formatOf(head).maxBytes ?? Infinity;
  return withLogBytes(path, maxBytesFor, (source) => {
    const head = headOfLog(source);
    const { name, maxBytes, read } = formatOf(head);
    // Touchstone histories are streamed instead of being loaded whole.
    return withFormatHint(format, head, () =>
      name === 'touchstone' ? readHistorySource(source) : read(loadLog(source, maxBytes), options),
    );
  });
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
  return Object.values(LOG_FORMATS).find((format) => format.recognizes(head, extension))?.name;
}
