import { closeSync, openSync, readSync } from 'node:fs';
import { decodeText, NotTextError, normalizeNewlines } from '../support/text/plain-text.js';
import { ScenarioError } from './scenario-error.js';

const MAX_BYTES = 1024 * 1024;
/** The first bytes of a history file, which users sometimes pass in place of a scenario. */
const HISTORY_PREFIX = '{"touchstone":"history"';

/** Reads a text file of at most 1 MiB. Throws a ScenarioError that calls it a `noun` file. */
export function readSourceFile(
  path: string,
  noun: 'scenario' | 'system' | 'group' | 'text' | 'schema' | 'pattern',
): string {
  const reject = (message: string, expected: string): never => {
    throw new ScenarioError([{ file: path, line: 0, column: 0, message, expected }]);
  };
  let bytes: Uint8Array;
  try {
    bytes = readAtMost(path, MAX_BYTES + 1);
  } catch (error) {
    return reject(`cannot be read: ${describeReadError(error)}`, `the path of a ${noun} file`);
  }
  if (Buffer.from(bytes.subarray(0, HISTORY_PREFIX.length)).toString() === HISTORY_PREFIX)
    return reject(`is a history, not a ${noun}`, `a ${noun} file; use "check" or "replay" for a history`);
  if (bytes.length > MAX_BYTES) return reject('is larger than 1 MiB', `a ${noun} file of at most 1 MiB`);
  try {
    return normalizeNewlines(decodeText(bytes));
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    const { message, line = 0 } = error;
    throw new ScenarioError([{ file: path, line, column: Math.min(line, 1), message }]);
  }
}

/** Reads up to `limit` bytes without relying on the file size, which pipes and devices do not report. */
function readAtMost(path: string, limit: number): Uint8Array {
  const file = openSync(path, 'r');
  try {
    const buffer = new Uint8Array(limit);
    let filled = 0;
    for (let read = -1; read !== 0 && filled < limit; filled += read)
      read = readSync(file, buffer, filled, limit - filled, null);
    return buffer.subarray(0, filled);
  } finally {
    closeSync(file);
  }
}

function describeReadError(error: unknown): string {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return 'no such file';
  if (code === 'EISDIR') return 'it is a folder';
  if (code === 'EACCES' || code === 'EPERM') return 'permission denied';
  return code ?? 'it could not be opened';
}
