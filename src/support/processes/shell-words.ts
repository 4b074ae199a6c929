/** Just enough of the shell's syntax to take a start command apart. Words keep their quotes, so they can be joined again. */
import { quoteUnlessPlain } from './quote-for-sh.js';

const QUOTED = String.raw`'[^']*'|"(?:\\.|[^"\\])*"|\\.`;
const WORD = new RegExp(String.raw`(?:${QUOTED}|\S)+`, 'gs');
const TOKEN = new RegExp(String.raw`#[^\n]*|&&|[;\n]|(?:${QUOTED}|\$\([^)]*\)|(?!&&)[^\s;])+`, 'gs');

export function splitShellWords(text: string): string[] {
  return text.match(WORD) ?? [];
}

export function unquoteShellWord(word: string): string {
  return word.replace(new RegExp(QUOTED, 'gs'), (part) => {
    if (part[0] === '\\') return part.slice(1);
    return part[0] === "'" ? part.slice(1, -1) : part.slice(1, -1).replace(/\\(["\\$`])/g, '$1');
  });
}

/** Leaves addresses and options without quotes, as people write them. */
export function quoteCommandWord(word: string): string {
  return quoteUnlessPlain(word, /^[\w./:=,@+-]+$/);
}

/** Splits a script at `&&`, `;` and line breaks, and returns the words of each command. */
export function splitShellCommands(script: string): string[][] {
  const commands: string[][] = [[]];
  for (const token of script.replace(/\\\r?\n/g, ' ').match(TOKEN) ?? []) {
    if (/^(&&|;|\n)$/.test(token)) commands.push([]);
    else if (!token.startsWith('#')) commands.at(-1)!.push(token);
  }
  return commands.filter(({ length }) => length > 0);
}
