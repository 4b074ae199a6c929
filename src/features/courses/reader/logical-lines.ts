import type { TokenizedLine } from './facts.js';
import { splitAtPrompts } from './prompts.js';
import { type OutputContext, tokenizeOutputLine } from './tokens.js';
import { correctKeywords, OUTPUT_WORDS } from './vocabulary.js';

const MAX_RECORD_LINES = 12;
/** A field whose key is a word, and whose value is not nested. */
const FIELD = /^[^\p{L}\d{}[\]]*([a-z_]+)["']?\s*:[^{}[\]]*$/iu;
/** Docker Compose numbers the containers of a service, as in `node2-1  |`. */
const CONTAINER = /^([a-z][\w-]{1,40})[-_]1 +\|(?<=(?:\d|driver|client)[-_]1 +\|)/;
const TRACEBACK = /^\s*Traceback \(most|^\s+File ".*", line \d|^\s+at [\w$.<>/]+ ?\(.*\)\s*$|^goroutine \d+ \[/;

/**
 * Splits an output into tokenized lines without logger prefixes. It joins a record that has one field per line into its
 * first line, and leaves out stack traces.
 */
export function tokenizeOutput(output: string, context: OutputContext): TokenizedLine[] {
  const written = output.split(/\r\n|\n|\r/);
  let isInTrace = false;
  const lines = written.map((line) => {
    isInTrace = TRACEBACK.test(line) || (isInTrace && /^(?: {4}|\t)/.test(line));
    return isInTrace ? '' : correctKeywords(line.replace(CONTAINER, '$1 |'));
  });
  const parts = splitAtPrompts(lines, context).flatMap((own, i) => own.map((part) => ({ ...part, line: i + 1 })));
  const result = parts.map(({ text }) => text);
  for (let start = 0; start < result.length; start++) {
    const length = countObjectLines(result, start) || countTransferLines(result, start);
    if (length === 0) continue;
    result[start] = result.slice(start, start + length).join(' ');
    result.fill('', start + 1, start + length);
  }
  return result.flatMap((text, i) => {
    if (!/[\p{L}\d✓✔✅✗✘❌…]|\{\s*\}|\[\s*\]|^\s*\.{3}/u.test(text)) return [];
    const tokens = tokenizeOutputLine(text, context);
    const wording = [...new Set(tokens.flatMap(({ kind, text }) => (kind === 'word' ? [text] : [])))].join(' ');
    return [{ ...parts[i], text, tokens, wording, indent: text.search(/\S/) }];
  });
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
  const keys = lines
    .slice(start, start + 3)
    .map((text, i) => (i === 0 ? /\b([a-z]+)["']?\s*:[^:]*$/i : FIELD).exec(text)?.[1].toLowerCase() ?? '');
  const { sender, receiver, amount } = OUTPUT_WORDS;
  return [sender, receiver, amount].every((words) => keys.some((key) => words.has(key))) ? 3 : 0;
}
