import { UsageError } from '../../../app/usage-error.js';
import type { History } from '../../../history/history.js';
import { LogFormatError } from '../../../history/logs/log-format-error.js';
import type { ImportOptions } from '../../../history/logs/options.js';
import type { LogFormat } from '../../../history/logs/read-log.js';
import { type LogSource, toHistoryError } from '../../../history/logs/source.js';
import { createTokenTable } from '../../../history/transactions/tokens.js';
import { readAwdit } from './awdit.js';
import { readDbcop } from './dbcop.js';
import { isDbcopText } from './dbcop-text.js';
import { convertToOperationMaps, isJepsenText } from './jepsen/history-text.js';
import { readJepsen } from './jepsen/read.js';
import { readPlume } from './plume.js';
import { readStartToken } from './start-value.js';
import { rejectTruncatedNumber } from './truncated-number.js';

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

const READERS: readonly Omit<LogFormat, 'recognizes'>[] = [
  {
    name: 'edn',
    says: 'Jepsen, Elle or Maelstrom operation maps in EDN',
    maxBytes: MAX_OPERATION_MAP_BYTES,
    validateOptions: validateStartValue,
    read: (source, options) => readJepsen(source, false, options),
  },
  {
    name: 'text',
    says: "Jepsen's history.txt or console output: process :type :f value on each line",
    maxBytes: MAX_TEXT_BYTES,
    read: readHistoryText,
  },
  {
    name: 'json',
    says: 'Jepsen, Elle or Maelstrom operation maps in JSON',
    maxBytes: MAX_OPERATION_MAP_BYTES,
    read: (source, options) => readJepsen(source, true, options),
  },
  { name: 'plume', says: 'Plume or PolySI text: r(key,value,session,transaction) on each line', read: readPlume },
  {
    name: 'awdit',
    says: 'AWDIT text: the plume format, or lines of r key value, w key value, --- and ===',
    read: readAwdit,
  },
  { name: 'dbcop', says: 'dbcop sessions, in JSON or as text such as [x:=1 y==2]', read: readDbcop },
];

/** The formats of other tools. */
export const FOREIGN_FORMATS: readonly LogFormat[] = READERS.map((reader) => ({
  ...reader,
  recognizes: (head, extension) => detectForeignFormat(head, extension) === reader.name,
}));

/** Some files look like several formats, so the order of these tests matters. */
function detectForeignFormat(head: string, extension: string): string | undefined {
  if (isJepsenText(head)) return 'text';
  if (isDbcopText(head)) return 'dbcop';
  if (/^[rw]\(/.test(head)) return 'plume';
  if (/^([-=]+\s*\n\s*)*[rw][ \t]+\d+[ \t]+\d+\s/.test(`${head}\n`)) return 'awdit';
  if (/^[[(]?\s*(#(?!!)|;|\{\s*:)/.test(head)) return 'edn';
  if (/^(\[\s*){2}\{|^\{\s*"(params|data|info)"/.test(head) && /"events"|"data"/.test(head)) return 'dbcop';
  if (/^\[?\s*\{\s*"/.test(head) && /":?(process|type)"\s*:/.test(head)) return 'json';
  return extension === '.edn' ? 'edn' : undefined;
}

function validateStartValue({ initial }: Pick<ImportOptions, 'initial'>): void {
  if (initial === undefined) return;
  try {
    readStartToken(initial, createTokenTable());
  } catch (error) {
    if (!(error instanceof LogFormatError)) throw error;
    throw new UsageError(`--initial must be one value, such as 0, nil or '"text"', but got "${initial}".`);
  }
}
