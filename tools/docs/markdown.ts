/** Formats a Markdown table. Cells may contain inline code; other text is escaped. */
export function markdownTable(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.map(escapeCell).join(' | ')} |`;
  return [line(headings), `|${headings.map(() => '---|').join('')}`, ...rows.map(line)].join('\n');
}

function escapeCell(text: string): string {
  return escapeProse(text).replaceAll('|', '\\|').replaceAll('\n', ' ');
}

/** Escapes the characters that Markdown would read as HTML or emphasis, except inside inline code. */
function escapeProse(text: string): string {
  return text.replace(/`[^`]*`|[<*]/g, (match) => (match.length === 1 ? `\\${match}` : match));
}

/** Turns a lower-case description from a registry into a sentence. */
export function asSentence(description: string): string {
  const text = escapeProse(description.charAt(0).toUpperCase() + description.slice(1));
  return text.endsWith('.') ? text : `${text}.`;
}

export function inlineCode(text: string): string {
  return `\`${text}\``;
}
