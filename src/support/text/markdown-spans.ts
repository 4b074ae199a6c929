import { createRequire } from 'node:module';
import type { Env, Token } from 'markdown-it';

/** A `<span>` element of a Markdown text. */
export interface MarkdownSpan {
  /** The position of its opening tag in the text. */
  offset: number;
  /** By lower-case name. */
  attributes: Record<string, string>;
  /** Its content as one line of plain text, in which code keeps its backticks. If it is malformed, the tag itself. */
  text: string;
  /** The text of the paragraphs, list items or cells in which it stands, in the same form. */
  paragraph: string;
  /** The innermost span that contains it. */
  parent: MarkdownSpan | undefined;
  /** `malformed` if its opening tag is not valid HTML, so that a page would show it as text. */
  state: 'closed' | 'open' | 'malformed';
}

const OPENING_TAG = /^<span[\s/>]/i;
const CLOSING_TAG = /^<\/span\s*>$/i;
const ATTRIBUTE = /\s([^\s=/>]+)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]+)))?/g;
/** Any other tag is more likely a placeholder, as in `<key>`, and stays in the text. */
const INVISIBLE_HTML = /^<(!--|\/?(a|abbr|b|code|del|em|i|ins|kbd|mark|s|small|strong|sub|sup|tt|u|var)[\s/>])/i;
const SEPARATING_HTML = /^<\/?(br|li|ol|p|ul)[\s/>]/i;
const VERBATIM_BLOCK = /^\s*<(pre|script|style|textarea)[\s>]/i;

/** Text goes only to this many of the spans around it. Otherwise thousands of unclosed ones would take quadratic space. */
const MAX_NESTING = 32;

const collapseSpaces = (text: string) => text.replace(/\s+/g, ' ').trim();

let parser: ReturnType<typeof createParser> | undefined;

function createParser() {
  const MarkdownIt: typeof import('markdown-it').default = createRequire(import.meta.url)('markdown-it');
  return new MarkdownIt({ html: true });
}

/** Returns the spans that a page would show, in order. Those in code and in comments are left out. Lines must end with `\n`. */
export function listMarkdownSpans(markdown: string): MarkdownSpan[] {
  parser ??= createParser();
  const lineOffsets = [0, ...Array.from(markdown.matchAll(/\n/g), ({ index }) => index + 1)];
  const spans: MarkdownSpan[] = [];
  const open: MarkdownSpan[] = [];
  const innermost = () => open.slice(-MAX_NESTING);
  let cursor = 0;

  /** The parser knows the lines of blocks only, so a position within one is found by its text. */
  function advanceTo(source: string): number {
    const found = markdown.indexOf(source.split('\n')[0], cursor);
    if (found < 0) return cursor;
    cursor = found + 1;
    return found;
  }

  function addSpan(tag: string, state: MarkdownSpan['state']): MarkdownSpan {
    const text = state === 'malformed' ? tag : '';
    spans.push({
      offset: advanceTo(tag),
      attributes: parseAttributes(tag),
      text,
      paragraph: '',
      parent: open.at(-1),
      state,
    });
    return spans.at(-1)!;
  }

  function readInline(token: Token): void {
    const { type, content } = token;
    if (type === 'html_inline' && OPENING_TAG.test(content)) return void open.push(addSpan(content, 'open'));
    if (type === 'html_inline' && CLOSING_TAG.test(content))
      return void Object.assign(open.pop() ?? {}, { state: 'closed' });
    if (type === 'text') for (const [tag] of content.matchAll(/<span\s[^>]*>?/gi)) addSpan(tag, 'malformed');
    for (const span of innermost()) span.text += toPlainText(token);
  }

  const blocks: Token[] = [];
  const env = {};
  parser.block.parse(markdown, parser, env, blocks);
  for (const block of blocks) {
    if (block.map !== null) cursor = Math.max(cursor, lineOffsets[block.map[0]]);
    if (open.length === 0 && !/<span/i.test(block.content)) continue;
    const tokens = listInlineTokens(block, env);
    const continued = innermost();
    const count = spans.length;
    for (const token of tokens) readInline(token);
    const visible = tokens.filter(({ type, content }) => type !== 'html_inline' || !/^<\/?span[\s/>]/i.test(content));
    const paragraph = collapseSpaces(visible.map(toPlainText).join(''));
    for (const span of [...continued, ...spans.slice(count)])
      span.paragraph += span.paragraph && paragraph ? ` ${paragraph}` : paragraph;
    for (const span of innermost()) span.text += ' ';
  }
  for (const span of spans) span.text = collapseSpaces(span.text);
  return spans;
}

/**
 * A tag on a line of its own begins a block of HTML, so that is read too. An escaped `\<` or `&lt;` gets a token of its own, and
 * cannot be taken for the start of a tag. `env` has the definitions of links.
 */
function listInlineTokens({ type, content }: Token, env: Env): Token[] {
  const tokens: Token[] = [];
  if (type === 'inline') parser!.inline.parse(content, parser!, env, tokens);
  else if (type === 'html_block' && !VERBATIM_BLOCK.test(content))
    parser!.inline.parse(content.replace(/<!--.*?(-->|$)/gs, ''), parser!, env, tokens);
  return tokens;
}

function parseAttributes(tag: string): Record<string, string> {
  const entries = Array.from(tag.matchAll(ATTRIBUTE), ([, name, double, single, bare]) => {
    // Backslashes have no meaning in HTML, so only the entities are decoded.
    const value = (double ?? single ?? bare ?? '').replace(/&#?\w+;/g, (entity) => parser!.utils.unescapeAll(entity));
    return [name.toLowerCase(), value];
  });
  return Object.fromEntries(entries);
}

function toPlainText({ type, content, markup }: Token): string {
  if (type === 'code_inline') return markup + content + markup;
  if (type === 'softbreak' || type === 'hardbreak') return ' ';
  if (type !== 'html_inline') return content;
  return SEPARATING_HTML.test(content) ? ' ' : INVISIBLE_HTML.test(content) ? '' : content;
}
