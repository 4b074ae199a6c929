/**
 * Returns the number of terminal columns that `text` occupies. The text must have no control sequences or joiners, which
 * `escapeTerminal` removes. The package string-width takes 60 ms to load, and nearly every report would need it.
 */
export function displayWidth(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  let columns = 0;
  for (const character of text) columns += COMBINING.test(character) ? 0 : WIDE.test(character) ? 2 : 1;
  return columns;
}

/** Characters that take no column of their own: accents, skin tones, and the vowels and final consonants of decomposed Hangul. */
const COMBINING = /[\p{Mn}\p{Me}\p{Emoji_Modifier}\u1160-\u11ff]/u;

/** Characters that are wide or fullwidth in Unicode's East Asian Width property: CJK scripts and emoji. */
const WIDE =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\ua960-\ua97c\uac00-\ud7a3\uf900-\ufaff\ufe10-\ufe19\ufe30-\ufe6b\uff01-\uff60\uffe0-\uffe6\u{16fe0}-\u{18dff}\u{1aff0}-\u{1b2ff}\u{1f200}-\u{1f2ff}\u{20000}-\u{3fffd}]|(?![\u{1f1e6}-\u{1f1ff}])\p{Emoji_Presentation}/u;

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
  for (const character of text) {
    remaining -= displayWidth(character);
    if (remaining < 0) break;
    kept += character;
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
