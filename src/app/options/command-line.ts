import { quoteShellWord } from '../../report/escape.js';

/** Formats a command that the user can paste into a shell. */
export function formatCommandLine(program: readonly string[], args: readonly string[]): string {
  return [...program, ...args].map(quoteShellWord).join(' ');
}

/** Returns a path in a form that cannot be mistaken for a flag. */
export function asPathArgument(path: string): string {
  return path.startsWith('-') ? `./${path}` : path;
}
