/** Shortens a text to `limit` characters, including the mark that shows where it was cut. */
export function truncateText(text: string, limit: number, mark = '…'): string {
  return text.length <= limit ? text : `${text.slice(0, limit - mark.length)}${mark}`;
}

/** Joins words as `a`, `a and b`, or `a, b and c`. */
export function joinWithAnd(words: readonly string[]): string {
  return joinWords(words, 'and');
}

/** Joins words as `a`, `a or b`, or `a, b or c`. */
export function joinWithOr(words: readonly string[]): string {
  return joinWords(words, 'or');
}

function joinWords(words: readonly string[], conjunction: string): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${conjunction} ${words.at(-1)}`;
}

/** Formats rows as lines of a table. The first column is aligned left, and the others as `align` says. */
export function alignColumns(rows: readonly (readonly string[])[], align: 'left' | 'right'): string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const pad = (cell: string, column: number) =>
    column === 0 || align === 'left' ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!);
  return rows.map((row) => row.map(pad).join('  ').trimEnd());
}
