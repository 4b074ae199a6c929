import { basename } from 'node:path';
import { splitShellCommands, unquoteShellWord } from '../../../support/processes/shell-words.js';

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
  /** Whether an earlier command of the script may have created it. */
  mayBeCreated: boolean;
}

type NamedInput = Pick<CommandInput, 'kind' | 'name'>;

const CONTROL_WORD = /^(?:if|for|while|until|case|function|trap|eval|[!{])$/;
/** Pipes, subshells, arithmetic, here-documents and background jobs, in a word without its quoted parts. */
const OPERATOR = /[|(]|<<|(?<!>)&/;
const QUOTED = /'[^']*'|"(?:\\.|[^"\\])*"/g;
const WRAPPERS = ['exec', 'env', 'nohup'];
/** These create no file, unless their output is redirected. */
const INERT = ': [ . cd echo export false printf set sleep source test true ulimit umask unset'.split(' ');
const OTHER_BUILT_INS = 'alias command exit hash kill local pwd read readonly shift time times type wait'.split(' ');
const SOURCE_FILE = /\.(?:[cm]?[jt]s|py|rb|php|jar|dll|sh|sql|ini|toml|ya?ml)$/;
const INTERPRETER = /^(?:python|node|tsx|ruby|php|perl|bash|sh)[\d.]*$/;
/** The options of an interpreter that take no further word. */
const PLAIN_OPTION = /^(?:-[uBO]+|--(?:enable|no|expose|inspect)[\w-]*|--[\w-]+=.*)$/;
const FOLDER_OPTIONS = ['--app-dir', '--chdir', '--directory', '--prefix', '--project', '-dir', '-path', '-C'];

export function listCommandInputs(script: string): CommandInput[] {
  const commands = splitShellCommands(script);
  if (commands.flat().some((word) => CONTROL_WORD.test(word) || OPERATOR.test(word.replace(QUOTED, '')))) return [];
  // After `;` or a line break, the shell goes on although a command has failed.
  const stopsAtFailure = /^\s*set -\w*e/.test(script) || !/;|\n/.test(script.trim().replace(/(?:\\|&&)\s*\n/g, ' '));
  const inputs: CommandInput[] = [];
  let directory: string | undefined = '';
  let isPathKnown = true;
  let mayBeCreated = false;
  for (const written of commands) {
    const words = written.map(unquoteShellWord);
    const [program = '', ...args] = skipPrefixes(words);
    isPathKnown &&= !words.some((word) => word.startsWith('PATH='));
    if (stopsAtFailure || written === commands.at(-1))
      for (const one of listInputs(program, args))
        if (isLiteral(one.name) && (isPathKnown || one.kind !== 'program'))
          inputs.push({ ...one, directory, mayBeCreated });
    if (program === 'cd') directory = changeDirectory(directory, args[0] ?? '~');
    // A script that the shell reads may do anything.
    const isSourced = program === '.' || program === 'source';
    isPathKnown &&= !isSourced;
    mayBeCreated ||= !INERT.includes(program) || isSourced || words.some((word) => word.includes('>'));
  }
  return inputs;
}

function skipPrefixes(words: string[]): string[] {
  const start = words.findIndex((word) => !/^[\w.-]+=/.test(word) && !WRAPPERS.includes(word));
  // An option of `env` may change anything.
  return start < 0 || /^[-<>\d]/.test(words[start]) ? [] : words.slice(start);
}

function listInputs(program: string, args: string[]): NamedInput[] {
  if (program === 'cd') return [{ kind: 'folder', name: args[0] ?? '~' }];
  if (program === '.' && args[0]?.includes('/')) return [{ kind: 'file', name: args[0] }];
  if (program === '' || [...INERT, ...OTHER_BUILT_INS].includes(program)) return [];
  const redirection = args.findIndex((word) => /^\d?>/.test(word));
  const own = args.slice(0, redirection < 0 ? undefined : redirection);
  const script = INTERPRETER.test(basename(program)) ? own.find((word) => !PLAIN_OPTION.test(word)) : undefined;
  const words = own.flatMap(splitOption);
  // Another relative path may be meant for a folder that an option has named.
  const named = words.flatMap((name, i): NamedInput[] => {
    const isInProject = name.startsWith('{folder}');
    if (isInProject && FOLDER_OPTIONS.includes(words[i - 1])) return [{ kind: 'folder', name }];
    const isRun = name === script || words[i - 1] === '-jar';
    return (isInProject || isRun) && SOURCE_FILE.test(name) ? [{ kind: 'file', name }] : [];
  });
  return [{ kind: 'program', name: program }, ...named];
}

/** Splits `--name=value`. */
function splitOption(word: string): string[] {
  return /^(-[^=]+)=(.*)$/s.exec(word)?.slice(1) ?? [word];
}

function isLiteral(word: string): boolean {
  return word !== '-' && !/[$`~{}<>,]/.test(word.replace(/^\{folder\}/, ''));
}

function changeDirectory(current: string | undefined, target: string): string | undefined {
  if (!isLiteral(target)) return undefined;
  if (/^(?:\{folder\}|\/)/.test(target)) return target;
  return current ? `${current}/${target}` : undefined;
}
