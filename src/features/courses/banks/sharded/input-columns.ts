import { didYouMean } from '../../../../support/text/did-you-mean.js';

/** Finds the notes in the rows of an assignment input. A cell that might be a command is left for the parser to judge. */

/** In order of preference, because commas also occur inside cells. */
const DELIMITERS = ['\t', ';', '|', ','];
const SAMPLE_ROWS = 20;
/** The columns for the set, the command and the live nodes. */
const STANDARD_COLUMNS = 3;
/** A quoted cell, a bracketed group or any one character. */
const PIECE = /(?<=^|[,;|\t] *)(?:"[^"]*(?:""[^"]*)*"|“[^“”]*”)|\([^()"]*\)|\[[^[\]"]*\]|./gs;

const NOTE_HEADING =
  /\b(?:notes?|comments?|remarks?|description|expect|explan|purpose|reason|result|outcome|status|bemerkung|kommentar|notiz)/i;
const DATA_HEADING = /command|transaction|transfer|operation|action|print|contact|server|node|byzantine/i;

const LONG_COMMANDS = [
  'printbalance',
  'printdb',
  'printlog',
  'printview',
  'executereshard',
  'performance',
  'getperformance',
];
/** `F n2`, `send 1 2 3`, `balance A eventual`, `LF`. */
const SHORT_COMMAND =
  /^(?:(?:[fr]|fail|recover|send|balance)(?: +(?:[a-z]?-?[\d.]+|[a-z]|leader|lin\w*|eventual|ryw))+|lf|quit|exit)$/i;
/** `word(...)`, `(...)` or `[...]` with nothing else, even if a bracket is missing. */
const BRACKETED = /^(?:[a-z]*\(|[a-z]+ \((?=[a-z]?\d)|\[)[^()[\]]*[)\]]?$/i;
/** The start of a transfer, read, call or node list. */
const COMMAND_PART = /[([]\s*(?:[a-z]?\d+|[a-z])\s*(?:[,;)\]]|$)|\d\s*,\s*\d+\s*,\s*\d|^print|^#[A-Z]/i;
/** Numbers or nodes without their brackets. */
const BARE_VALUES = /^[-−\s,;.()[\]]*(?:[ns]?\d+\b[-\s,;.()[\]]*)+$/i;

/** Returns the column separator that most of the first rows have. */
export function detectDelimiter(rows: readonly string[]): string {
  const sample = rows.slice(0, SAMPLE_ROWS);
  const counts = DELIMITERS.map((delimiter) => sample.filter((row) => splitColumns(row, delimiter).length > 1).length);
  return DELIMITERS[counts.indexOf(Math.max(...counts))]!;
}

/** Splits a row at the delimiters outside quotes and brackets. The cells keep their quotes. */
export function splitColumns(row: string, delimiter: string): string[] {
  const cells = [''];
  for (const [piece] of row.matchAll(PIECE)) {
    if (piece === delimiter) cells.push('');
    else cells[cells.length - 1] += piece;
  }
  return cells;
}

/** Returns a row with its notes emptied. `headings` are the names of the columns, if the input has any. */
export function removeNotes(row: string, delimiter: string, headings: readonly string[]): string {
  let followsCommand = false;
  const cells = splitColumns(row, delimiter).map((cell, column) => {
    const text = unquote(cell);
    const heading = unquote(headings[column] ?? '');
    if (text === '' || isNote(text, column, heading, followsCommand)) return '';
    followsCommand ||= /\)$/.test(text);
    return cell;
  });
  return cells.join(delimiter);
}

function isNote(text: string, column: number, heading: string, followsCommand: boolean): boolean {
  if (column > 0 && /^(?:# |\/\/)/.test(text)) return true;
  const hasData = DATA_HEADING.test(heading);
  if (NOTE_HEADING.test(heading) && (!hasData || column >= STANDARD_COLUMNS)) return true;
  if (heading !== '')
    return column >= STANDARD_COLUMNS && !hasData && (/^[\d.,]+$/.test(text) || !hasCommandForm(text));
  if (column >= STANDARD_COLUMNS) return !mightBeCommand(text);
  // Text in the place of the live nodes may be meant to describe them.
  return followsCommand && !mightBeCommand(text) && !/\b(?:all|[ns]\d+)\b/i.test(text);
}

/** Whether a cell is a command or a node list, or could be one that is mistyped or mixed with other text. */
export function mightBeCommand(cell: string): boolean {
  const text = unquote(cell);
  return hasCommandForm(text) || COMMAND_PART.test(text);
}

function hasCommandForm(text: string): boolean {
  const hasOnlyValues = /[([]/.test(text) && !/\p{L}{2}/u.test(text);
  if (hasOnlyValues || SHORT_COMMAND.test(text) || BRACKETED.test(text) || BARE_VALUES.test(text)) return true;
  const [, word] = /^([a-z]{6,})(?: +\w)?\d*$/i.exec(text) ?? [];
  return word !== undefined && (/^print/i.test(word) || didYouMean(word.toLowerCase(), LONG_COMMANDS) !== undefined);
}

function unquote(cell: string): string {
  return cell
    .trim()
    .replace(/^["'“‘](.*)["'”’]$/s, '$1')
    .trim();
}
