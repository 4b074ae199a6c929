import { basename, join, resolve } from 'node:path';

/** A command of the form `[env NAME=VALUE...] go [-C DIR] run [FLAG...] PACKAGE|FILE... [ARGUMENT...]`. */
export interface GoRunCommand {
  /** The go program, as a name on PATH or an absolute path. */
  go: string;
  variables: Record<string, string>;
  /** Where the program is built and runs, relative to the current directory. */
  directory: string;
  /** The build flags, as `-name` or `-name=value`. */
  flags: string[];
  /** A package, or the files of one. */
  targets: string[];
  /** The program's own arguments. */
  args: string[];
}

/** Also matches the wrappers for specific releases, such as go1.24.9. */
const GO_PROGRAM = /^go(1[\d.]+\w*|tip)?$/;
/** The flags of `go run` that may take their value from the next word. */
const VALUE_FLAG =
  /^-(C|p|asmflags|buildmode|compiler|covermode|coverpkg|exec|gccgoflags|gcflags|installsuffix|ldflags|mod|modfile|overlay|pgo|pkgdir|tags|toolexec)$/;

/** Returns undefined for any other command. */
export function parseGoRunCommand(command: readonly string[]): GoRunCommand | undefined {
  const words = [...command];
  const variables: Record<string, string> = {};
  if (basename(words[0] ?? '') === 'env') {
    words.shift();
    while (/^\w+=/.test(words[0] ?? '')) {
      const [name, ...value] = words.shift()!.split('=');
      variables[name!] = value.join('=');
    }
  }
  const go = words.shift() ?? '';
  if (!GO_PROGRAM.test(basename(go))) return undefined;
  const leadingFlags = takeFlags(words);
  if (words.shift() !== 'run') return undefined;
  const flags = [...leadingFlags, ...takeFlags(words)];
  if (words.length === 0) return undefined;
  const firstArgument = words.findIndex((word) => !word.endsWith('.go'));
  const targets = words.splice(0, firstArgument < 0 ? words.length : Math.max(1, firstArgument));
  const isDirectory = (flag: string) => flag.startsWith('-C=');
  return {
    go: go.includes('/') ? resolve(go) : go,
    variables,
    directory: join(flags.find(isDirectory)?.slice('-C='.length) ?? '.'),
    flags: flags.filter((flag) => !isDirectory(flag)),
    targets,
    args: words,
  };
}

/** Removes the flags at the start of `words`, and returns each as one word with one hyphen. */
function takeFlags(words: string[]): string[] {
  const flags: string[] = [];
  while (words[0]?.startsWith('-')) {
    const flag = words.shift()!.replace(/^--/, '-');
    if (flag === '-') break;
    flags.push(VALUE_FLAG.test(flag) ? `${flag}=${words.shift() ?? ''}` : flag);
  }
  return flags;
}
