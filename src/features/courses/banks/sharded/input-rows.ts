import { formatThousands } from '../../../../support/text/pluralize.js';
import { AssignmentInputError } from '../../course/assignment.js';
import { detectDelimiter, mightBeCommand, removeNotes, splitColumns } from './input-columns.js';

/**
 * One cell of an assignment input. Cells are recognized by their form, not by their column, so the separator (comma,
 * tab or semicolon) and the quoting do not matter.
 */
export type InputCell =
  /** The number of a set. */
  | { kind: 'set'; name: string }
  /** `(101, 102, 4)`: a transfer or a read. */
  | { kind: 'tuple'; parts: string[] }
  /** `[n1, n2]`. */
  | { kind: 'list'; parts: string[] }
  /** `F(n2)`, `PrintBalance(7)`, `printbalance 7`, `LF`. The name is converted to lower case. */
  | { kind: 'command'; name: string; parts: string[] };

export interface InputRow {
  line: number;
  cells: InputCell[];
}

/** A row of column names in any language: only words, and not starting with a command. */
const HEADING =
  /^(?!\W*(?:print|(?:get)?performance|executereshard|balance|send|next|quit|exit|l?f|r)\b|\W*print)[^\d()[\]]*[,;|\t][^\d()[\]]*$/i;
/** The usual headings may be followed by an explanation, as in `Transactions (sender, receiver, amount)`. */
const USUAL_HEADING = /^\W*(?:set|test)[^\d,;|\t]*[,;|\t]\W*(?:transaction|transfer|command)/i;
const QUOTED_CELL = /(?<=[,;\t])"[^"]*(?:""[^"]*)*"(?=[,;\t]|$)/gm;
/** Stands for a line break within a note. */
const NOTE_BREAK = '\v';
const COMMENT = /^\s*(#|\/\/)/;
/** The text between cells, including placeholders for an empty cell such as `nan`. */
const SEPARATOR = /(?:[\s,;|"'“”‘’]|\b(?:nan|none|null)\b(?!\())*/iy;
/** A spreadsheet's error value, in English or German. */
const SPREADSHEET_ERROR = /^\W*(#(?:REF|N\/A|NAME|VALUE|DIV\/0|NUM|NULL|BEZUG|NV|WERT|ZAHL)[!?]?)(?=["',;|\t]|$)/;
/** Titles and headings are recognized only within this many rows at the top. */
const MAX_HEADING_ROWS = 5;
const CELL_PARSERS: readonly [RegExp, (match: RegExpExecArray) => InputCell][] = [
  // A spreadsheet takes (41) for a negative number in accounting notation, and saves it as -41.
  [
    /[-−](\d+)(?:\.0+|,0+(?=[;\t"]))?(?=["”]?\s*(?:[,;|\t]|$))/y,
    ([, account]) => ({ kind: 'tuple', parts: [account!] }),
  ],
  [/(?:set|test) ?#?(\d+):?/iy, ([, name]) => ({ kind: 'set', name: name! })],
  [/\(([^()]*)\)/y, ([, inner]) => ({ kind: 'tuple', parts: splitValues(inner!) })],
  [/\[([^[\]]*)\]/y, ([, inner]) => ({ kind: 'list', parts: splitValues(inner!) })],
  [
    /([a-z]+) *\(([^()]*)\)/iy,
    ([, name, inner]) => ({ kind: 'command', name: name!.toLowerCase(), parts: splitValues(inner!) }),
  ],
  [
    /([a-z]+)((?: +\w+)*)(?= *["'”’,;|\t]|\s*$)/iy,
    ([, name, rest]) => ({ kind: 'command', name: name!.toLowerCase(), parts: splitValues(rest!) }),
  ],
  // pandas and spreadsheets write the set number as 1.0 or 1,0 if its column has empty cells.
  [/(\d+)(?:[.,]0+)?(?=["'”’,;|\s]|$)/y, ([, name]) => ({ kind: 'set', name: name! })],
];

/**
 * Splits an input into rows, skipping headings, blank lines, notes and # or // comments. Throws AssignmentInputError
 * for an invalid row, or if there are more than `maxRows`.
 */
export function* parseInputRows(text: string, file: string, maxRows: number): Generator<InputRow> {
  const lines: InputLine[] = [];
  for (const { raw, line } of logicalLines(text)) {
    const [, error] = SPREADSHEET_ERROR.exec(raw) ?? [];
    if (error !== undefined)
      throw new AssignmentInputError(
        file,
        line,
        `the cell contains the spreadsheet error ${error}: fix its formula and export the file again`,
      );
    if (/[\p{L}\p{N}]/u.test(raw) && !COMMENT.test(raw)) lines.push({ raw, line });
    if (lines.length > maxRows + MAX_HEADING_ROWS) break;
  }
  const delimiter = detectDelimiter(lines.map(({ raw }) => raw));
  const top = lines.slice(0, countHeadingRows(lines, delimiter)).map(({ raw }) => raw);
  const countNames = (row: string) => splitColumns(row, delimiter).filter((name) => /\p{L}/u.test(name)).length;
  const heading = top.reduce((best, row) => (countNames(row) >= countNames(best) ? row : best), '');
  const headings = splitColumns(heading, delimiter);
  // Files that were joined repeat the heading.
  const rows = lines.slice(top.length).filter(({ raw }) => raw !== heading);
  if (rows.length > maxRows)
    throw new AssignmentInputError(
      file,
      rows[maxRows]!.line,
      `the input has more than ${formatThousands(maxRows)} rows: split it into several files`,
    );
  for (const { raw, line } of rows)
    yield { line, cells: parseCells(removeNotes(raw, delimiter, headings), file, line) };
}

/** Counts the titles and headings at the top. No row that might have a command, even a mistyped one, is among them. */
function countHeadingRows(lines: readonly InputLine[], delimiter: string): number {
  let count = 0;
  for (const [i, { raw }] of lines.slice(0, MAX_HEADING_ROWS).entries()) {
    if (USUAL_HEADING.test(raw)) count = i + 1;
    else if (splitColumns(raw, delimiter).some(mightBeCommand) || (count > 0 && raw.startsWith(delimiter))) break;
    else if (HEADING.test(raw)) count = i + 1;
  }
  return count;
}

interface InputLine {
  raw: string;
  line: number;
}

/** Splits the text into lines. A line that ends inside brackets or inside a quoted note is joined with the next. */
function* logicalLines(text: string): Generator<InputLine> {
  let open: InputLine | undefined;
  let nextLine = 1;
  for (const [, raw] of joinNoteLines(text).matchAll(/([^\r\n]*)(?:\r\n|\n|\r|$)/g)) {
    const line = nextLine;
    nextLine += raw.split(NOTE_BREAK).length;
    const current = open === undefined ? { raw, line } : { raw: `${open.raw} ${raw}`, line: open.line };
    const opensBracket = /[([][\w\s,;]*$/.test(raw);
    const isOpen = open === undefined ? opensBracket && !COMMENT.test(raw) : opensBracket || /^[\w\s,;]*$/.test(raw);
    open = isOpen ? current : undefined;
    if (!isOpen) yield current;
  }
  if (open !== undefined) yield open;
}

/** `replace` would hold all cells at once, and an input that is far too long has millions. */
function joinNoteLines(text: string): string {
  let joined = '';
  let end = 0;
  for (const { 0: cell, index } of text.matchAll(QUOTED_CELL)) {
    if (!/[\r\n]/.test(cell)) continue;
    const cellLines = cell.slice(1, -1).split(/\r\n|\n|\r/);
    if (mightBeCommand(cellLines[0]!)) continue;
    joined += `${text.slice(end, index)}"${cellLines.join(NOTE_BREAK)}"`;
    end = index + cell.length;
  }
  return joined + text.slice(end);
}

function parseCells(raw: string, file: string, line: number): InputCell[] {
  const cells: InputCell[] = [];
  let offset = 0;
  const skip = () => {
    SEPARATOR.lastIndex = offset;
    offset += SEPARATOR.exec(raw)![0].length;
  };
  for (skip(); offset < raw.length; skip()) {
    const found = parseCellAt(raw, offset);
    if (found === undefined || (found.cell.kind === 'set' && cells.length > 0)) {
      const problem = `cannot parse "${raw.slice(offset).trim().slice(0, 40)}"`;
      throw new AssignmentInputError(file, line, `${problem}: expected a row such as 1,"(101, 102, 4)","[n1, n2, n3]"`);
    }
    cells.push(found.cell);
    offset += found.length;
  }
  return cells;
}

function parseCellAt(raw: string, offset: number): { cell: InputCell; length: number } | undefined {
  for (const [pattern, cellOf] of CELL_PARSERS) {
    pattern.lastIndex = offset;
    const match = pattern.exec(raw);
    if (match !== null) return { cell: cellOf(match), length: match[0].length };
  }
  return undefined;
}

/** A spreadsheet that uses decimal commas separates values with semicolons. Python quotes them. */
function splitValues(inner: string): string[] {
  return inner
    .replace(/['"‘’“”]/g, '')
    .split(inner.includes(';') ? /[\s;]+/ : /[\s,]+/)
    .filter((part) => part !== '');
}
