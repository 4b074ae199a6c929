import { type DecodedMessage, joinPresent, type TextClipper } from '../decoder.js';
import { WIRE_MASK } from '../masking.js';
import { formatSqlValue, type SqlValue } from './statement.js';

const MAX_COLUMNS = 100;
const MAX_NAME_LENGTH = 63;
export const MAX_SHOWN_ROWS = 10;
const MAX_ROWS_IN_LINE = 3;

/** `secrets` are those of the statement. The lookup of a token returns it again, perhaps in a column with a harmless name. */
export function formatResultRow(
  columns: readonly { name: string | undefined; value: SqlValue }[],
  clip: TextClipper,
  secrets: readonly string[] = [],
): string {
  const shown = columns.slice(0, MAX_COLUMNS).map(({ name, value }) => {
    const label = name === undefined ? '' : `${clip(name, MAX_NAME_LENGTH)}=`;
    return label + (secrets.includes(value.text) ? `'${WIRE_MASK}'` : formatSqlValue(value, name, clip));
  });
  return joinPresent([...shown, columns.length > MAX_COLUMNS && '…'], ', ');
}

/** `title` is a text such as `2 rows` or `INSERT 1`. `rows` are the first of `count`. */
export function formatSqlResult(title: string, rows: readonly string[], count: number): DecodedMessage {
  const list = (shown: readonly string[], separator: string) =>
    joinPresent([...shown, count > shown.length && '…'], separator);
  if (count <= 1) return { text: joinPresent([title, rows[0]], ': '), details: rows[0] };
  const first = rows.slice(0, MAX_ROWS_IN_LINE).map((row) => `(${row})`);
  return { text: `${title}: ${list(first, ', ')}`, details: list(rows, '\n') };
}
