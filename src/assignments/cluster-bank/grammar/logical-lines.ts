import { stripLinePrefix } from '../../../support/line-prefix.js';
import { OUTPUT_WORDS } from './vocabulary.js';

const MAX_RECORD_LINES = 12;
/** A field whose key is a word, and whose value is not nested. */
const FIELD = /^[\s*-]*["']?([a-z_]+)["']?\s*:[^{}[\]]*$/i;
/** After a prompt, `balance 41` is a command and not a result. */
const TYPED_COMMAND = /^\s*[a-z-]+> *(balance \d+|db)\s*$/i;

/** Removes the lines' logger prefixes, and joins each record that has one field per line into its first line. */
export function toLogicalLines(lines: readonly string[]): string[] {
  const result = lines.map((line) => stripLinePrefix(line.replace(TYPED_COMMAND, 'print $1')));
  for (let start = 0; start < result.length; start++) {
    const length = countObjectLines(result, start) || countTransferLines(result, start);
    if (length === 0) continue;
    result[start] = result.slice(start, start + length).join(' ');
    result.fill('', start + 1, start + length);
  }
  return result;
}

/** Returns the length of the pretty-printed object that starts at a line, or 0. */
function countObjectLines(lines: readonly string[], start: number): number {
  if (!lines[start].trimEnd().endsWith('{')) return 0;
  let length = 1;
  while (length < MAX_RECORD_LINES && FIELD.test(lines[start + length] ?? '')) length++;
  return length > 2 && /^\s*\}[\s,]*$/.test(lines[start + length] ?? '') ? length + 1 : 0;
}

/** Returns 3 if a sender, a receiver and an amount stand on three lines from `start`, and otherwise 0. */
function countTransferLines(lines: readonly string[], start: number): number {
  if (!FIELD.test(lines[start])) return 0;
  const keys = lines.slice(start, start + 3).map((text) => FIELD.exec(text)?.[1].toLowerCase() ?? '');
  const { sender, receiver, amount } = OUTPUT_WORDS;
  return [sender, receiver, amount].every((words) => keys.some((key) => words.has(key))) ? 3 : 0;
}
