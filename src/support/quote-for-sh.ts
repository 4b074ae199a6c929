/** Unlike `quoteShellWord`, which is for terminals, this uses no syntax that /bin/sh may lack. */
export function quoteForSh(word: string): string {
  if (/^[\w./-]+$/.test(word)) return word;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
