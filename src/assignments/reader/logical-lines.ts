import { stripLinePrefix } from '../../support/line-prefix.js';
import type { TokenizedLine } from './facts.js';
import { type OutputContext, tokenizeOutputLine } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

const MAX_RECORD_LINES = 12;
/** A field whose key is a word, and whose value is not nested. */
const FIELD = /^[\s*-]*["']?([a-z_]+)["']?\s*:[^{}[\]]*$/i;
const PROMPT =
  /^\s*(?:[\w[\] -]{0,20}[^\s=-]|)>{1,3} *(?=\p{L})|^\$ +(?=\p{L})|^\s*(?:enter|command)[^:]{0,80}: *(?=\p{L})/iu;
/** After a prompt, these are commands and not results. */
const TYPED_COMMAND = /^(?:balance \w+|db|table)\s*$/i;
const TRACEBACK = /^\s*Traceback \(most|^\s+File ".*", line \d|^\s+at [\w$.<>/]+ ?\(.*\)\s*$|^goroutine \d+ \[/;

/**
 * Splits an output into tokenized lines without logger prefixes. It joins a record that has one field per line into its
 * first line, and leaves out stack traces.
 */
export function tokenizeOutput(output: string, context: OutputContext): TokenizedLine[] {
  const written = output.replace(/^\uFEFF/, '').split(/\r\n|\n|\r/);
  const typed = new Set<number>();
  let isInTrace = false;
  const result = written.map((line, i) => {
    isInTrace = TRACEBACK.test(line) || (isInTrace && /^(?: {4}|\t)/.test(line));
    if (isInTrace) return '';
    const prompt = PROMPT.exec(line) ?? PROMPT.exec(stripLinePrefix(line));
    // The prompt may ask for the account, as in "Enter client: A".
    const command = prompt?.input.slice(prompt[0].length) ?? '';
    if (command.trim().length < 2) return stripLinePrefix(line);
    typed.add(i);
    return TYPED_COMMAND.test(command) ? `print ${command}` : stripLinePrefix(command);
  });
  for (let start = 0; start < result.length; start++) {
    const length = countObjectLines(result, start) || countTransferLines(result, start);
    if (length === 0) continue;
    result[start] = result.slice(start, start + length).join(' ');
    result.fill('', start + 1, start + length);
  }
  return result.flatMap((text, i) => {
    if (!/[\p{L}\d✓✔✅✗✘❌…]|\{\s*\}|\[\s*\]|^\s*\.{3}/u.test(text)) return [];
    const tokens = tokenizeOutputLine(text, context);
    const wording = tokens.flatMap(({ kind, text }) => (kind === 'word' ? [text] : [])).join(' ');
    return [{ line: i + 1, text, tokens, wording, indent: text.search(/\S/), isTyped: typed.has(i) }];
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
  if (!FIELD.test(lines[start])) return 0;
  const keys = lines.slice(start, start + 3).map((text) => FIELD.exec(text)?.[1].toLowerCase() ?? '');
  const { sender, receiver, amount } = OUTPUT_WORDS;
  return [sender, receiver, amount].every((words) => keys.some((key) => words.has(key))) ? 3 : 0;
}
