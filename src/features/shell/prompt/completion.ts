import { readdirSync } from 'node:fs';
import { escapeTerminalData } from '../../../report/escape.js';
import type { PromptCommand } from '../../courses/course/prompt.js';
import { SHELL_COMMANDS } from '../commands/registry.js';
import { findCommand } from '../commands/shell-command.js';

/** Returns the completions of a line, and the end of the line that they replace. `nodes` may include roles. */
export function completeShellLine(
  line: string,
  systemCommands: readonly PromptCommand[],
  nodes: readonly string[],
): [string[], string] {
  const names = [...new Set([...systemCommands, ...SHELL_COMMANDS].map(({ name }) => name))];
  const [, first, argument = ''] = /^\s*(\S+)\s+(.*)$/.exec(line) ?? [];
  const word = /[^\s,|]*$/.exec(line)![0];
  if (first === undefined) return completeWord(word, names);
  const { completes } = findCommand(SHELL_COMMANDS, first) ?? {};
  if (completes === 'files') return [listPaths(argument), argument];
  if (completes === 'nodes') return completeWord(word, nodes);
  if (completes === 'commands') return completeWord(word, names);
  if (completes !== undefined) return completeWord(word, completes);
  const invoked = first === 'do' ? /^(\S+)\s/.exec(argument)?.[1] : first;
  if (invoked === undefined)
    return completeWord(
      word,
      systemCommands.flatMap(({ name, keywords }) => (keywords ? [name] : [])),
    );
  const command = findCommand(systemCommands, invoked);
  if (command?.keywords === undefined) return completeWord(word, keywordsOf(command));
  return completeWord(word, [
    ...command.keywords,
    ...nodes.filter((node) => /^n\d+$/.test(node)).map((node) => `@${node}`),
  ]);
}

/** The lower-case words in a usage, after the name, are typed as they are. */
function keywordsOf(command: PromptCommand | undefined): string[] {
  return [...new Set(command?.usage.match(/\b[a-z]+\b/g)?.slice(1))];
}

/** Commands ignore case, so a completion keeps what was typed. */
function completeWord(word: string, candidates: readonly string[]): [string[], string] {
  const matches = candidates.filter((candidate) => candidate.toLowerCase().startsWith(word.toLowerCase()));
  return [
    matches.map(
      (match) => `${word}${match.slice(word.length)}${matches.length === 1 && !match.endsWith('=') ? ' ' : ''}`,
    ),
    word,
  ];
}

function listPaths(prefix: string): string[] {
  const folder = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  try {
    return (
      readdirSync(folder || '.', { withFileTypes: true })
        .map((entry) => `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`)
        // Readline prints candidates as they are.
        .filter((path) => path.startsWith(prefix) && escapeTerminalData(path) === path)
    );
  } catch {
    return [];
  }
}
