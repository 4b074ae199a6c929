import { createRequire } from 'node:module';

let stringWidth: typeof import('string-width').default | undefined;

/** Returns the number of terminal columns that `text` occupies. Most text is ASCII, and then the library is not loaded. */
export function displayWidth(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  stringWidth ??= createRequire(import.meta.url)('string-width').default;
  return stringWidth!(text);
}

/** Returns the spaces that fill `text` up to the given display width. */
const paddingFor = (text: string, columns: number) => ' '.repeat(Math.max(columns - displayWidth(text), 0));

export function padToWidth(text: string, columns: number): string {
  return text + paddingFor(text, columns);
}

/** Cuts text to the given display width, ending with an ellipsis if it was too long. */
export function truncateToWidth(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return text;
  let kept = '';
  let remaining = columns - 1;
  for (const { segment } of new Intl.Segmenter().segment(text)) {
    remaining -= displayWidth(segment);
    if (remaining < 0) break;
    kept += segment;
  }
  return `${kept}…`;
}

/** Formats rows as lines of a table. The first column is aligned left, and the others as `align` says. */
export function alignColumns(rows: readonly (readonly string[])[], align: 'left' | 'right'): string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => displayWidth(row[column]!))));
  const pad = (cell: string, column: number) =>
    column === 0 || align === 'left' ? padToWidth(cell, widths[column]!) : paddingFor(cell, widths[column]!) + cell;
  return rows.map((row) => row.map(pad).join('  ').trimEnd());
}
