/** Turns a user's names and descriptions into identifiers, comments and strings that are valid in every generated language. */

/** Splits a name into ASCII words. Letters lose their accents, and other characters only separate words. */
function splitWords(name: string): string[] {
  const plain = name.normalize('NFKD').replace(/\p{M}/gu, '');
  return plain.match(/[A-Z]+(?![a-z])\d*|[A-Z]?[a-z]+\d*|\d+/g) ?? [];
}

export const withCapital = (text: string) => text.replace(/^./, (first) => first.toUpperCase());

/** The result begins with a capital letter, so it is no keyword of Go, and only `None`, `True` or `False` of Python. */
export function toPascalCase(name: string): string {
  const joined = splitWords(name)
    .map((word) => withCapital(word.toLowerCase()))
    .join('');
  return /^[A-Z]/.test(joined) ? joined : `X${joined}`;
}

export function toSnakeCase(name: string): string {
  return splitWords(name).join('_').toLowerCase() || 'x';
}

/** Returns a function that gives out each identifier once. One that is taken gets a number. */
export function createIdentifierScope(reserved: readonly string[] = []): (wanted: string) => string {
  const taken = new Set(reserved);
  return (wanted) => {
    let identifier = wanted;
    for (let number = 2; taken.has(identifier); number++) identifier = `${wanted}${number}`;
    taken.add(identifier);
    return identifier;
  };
}

/** Line breaks, and the invisible characters that compilers reject or that reorder the text in an editor. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/** Returns one line that cannot end a comment. */
export function toCommentText(text: string): string {
  return text.replace(UNPRINTABLE, ' ').replaceAll('*/', '* /').replace(/\s+/g, ' ').trim();
}

export function toCommentSentence(text: string): string {
  return withCapital(toCommentText(text)).replace(/(?<![.!?])$/, '.');
}

/** Returns a string literal of TypeScript, Python and Go. */
export function quoteSourceString(text: string, quote: '"' | "'"): string {
  const escaped = text
    .toWellFormed()
    .replaceAll('\\', '\\\\')
    .replaceAll(quote, `\\${quote}`)
    .replace(UNPRINTABLE, (one) => (one.length > 1 ? one : `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`));
  return `${quote}${escaped}${quote}`;
}
