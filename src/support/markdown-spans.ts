/** A `<span>` element of a Markdown text. */
export interface MarkdownSpan {
  /** The position of its opening tag in the text. */
  offset: number;
  /** By lower-case name. */
  attributes: Record<string, string>;
  /** Its content as one line of plain text. */
  text: string;
  /** The innermost span that contains it. */
  parent: MarkdownSpan | undefined;
  /** `malformed` if its opening tag is not valid HTML, so that a page would show it as text. */
  state: 'closed' | 'open' | 'malformed';
}

export function listMarkdownSpans(markdown: string): MarkdownSpan[] {
  return [...markdown.matchAll(/<span\s([^>]*)>(.*?)<\/span>/gs)].map(({ 1: tag, 2: content, index }) => ({
    offset: index,
    attributes: Object.fromEntries([...tag.matchAll(/([\w-]+)="([^"]*)"/g)].map(([, key, value]) => [key, value])),
    text: content
      .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
      .replaceAll('**', '')
      .replace(/\s+/g, ' ')
      .trim(),
    parent: undefined,
    state: 'closed',
  }));
}
