import { displayWidth, truncateToWidth } from '../../support/text/display-width.js';
import { escapeTerminal } from '../escape.js';
import { NO_COLORS, type Palette } from './palette.js';

/** How text is laid out for an output stream. */
export interface TextLayout {
  palette: Palette;
  /** The line width in columns. */
  width: number;
  /** On a terminal all text is wrapped. Elsewhere, the lines that scripts search for are left whole. */
  isTerminal: boolean;
  /** Whether a failure is printed in full. By default it is cut to one screen. */
  isVerbose?: boolean | undefined;
}

/** The layout for files, pipes and CI logs. */
export const PLAIN_LAYOUT: TextLayout = { palette: NO_COLORS, width: 100, isTerminal: false };

/** Text wraps at this width even on a wider terminal, because longer lines are hard to read. */
const MAX_TEXT_WIDTH = 100;

/**
 * Escapes `text` and wraps it between words. The first line starts with `prefix`, which is `prefixWidth` columns wide,
 * and later lines are indented by `indent`. A word longer than a line, such as a path, stays whole so it can be copied.
 */
export function wrapText(
  prefix: string,
  indent: number,
  text: string,
  { width, maxWidth = MAX_TEXT_WIDTH }: Pick<TextLayout, 'width'> & { maxWidth?: number },
  prefixWidth = indent,
) {
  const end = Math.max(Math.min(width, maxWidth), indent + MIN_TEXT_WIDTH);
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
  // Escape again: text that was harmless in mid-line may be a CI command at the start of a line.
  const [first, ...rest] = [...lines, line ?? ''].map(escapeTerminal);
  return [`${prefix}${first}`, ...rest.map((one) => `${' '.repeat(indent)}${one}`)];
}

/** Escapes `text`, and cuts it so that it fits on one line after `prefix`. */
export function formatCutLine(prefix: string, text: string, { width }: TextLayout): string {
  return prefix + truncateToWidth(escapeTerminal(text), Math.max(width - prefix.length, MIN_TEXT_WIDTH));
}

/** Replaces the middle of a list of more than `max` lines with a note, so that `kept` lines are left beside it. */
export function abridgeLines(lines: readonly string[], max: number, kept = max - 1): readonly string[] {
  if (lines.length <= max) return lines;
  const note = `  ... ${lines.length - kept} more lines, which --verbose prints`;
  return [...lines.slice(0, Math.ceil(kept / 2)), note, ...lines.slice(-Math.floor(kept / 2))];
}

/** Text always gets at least this many columns. A narrower terminal wraps the lines itself. */
const MIN_TEXT_WIDTH = 24;

/** Like `wrapText`, but wraps only on a terminal. Use it for lines that scripts search for. */
export function wrapOnTerminal(
  prefix: string,
  indent: number,
  text: string,
  layout: TextLayout,
  prefixWidth = indent,
): string[] {
  return layout.isTerminal ? wrapText(prefix, indent, text, layout, prefixWidth) : [`${prefix}${escapeTerminal(text)}`];
}
