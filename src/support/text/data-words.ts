const MAX_WORDS = 14;

/** A quoted value or a collection, unless the runtime quotes an identifier there. */
const LITERAL =
  /(?<!\w|(?:reading|setting|attribute|name|variable) )(?:'[^']*'|"[^"]*")|\{.*\}|\[[^\]\d,*'"]*[\d,*'"][^\]]*\]|\[\]/g;
const EXCEPTION_TYPE = /^[\w.$]*[A-Z]\w*[a-z]:$/;

/** Returns the first words of an error message, with `*` for whatever may differ between two occurrences of the error. */
export function dropDataWords(message: string): string[] {
  const words = message.trim().replace(LITERAL, '*').split(/\s+/);
  return words
    .map((word) => (/[\d/@*]/.test(word) && !EXCEPTION_TYPE.test(word) ? '*' : word))
    .filter((word, i, all) => word !== '*' || all[i - 1] !== '*')
    .slice(0, MAX_WORDS);
}
