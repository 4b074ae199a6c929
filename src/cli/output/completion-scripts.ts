import { quoteForSh } from '../../support/processes/quote-for-sh.js';

/** What a completion script needs to know about a command. */
export interface CompletionCommand {
  name: string;
  description: string;
  /** The known values of its arguments. File names are offered as well. */
  values: readonly string[];
  /** The values to offer after a particular argument, such as the checkers after `list rules`. */
  valuesAfter: Readonly<Record<string, readonly string[]>>;
  /** `values` is undefined if the flag takes no value, and empty if it takes a file or free text. */
  flags: readonly { long: string; description: string; values?: readonly string[] }[];
}

/**
 * The script generator for each shell. A script contains all names, so completion never starts a process. It falls back
 * to file names, and it compares the typed text without expanding it.
 */
export const COMPLETION_SCRIPTS = { bash: bashScript, zsh: zshScript, fish: fishScript };

function bashScript(commands: readonly CompletionCommand[]): string {
  const cases = commands.flatMap(({ name, values, valuesAfter, flags }) => [
    ...Object.entries(valuesAfter).map(([argument, next]) => `    '${name} ${argument}') words='${next.join(' ')}' ;;`),
    ...flags.flatMap(({ long, values: flagValues }) =>
      flagValues === undefined ? [] : [`    '${name} ${long}') words='${flagValues.join(' ')}' ;;`],
    ),
    `    '${name} '*) words='${[...flags.map(({ long }) => long), ...values].join(' ')}' ;;`,
  ]);
  return `_touchstone() {
  local typed=\${COMP_WORDS[COMP_CWORD]} words word
  COMPREPLY=()
  case "\${COMP_WORDS[1]} \${COMP_WORDS[COMP_CWORD - 1]}" in
${cases.join('\n')}
  esac
  if ((COMP_CWORD == 1)); then words='${commands.map(({ name }) => name).join(' ')}'; fi
  for word in $words; do
    if [[ $word == "$typed"* ]]; then COMPREPLY+=("$word"); fi
  done
}
complete -o default -F _touchstone touchstone
`;
}

function zshScript(commands: readonly CompletionCommand[]): string {
  const describe = (name: string, description: string): string =>
    quoteForSh(`${name.replaceAll(':', '\\:')}:${description}`);
  const cases = commands.flatMap(({ name, values, valuesAfter, flags }) => [
    ...Object.entries(valuesAfter).map(
      ([argument, next]) => `    '${name} ${argument}') compadd -- ${next.join(' ')}; return ;;`,
    ),
    ...flags.flatMap(({ long, values: flagValues }) =>
      flagValues === undefined ? [] : [`    '${name} ${long}') compadd -- ${flagValues.join(' ')}; _files; return ;;`],
    ),
    `    '${name} '*)`,
    `      flags=(${flags.map(({ long, description }) => describe(long, description)).join(' ')})`,
    `      values=(${values.join(' ')}) ;;`,
  ]);
  return `_touchstone() {
  local -a flags values
  if ((CURRENT == 2)); then
    flags=(${commands.map(({ name, description }) => describe(name, description)).join(' ')})
    _describe command flags
    return
  fi
  case "\${words[2]} \${words[CURRENT - 1]}" in
${cases.join('\n')}
  esac
  if [[ $PREFIX == -* ]]; then _describe flag flags; return; fi
  compadd -a values
  _files
}
compdef _touchstone touchstone
`;
}

function fishScript(commands: readonly CompletionCommand[]): string {
  const quote = (text: string): string => `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
  const lines = commands.flatMap(({ name, description, values, valuesAfter, flags }) => {
    const prefix = `complete -c touchstone -n '__fish_seen_subcommand_from ${name}'`;
    return [
      `complete -c touchstone -f -n __fish_use_subcommand -a ${name} -d ${quote(description)}`,
      ...(values.length === 0 ? [] : [`${prefix} -a '${values.join(' ')}'`]),
      ...Object.entries(valuesAfter).map(
        ([argument, next]) => `${prefix} -n '__fish_seen_subcommand_from ${argument}' -f -a '${next.join(' ')}'`,
      ),
      ...flags.map(({ long, description: meaning, values: flagValues }) => {
        const names =
          flagValues === undefined ? '' : flagValues.length === 0 ? ' -r' : ` -r -a '${flagValues.join(' ')}'`;
        return `${prefix} -l ${long.slice(2)}${names} -d ${quote(meaning)}`;
      }),
    ];
  });
  return `${lines.join('\n')}\n`;
}
