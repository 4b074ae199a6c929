import { findUnicodeSpace } from '../../support/text/unicode-spaces.js';

/** Reports an error at a text offset. */
export type ReportYamlError = (offset: number, message: string, expected?: string, nearest?: string) => void;

/** Maps the YAML parser's error reasons to a readable message and a fix. */
const REASONS: readonly [reason: RegExp, message: string, expected: string][] = [
  [/tab characters/, 'the indentation contains a tab', 'spaces: YAML does not allow tabs in indentation'],
  [/null byte/, 'unexpected NUL character', 'text in UTF-8, or in UTF-16 with a byte order mark'],
  [/non-printable/, 'unexpected control character', 'printable text'],
  [/maxDepth/, 'lists and maps are nested too deeply', 'at most 32 levels'],
  [/quoted scalar/, 'unterminated quoted string', 'a closing quote'],
  [
    /unknown escape|hexadecimal/,
    'invalid escape sequence in a double-quoted string',
    "\\\\, \\\", \\n or the text in 'single quotes'",
  ],
  [
    /missed comma/,
    'the previous entry is not terminated',
    'a comma, the matching closing bracket, or quotes around text that contains { or [',
  ],
  [/expected the node content/, 'an entry is missing before this comma', 'one comma between two entries'],
  [/indentation of a sequence/, 'this line is indented differently from the items above', 'all items in one column'],
  [/multiline key|':' after a mapping key/, 'a colon is missing after this key', '"key: value"'],
  [/whitespace character is expected/, 'a space is missing after the colon', '"key: value"'],
  [
    /indentation of a mapping/,
    'invalid indentation or unquoted special character',
    'one "key: value" per line, aligned in one column; quote strings that contain : or @',
  ],
  [
    /document separator is expected/,
    'this line does not continue the structure above',
    '"key: value" lines aligned in one column',
  ],
  [/anchor node|alias node|anchor property/, 'invalid anchor or alias', '&name before a value, *name in place of one'],
];

/** Reports the first space-like character in a range that YAML does not treat as whitespace. Returns true if found. */
export function reportUnicodeSpace(text: string, from: number, to: number, report: ReportYamlError): boolean {
  const found = findUnicodeSpace(text.slice(from, to));
  if (found !== undefined) report(from + found.at, `found ${found.name}`, 'a plain space, or none');
  return found !== undefined;
}

/** Reports a parser error with a suggested fix. An unclosed bracket or quote is reported where it was opened. */
export function reportSyntaxError(text: string, position: number, reason: string, report: ReportYamlError): void {
  if (reportUnicodeSpace(text, text.lastIndexOf('\n', position - 1) + 1, position, report)) return;
  // Without a plain space after its colon, a key is the start of a text, and the error appears on a later line.
  const key = /^[\w -]+:(?=\P{ASCII})/mu.exec(text.slice(0, position));
  if (key !== null && reportUnicodeSpace(text, key.index, key.index + key[0].length + 1, report)) return;
  const fence = text.search(/^```/m);
  if (fence >= 0) {
    report(fence, 'found a Markdown code fence', 'only the YAML between the fences');
    return;
  }
  const bracket = /stream within a flow|deficient/.test(reason) ? findUnclosed(text, position) : undefined;
  if (bracket?.character === '"' || bracket?.character === "'") {
    report(bracket.at, 'unterminated quoted string', `a closing ${bracket.character}`);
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
  else report(clampToText(text, position), `invalid YAML: ${reason}`);
}

/** Returns the innermost bracket or quote that is still open at `end`. */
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

/** Moves an error at the end of the file back to the last non-blank line, so that the excerpt shows something. */
function clampToText(text: string, position: number): number {
  return position >= text.length ? Math.max(0, text.trimEnd().length) : position;
}
