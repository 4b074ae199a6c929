import { escapeTerminal } from '../escape.js';
import { NO_COLORS, type Palette } from './palette.js';

/** What a report is written on: a terminal, or whatever a pipe leads to. */
export interface TextLayout {
  palette: Palette;
  /** Columns of a line. */
  width: number;
  /** On a terminal every sentence is broken; elsewhere those stay whole that tools look for. */
  isTerminal: boolean;
}

/** A file, a pipe, the log of a build server. */
export const PLAIN_LAYOUT: TextLayout = { palette: NO_COLORS, width: 100, isTerminal: false };

/** Sentences that are longer than this are hard to read, however wide a terminal is. */
const MAX_TEXT_WIDTH = 100;

/**
 * Columns that a text takes on a terminal. It must have been through `forTerminal`, which leaves neither escapes nor
 * characters that join others.
 */
export function displayWidth(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  let columns = 0;
  for (const character of text) columns += COMBINING_MARK.test(character) ? 0 : WIDE.test(character) ? 2 : 1;
  return columns;
}

/** Accents and the like, which stand on the letter before them. */
const COMBINING_MARK = /[\p{Mn}\p{Me}]/u;

/** What Unicode's East Asian Width calls wide or fullwidth: the scripts of East Asia, and emoji. */
const WIDE =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\ua960-\ua97c\uac00-\ud7a3\uf900-\ufaff\ufe10-\ufe19\ufe30-\ufe6b\uff01-\uff60\uffe0-\uffe6\u{16fe0}-\u{18dff}\u{1aff0}-\u{1b2ff}\u{1f200}-\u{1f2ff}\u{20000}-\u{3fffd}]|(?![\u{1f1e6}-\u{1f1ff}])\p{Emoji_Presentation}/u;

/** Fills a cell of a table. */
export function padToWidth(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(columns - displayWidth(text), 0));
}

/** Cuts what is too long for a line, and says so. */
export function truncateToWidth(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return text;
  let kept = '';
  let remaining = columns - 1;
  for (const character of text) {
    remaining -= displayWidth(character);
    if (remaining < 0) break;
    kept += character;
  }
  return `${kept}…`;
}

/**
 * A sentence after a `lead`, broken between words; further lines are indented. `taken`: columns of the lead, where those
 * are not as many. Words that are longer than a line, such as paths, stay whole: a terminal folds them, and they can be copied.
 */
export function wrapText(
  prefix: string,
  indent: number,
  text: string,
  { width }: Pick<TextLayout, 'width'>,
  prefixWidth = indent,
) {
  const end = Math.max(Math.min(width, MAX_TEXT_WIDTH), indent + MIN_TEXT_WIDTH);
  const lines: string[] = [];
  let line: string | undefined;
  let column = prefixWidth;
  for (const word of escapeTerminal(text).split(' ')) {
    const columns = displayWidth(word);
    if (line !== undefined && column + 1 + columns > end) {
      lines.push(line);
      line = undefined;
      column = indent;
    }
    column += columns + (line === undefined ? 0 : 1);
    line = line === undefined ? word : `${line} ${word}`;
  }
  // What was harmless to a build server in the middle of a sentence may be a command at the beginning of a line.
  const [first, ...rest] = [...lines, line ?? ''].map(escapeTerminal);
  return [`${prefix}${first}`, ...rest.map((one) => `${' '.repeat(indent)}${one}`)];
}

/** A terminal that has no room for a column of this width folds the lines itself. */
const MIN_TEXT_WIDTH = 24;

/** The same for a line that tools look for: only a terminal has it broken. */
export function wrapOnTerminal(
  prefix: string,
  indent: number,
  text: string,
  layout: TextLayout,
  prefixWidth = indent,
): string[] {
  return layout.isTerminal ? wrapText(prefix, indent, text, layout, prefixWidth) : [`${prefix}${escapeTerminal(text)}`];
}
