import { basename } from 'node:path';
import { splitShellCommands, splitShellWords, unquoteShellWord } from '../../support/shell-words.js';

/**
 * Reads from a member's shell command what must exist for it to succeed. A correct command must never be rejected, so this
 * lists only what is certain: nothing for a script with conditions or pipes, and no word that has a variable.
 */

export interface CommandInput {
  kind: 'program' | 'file' | 'folder';
  /** As written, without quotes. It may begin with `{folder}`, and may be a glob. */
  name: string;
  /** The argument of the latest `cd`, by the same rules. It is '' in the member's own folder, and undefined if it is unknown. */
  directory: string | undefined;
}

const COMPLEX_SYNTAX = /^(?:if|for|while|until|case|function|trap|eval|[!&{]|\(.*)$|^[^'"]*(?:\||<<|\(\)|&$)/;
const CHANGES_PATH = /^(?:\.|source|PATH=.*)$/;
const ASSIGNMENT = /^\w+=/;
const WRAPPERS = ['exec', 'env', 'nohup'];
const BUILT_INS =
  ': [ alias command echo exit export false kill printf read set shift test true ulimit umask unset wait';
const SOURCE_FILE = /\.(?:[cm]?[jt]s|py|rb|php|jar|dll|sh|sql|ini|toml|ya?ml)$/;
const INTERPRETER = /^(?:python|node|tsx|ruby|php|perl|bash|sh)[\d.]*$/;
const FOLDER_OPTIONS = ['--app-dir', '--chdir', '--directory', '--prefix', '--project', '-dir', '-path', '-C'];

export function listCommandInputs(script: string): CommandInput[] {
  const commands = splitShellCommands(script);
  if (commands.flat().some((word) => COMPLEX_SYNTAX.test(word))) return [];
  // After `;` or a line break, the shell goes on although a command has failed.
  const stopsAtFailure = !/;|\n/.test(script.trim().replace(/(?:\\|&&)\s*\n/g, ' '));
  const inputs: CommandInput[] = [];
  let directory: string | undefined = '';
  let isPathKnown = true;
  for (const written of commands) {
    isPathKnown &&= !written.some((word) => CHANGES_PATH.test(word) && (word === written[0] || word.includes('=')));
    const [program = '', ...args] = skipPrefixes(written.map(unquoteShellWord));
    const found = program === 'cd' ? [{ kind: 'folder', name: args[0] ?? '~' } as const] : listInputs(program, args);
    if (stopsAtFailure || written === commands.at(-1))
      for (const one of found)
        if (isLiteral(one.name) && (isPathKnown || one.kind !== 'program')) inputs.push({ ...one, directory });
    if (program === 'cd') directory = changeDirectory(directory, args[0] ?? '~');
  }
  return inputs;
}

function skipPrefixes(words: string[]): string[] {
  const start = words.findIndex((word) => !ASSIGNMENT.test(word) && !WRAPPERS.includes(word));
  // An option of `env` may change anything.
  return start < 0 || /^[-<>\d]/.test(words[start]) ? [] : words.slice(start);
}

function listInputs(program: string, args: string[]): Omit<CommandInput, 'directory'>[] {
  if (program === '' || splitShellWords(BUILT_INS).includes(program) || CHANGES_PATH.test(program)) return [];
  const redirection = args.findIndex((word) => /^\d?>/.test(word));
  const words = args.slice(0, redirection < 0 ? undefined : redirection).flatMap(splitOption);
  const isScript = (index: number) =>
    (index === 0 && INTERPRETER.test(basename(program))) || words[index - 1] === '-jar';
  // Another relative path may be meant for a folder that an option has named.
  const named = words.flatMap((name, i): Omit<CommandInput, 'directory'>[] => {
    const isInProject = name.startsWith('{folder}');
    if (isInProject && FOLDER_OPTIONS.includes(words[i - 1])) return [{ kind: 'folder', name }];
    return (isInProject || isScript(i)) && SOURCE_FILE.test(name) ? [{ kind: 'file', name }] : [];
  });
  return [{ kind: 'program', name: program }, ...named];
}

/** Splits `--name=value`. */
function splitOption(word: string): string[] {
  return /^(-[^=]+)=(.*)$/s.exec(word)?.slice(1) ?? [word];
}

function isLiteral(word: string): boolean {
  return !/[$`~{}]/.test(word.replace(/^\{folder\}/, ''));
}

function changeDirectory(current: string | undefined, target: string): string | undefined {
  if (!isLiteral(target)) return undefined;
  if (/^(?:\{folder\}|\/)/.test(target)) return target;
  return current ? `${current}/${target}` : undefined;
}
