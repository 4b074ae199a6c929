import { UsageError } from './usage-error.js';

/**
 * Splits the value of `--node`, `--client` or `--program` into words as a shell would, honoring quotes and backslashes. Nothing is
 * expanded.
 */
export function splitCommand(command: string, flag: '--node' | '--client' | '--program' = '--node'): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let i = 0; i < command.length; i++) {
    const c = command[i]!;
    if (quote === '' && /\s/.test(c)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (quote === '' ? c === '"' || c === "'" : c === quote) {
      quote = quote === '' ? c : '';
      word ??= '';
    } else if (c === '\\' && quote !== "'" && i + 1 < command.length) {
      word = (word ?? '') + command[++i]!;
    } else word = (word ?? '') + c;
  }
  if (quote !== '') throw new UsageError((nameOf) => `${nameOf(flag)} has an unclosed ${quote} quote: ${command}`);
  if (word !== undefined) words.push(word);
  if (words.length === 0)
    throw new UsageError(
      (nameOf) => `${nameOf(flag)} is empty. Expected a command, such as "python3 my_${flag.slice(2)}.py".`,
    );
  return words;
}
