/** Unlike `quoteShellWord`, which is for terminals, this uses no syntax that /bin/sh may lack. */
export function quoteForSh(word: string): string {
  return quoteUnlessPlain(word, /^[\w./-]+$/);
}

/** Puts a word in single quotes, unless it matches `plain`. Which words are safe without them depends on where they are used. */
export function quoteUnlessPlain(word: string, plain: RegExp): string {
  if (plain.test(word)) return word;
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Returns what inserts a quoted word after the start of a script. A quote that is open there is closed around the word. */
export function spliceShWord(start: string, word: string): string {
  const open: string[] = [];
  for (let at = 0; at < start.length; at++) {
    const sign = start[at]!;
    const inner = open.at(-1);
    if (sign === inner) open.pop();
    else if (inner === "'" || inner === '\n') continue;
    else if (sign === '\\') at++;
    else if (sign === '(' && (inner !== '"' || start[at - 1] === '$')) open.push(')');
    else if (inner === '"') continue;
    else if (sign === '"' || sign === "'") open.push(sign);
    else if (sign === '#' && /\s/.test(start[at - 1] ?? ' ')) open.push('\n');
  }
  const quote = open.at(-1)?.replace(/[^'"]/, '') ?? '';
  return quote + word + quote;
}
