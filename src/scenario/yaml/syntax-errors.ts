import { hexCodeOf, UNICODE_SPACE } from '../validate/phrases.js';

/** Reports a mistake at an offset of the text. */
export type ReportYamlError = (offset: number, message: string, expected?: string, nearest?: string) => void;

/** What the YAML parser's reasons mean to an author, and what to do about them. */
const REASONS: readonly [reason: RegExp, message: string, expected: string][] = [
  [/tab characters/, 'a tab stands in the indentation', 'spaces: YAML does not allow tabs there'],
  [/non-printable|null byte/, 'a control character stands here', 'printable text'],
  [/maxDepth/, 'lists and maps are nested too deeply', 'at most 32 levels'],
  [/quoted scalar/, 'a quoted text does not end', 'the closing quote'],
  [
    /unknown escape|hexadecimal/,
    'this is no escape in a "quoted text"',
    "\\\\, \\\", \\n or the text in 'single quotes'",
  ],
  [/missed comma/, 'the entry before this does not end here', 'a comma, or the closing bracket of the right kind'],
  [/expected the node content/, 'an entry is missing before this comma', 'one comma between two entries'],
  [/indentation of a sequence/, 'this line is indented differently from the items above', 'all items in one column'],
  [/multiline key|':' after a mapping key/, 'a key without its colon', '"key: value"'],
  [/whitespace character is expected/, 'a space is missing after the colon', '"key: value"'],
  [
    /indentation of a mapping/,
    'this does not fit in here',
    'one "key: value" a line, in one column; quote texts with : or @',
  ],
  [/document separator is expected/, 'this does not belong to what stands above', 'keys in one column, "key: value"'],
  [
    /anchor node|alias node|anchor property/,
    'this is no anchor or alias',
    '&name before a value, *name in place of one',
  ],
];

/** Complains of the first space in a part of the text that is none to YAML; false where there is no such. */
export function reportUnicodeSpace(text: string, from: number, to: number, report: ReportYamlError): boolean {
  const [character] = UNICODE_SPACE.exec(text.slice(from, to)) ?? [];
  if (character === undefined) return false;
  const name = '\u00a0\u202f'.includes(character) ? 'a no-break space' : 'a character that only looks like a space';
  report(text.indexOf(character, from), `${name} (U+${hexCodeOf(character)}) stands here`, 'a plain space, or none');
  return true;
}

/** Turns the parser's complaint into one that says what to mend; an unclosed bracket is shown where it was opened. */
export function reportSyntaxError(text: string, position: number, reason: string, report: ReportYamlError): void {
  if (reportUnicodeSpace(text, text.lastIndexOf('\n', position - 1) + 1, position, report)) return;
  const bracket = /stream within a flow|deficient/.test(reason) ? findUnclosed(text, position) : undefined;
  if (bracket?.character === '"' || bracket?.character === "'") {
    report(bracket.at, 'a quoted text does not end', `the closing ${bracket.character}`);
    return;
  }
  if (bracket !== undefined) {
    report(
      bracket.at,
      `this ${bracket.character} is not closed`,
      `${bracket.character === '[' ? ']' : '}'} after the last entry`,
    );
    return;
  }
  const known = REASONS.find(([pattern]) => pattern.test(reason));
  if (known !== undefined) report(clampToText(text, position), known[1], known[2]);
  else report(clampToText(text, position), `this is no YAML: ${reason}`);
}

/** The innermost bracket or quote that is open at `end`. */
function findUnclosed(text: string, end: number): { at: number; character: string } | undefined {
  const open: { at: number; character: string }[] = [];
  let quote: { at: number; character: string } | undefined;
  for (let at = 0; at < end; at++) {
    const character = text[at]!;
    if (quote !== undefined) {
      if (character === '\\' && quote.character === '"') at++;
      else if (character === quote.character) quote = undefined;
    } else if ((character === '"' || character === "'") && /[\s[{,:]/.test(text[at - 1] ?? ' '))
      quote = { at, character };
    else if (character === '#' && /\s/.test(text[at - 1] ?? ' ')) at = lineEnd(text, at) - 1;
    else if (character === '[' || character === '{') {
      if (open.length > 0 || /[\s:-]/.test(text[at - 1] ?? ' ')) open.push({ at, character });
    } else if (character === ']' || character === '}') open.pop();
  }
  return quote ?? open.pop();
}

function lineEnd(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end < 0 ? text.length : end;
}

/** The parser stops at the end of the file where nothing can be shown: the last character says more. */
function clampToText(text: string, position: number): number {
  return position >= text.length ? Math.max(0, text.trimEnd().length) : position;
}
