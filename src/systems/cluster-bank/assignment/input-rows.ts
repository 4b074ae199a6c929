import { AssignmentInputError } from '../../system.js';

/**
 * What may stand in a row of an input: its columns are told apart by what they look like, so that commas, tabs and semicolons,
 * quotes or none, all read alike.
 */
export type InputCell =
  /** The number of a set. */
  | { is: 'set'; name: string }
  /** `(101, 102, 4)`: a payment or a read. */
  | { is: 'entry'; parts: string[] }
  /** `[n1, n2]`. */
  | { is: 'list'; parts: string[] }
  /** `F(n2)`, `PrintBalance(7)`, `printbalance 7`, `LF`. The name is in small letters. */
  | { is: 'command'; name: string; parts: string[] };

export interface InputRow {
  line: number;
  cells: InputCell[];
}

/** Names of columns in any language: words alone, which are no commands. */
const HEADING =
  /^(?!\W*(?:print|performance|balance|send|next|quit|exit|l?f|r)\b|\W*print)[^\d()[\]]*[,;|\t][^\d()[\]]*$/i;
/** What stands between cells, with the words for an empty one. */
const SEPARATOR = /(?:[\s,;|"'“”]|\b(?:nan|none|null)\b(?!\())*/iy;
/** What a spreadsheet shows in place of a value that it could not work out. */
const SPREADSHEET_ERROR = /^\W*(#(?:REF|N\/A|NAME|VALUE|DIV\/0|NUM|NULL|BEZUG|NV|WERT|ZAHL)[!?]?)(?=["',;|\t]|$)/;
/** Titles and headings stand among so many rows at the top. */
const MAX_HEADING_ROWS = 5;
const CELL_PARSERS: readonly [RegExp, (match: RegExpExecArray) => InputCell][] = [
  [/\(([^()]*)\)/y, ([, inner]) => ({ is: 'entry', parts: splitValues(inner!) })],
  [/\[([^[\]]*)\]/y, ([, inner]) => ({ is: 'list', parts: splitValues(inner!) })],
  [
    /([a-z]+) *\(([^()]*)\)/iy,
    ([, name, inner]) => ({ is: 'command', name: name!.toLowerCase(), parts: splitValues(inner!) }),
  ],
  [
    /([a-z]+)((?: +\w+)*)(?=["',;|\t]|\s*$)/iy,
    ([, name, rest]) => ({ is: 'command', name: name!.toLowerCase(), parts: splitValues(rest!) }),
  ],
  // Whoever leaves cells of that column empty may find 1.0 in it, or 1,0.
  [/(\d+)(?:[.,]0+)?(?=["',;|\s]|$)/y, ([, name]) => ({ is: 'set', name: name! })],
];

/** The rows of an input that say something; what opens with # or // is for people. Throws InputError at what cannot be read. */
export function parseInputRows(text: string, file: string): InputRow[] {
  const lines = logicalLines(text).filter(({ raw, line }) => {
    const [, error] = SPREADSHEET_ERROR.exec(raw) ?? [];
    if (error !== undefined)
      throw new AssignmentInputError(file, line, `${error} stands here: a spreadsheet could not work out this cell`);
    return /[\p{L}\p{N}]/u.test(raw) && !/^\s*(#|\/\/)/.test(raw);
  });
  const heading = lines.slice(0, MAX_HEADING_ROWS).findLastIndex(({ raw }) => HEADING.test(raw));
  const isTop = lines.slice(0, Math.max(0, heading)).every(({ raw }) => !/[([]/.test(raw));
  const rows = isTop ? lines.slice(heading + 1) : lines;
  return rows.map(({ raw, line }) => ({ line, cells: parseCells(raw, file, line) }));
}

/** The lines of a text, of which one that ends within brackets goes on in the next. */
function logicalLines(text: string): { raw: string; line: number }[] {
  const lines: { raw: string; line: number }[] = [];
  for (const [index, raw] of text.split(/\r\n|\n|\r/).entries()) {
    const last = lines.at(-1);
    if (last !== undefined && /[([][\w\s,;]*$/.test(last.raw) && !/^\s*(#|\/\/)/.test(last.raw)) last.raw += ` ${raw}`;
    else lines.push({ raw, line: index + 1 });
  }
  return lines;
}

function parseCells(raw: string, file: string, line: number): InputCell[] {
  const cells: InputCell[] = [];
  let offset = 0;
  const skip = () => {
    SEPARATOR.lastIndex = offset;
    offset += SEPARATOR.exec(raw)![0].length;
  };
  for (skip(); offset < raw.length; skip()) {
    const found = CELL_PARSERS.flatMap(([pattern, cellOf]) => {
      pattern.lastIndex = offset;
      const match = pattern.exec(raw);
      return match === null ? [] : [{ length: match[0].length, cell: cellOf(match) }];
    })[0];
    if (found === undefined || (found.cell.is === 'set' && cells.length > 0)) {
      const problem = `"${raw.slice(offset).trim().slice(0, 40)}" cannot be read`;
      throw new AssignmentInputError(file, line, `${problem}: expected a row such as 1,"(101, 102, 4)","[n1, n2, n3]"`);
    }
    cells.push(found.cell);
    offset += found.length;
  }
  return cells;
}

/** Where a spreadsheet has commas within its numbers, semicolons stand between them. */
function splitValues(inner: string): string[] {
  return inner.split(inner.includes(';') ? /[\s;]+/ : /[\s,]+/).filter((part) => part !== '');
}
