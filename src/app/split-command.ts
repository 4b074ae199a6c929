import { split } from 'shlex';
import { UsageError } from './usage-error.js';

/**
 * Splits the value of `--node`, `--client` or `--program` into words as a shell would, honoring quotes and backslashes. Nothing is
 * expanded.
 */
export function splitCommand(command: string, flag: '--node' | '--client' | '--program' = '--node'): string[] {
  let words: string[];
  try {
    words = split(command);
  } catch {
    throw new UsageError((nameOf) => `${nameOf(flag)} has an unclosed quote, or ends in a backslash: ${command}`);
  }
  if (words.length === 0)
    throw new UsageError(
      (nameOf) => `${nameOf(flag)} is empty. Expected a command, such as "python3 my_${flag.slice(2)}.py".`,
    );
  return words;
}
