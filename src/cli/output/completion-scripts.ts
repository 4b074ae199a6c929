/** A command, as a shell has to know it. */
export interface CompletionCommand {
  name: string;
  description: string;
  /** Names that it takes, besides files. */
  values: readonly string[];
  /** `takes`: the names that may follow; none: a file, or anything. */
  flags: readonly { long: string; description: string; values?: readonly string[] }[];
}

/**
 * What each shell reads. It holds all names, so that no key waits for a process. Where no name fits, files are completed. What a
 * user has typed is compared as text, and never expanded.
 */
export const COMPLETION_SCRIPTS = { bash: bashScript, zsh: zshScript, fish: fishScript };

function bashScript(commands: readonly CompletionCommand[]): string {
  const cases = commands.flatMap(({ name, values, flags }) => [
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
  const quote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;
  const describe = (name: string, description: string): string =>
    quote(`${name.replaceAll(':', '\\:')}:${description}`);
  const cases = commands.flatMap(({ name, values, flags }) => [
    ...flags.flatMap(({ long, values: flagValues }) =>
      flagValues === undefined ? [] : [`    '${name} ${long}') compadd -- ${flagValues.join(' ')}; _files; return ;;`],
    ),
    `    '${name} '*)`,
    `      flags=(${flags.map(({ long, description }) => describe(long, description)).join(' ')})`,
    `      words_of=(${values.join(' ')}) ;;`,
  ]);
  return `_touchstone() {
  local -a flags words_of
  if ((CURRENT == 2)); then
    flags=(${commands.map(({ name, description }) => describe(name, description)).join(' ')})
    _describe command flags
    return
  fi
  case "\${words[2]} \${words[CURRENT - 1]}" in
${cases.join('\n')}
  esac
  if [[ $PREFIX == -* ]]; then _describe flag flags; return; fi
  compadd -a words_of
  _files
}
compdef _touchstone touchstone
`;
}

function fishScript(commands: readonly CompletionCommand[]): string {
  const quote = (text: string): string => `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
  const lines = commands.flatMap(({ name, description, values, flags }) => {
    const prefix = `complete -c touchstone -n '__fish_seen_subcommand_from ${name}'`;
    return [
      `complete -c touchstone -f -n __fish_use_subcommand -a ${name} -d ${quote(description)}`,
      ...(values.length === 0 ? [] : [`${prefix} -a '${values.join(' ')}'`]),
      ...flags.map(({ long, description: meaning, values: flagValues }) => {
        const names =
          flagValues === undefined ? '' : flagValues.length === 0 ? ' -r' : ` -r -a '${flagValues.join(' ')}'`;
        return `${prefix} -l ${long.slice(2)}${names} -d ${quote(meaning)}`;
      }),
    ];
  });
  return `${lines.join('\n')}\n`;
}
