/**
 * ANSI escape sequences and zero-width characters. Joiners are kept, because scripts and emoji need them. Node's
 * `stripVTControlCharacters` does not fit: it can remove whole lines, and takes quadratic time on unterminated sequences.
 */
const INVISIBLE =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern must match the escape character.
  /\u001b\[[0-?]*[ -/]*[@-~]|[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g;
const UNICODE_SPACE = /(?! )\p{Zs}/gu;
const FENCE = /^\s*```+\s*[\w.+-]*\s*$/;

/**
 * Removes what terminals, chat tools, web pages and editors add to text: colors, invisible characters, and Markdown
 * code fences together with the text outside them. Unicode spaces become ASCII spaces. Line numbers are preserved.
 */
export function stripFormatting(text: string): string {
  return stripCodeFences(text.replace(INVISIBLE, '').replace(UNICODE_SPACE, ' '));
}

function stripCodeFences(text: string): string {
  if (!text.includes('```')) return text;
  const lines = text.split('\n');
  const fences = lines.flatMap((line, i) => (FENCE.test(line) ? [i] : []));
  const isNonBlank = (line: string): boolean => line.trim() !== '';
  // A single fence counts only on the first or last non-blank line. Its partner was probably not copied.
  const startsWithOpeningFence = fences.length > 1 || fences[0] === lines.findIndex(isNonBlank);
  if (!startsWithOpeningFence && fences[0] !== lines.findLastIndex(isNonBlank)) return text;
  let isInside = !startsWithOpeningFence;
  return lines
    .map((line, i) => {
      if (!fences.includes(i)) return isInside ? line : '';
      isInside = !isInside;
      return '';
    })
    .join('\n');
}
