/** Parses a quoted JSON string. Returns undefined if it is invalid. */
export function parseJsonStringLiteral(text: string): string | undefined {
  try {
    return JSON.parse(text) as string;
  } catch {
    return undefined;
  }
}

/** Parses a quoted EDN string, which may contain line breaks and octal escapes. Returns undefined if it is invalid. */
export function parseEdnString(text: string): string | undefined {
  let isValid = true;
  const value = text
    .slice(1, -1)
    .replaceAll(/\\(?:u([0-9A-Fa-f]{4})|([0-3][0-7]{2}|[0-7]{1,2})|(.))/gs, (_, hex, octal, character) => {
      if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
      if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8));
      const known: string | undefined = ESCAPES[character];
      isValid &&= known !== undefined;
      return known ?? '';
    });
  return isValid ? value : undefined;
}

const ESCAPES: Record<string, string> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', '"': '"', '\\': '\\' };

/**
 * Returns the canonical form of an EDN character, given the text after the backslash. Returns undefined if it is
 * invalid.
 */
export function canonicalEdnCharacter(name: string): string | undefined {
  const code = /^u([0-9A-Fa-f]{4})$/.exec(name)?.[1] ?? /^o([0-3]?[0-7]{1,2})$/.exec(name)?.[1];
  const named: string | undefined = CHARACTERS[name];
  const character =
    code !== undefined ? String.fromCharCode(Number.parseInt(code, name.startsWith('u') ? 16 : 8)) : (named ?? name);
  return [...character].length === 1 ? `\\${JSON.stringify(character)}` : undefined;
}

const CHARACTERS: Record<string, string> = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  backspace: '\b',
  formfeed: '\f',
};
