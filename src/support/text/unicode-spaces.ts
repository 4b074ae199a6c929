/** Characters that look like a space, or like nothing. Pasting from a web page or a document adds them. */
const UNICODE_SPACES = /(?! )\p{Zs}|[\u200b\u2060\ufeff]/gu;

/** Returns the offset and the name of the first such character. */
export function findUnicodeSpace(text: string): { at: number; name: string } | undefined {
  const at = text.search(UNICODE_SPACES);
  if (at < 0) return undefined;
  const kind = '\u00a0\u202f'.includes(text[at]!) ? 'a no-break space' : 'a character that only looks like a space';
  return { at, name: `${kind} (U+${hexCodeOf(text[at]!).toUpperCase()})` };
}

/** Makes such characters visible, as in `\u00a0`. */
export function escapeUnicodeSpaces(text: string): string {
  return text.replace(UNICODE_SPACES, (character) => `\\u${hexCodeOf(character)}`);
}

function hexCodeOf(character: string): string {
  return character.charCodeAt(0).toString(16).padStart(4, '0');
}
