import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { locateExecutable, readFileStart } from '../../../support/processes/executable-check.js';
import { adviseOnNativeSimulator, refuseInLanguageLink, type UserProgram } from './refusal.js';

/**
 * Refuses programs that certainly have no link, before they start. Started without one, a program would run in real time,
 * with effects on the machine, until it fails or a timeout ends it. If there is any doubt, the program is started.
 */

/** Every link must name this variable. */
const LINK_MARKER = 'TOUCHSTONE_SIM_IN';

interface Language {
  name: string;
  launcher: RegExp;
  /** The files that may hold a link. */
  files: RegExp;
}

const LANGUAGES: readonly Language[] = [
  {
    name: 'the JVM',
    launcher: /^(java|kotlin|scala|scala-cli|sbt|groovy|clojure|clj|lein|bb|mvnw?|gradlew?|jbang)$/,
    files: /\.(java|kts?|scala|groovy|clj[cs]?|class|jar)$/,
  },
  { name: '.NET', launcher: /^(dotnet|mono)$/, files: /\.(cs|fsx?|vb|dll|exe)$/ },
  { name: 'Ruby', launcher: /^(j?ruby[\d.]*|bundle)$/, files: /\.rb$/ },
  { name: 'Rust', launcher: /^cargo$/, files: /\.rs$/ },
  { name: 'Erlang and Elixir', launcher: /^(erl|escript|elixir|mix|gleam)$/, files: /\.(erl|exs?|gleam)$/ },
  { name: 'Haskell', launcher: /^(runghc|runhaskell|cabal|stack)$/, files: /\.hs$/ },
  { name: 'Perl', launcher: /^perl[\d.]*$/, files: /\.p[lm]$/ },
  { name: 'PHP', launcher: /^php[\d.]*$/, files: /\.php$/ },
  { name: 'Lua', launcher: /^lua(jit|[\d.]*)$/, files: /\.lua$/ },
];

/** A file that lists dependencies. One that mentions Touchstone may bring a link. */
const MANIFEST =
  /^(Cargo\.toml|Gemfile|pom\.xml|build\.\w+(\.kts)?|deps\.edn|mix\.exs|composer\.json|.*\.(cabal|\w\wproj))$/;
/** Programs on PATH that have a link, or that are written in Go and only start another program. */
const KNOWN_PROGRAM = /^(python[\d.]*|node|npm|npx|yarn|pnpm|go|asdf|direnv|task|mage|aqua|devbox|gosu|doppler|op)$/;
const LINKED_SCRIPT = /\.(py|[cm]?[jt]s)$/;
const MAX_SEARCHED_ENTRIES = 5000;
const MAX_SEARCHED_BYTES = 256 * 2 ** 20;

/** Throws NotSimulableError if the command is known to have no link. */
export function ensureLanguageSupported(link: UserProgram): void {
  const [program = '', ...args] = link.command;
  const path = KNOWN_PROGRAM.test(program) ? undefined : locateExecutable(program);
  if (path === undefined || args.some((word) => LINKED_SCRIPT.test(word))) return;
  const start = readFileStart(path);
  const interpreter = /^#! ?(?:\S*\/env +(?:-S +)?)?(\S+)/.exec(start)?.[1] ?? '';
  const language = LANGUAGES.find(({ launcher }) =>
    [program, interpreter].some((word) => launcher.test(basename(word))),
  );
  if (language !== undefined) {
    const named = language.launcher.test(basename(program)) ? args : [path];
    if (!mayHoldLink(named, language)) throw refuseLanguage(link, language.name);
  } else if (['\x7fELF', '\xcf\xfa\xed\xfe'].includes(start.slice(0, 4))) ensureBinarySupported(link, path);
}

function ensureBinarySupported(link: UserProgram, path: string): void {
  const binary = readFileSync(path);
  if (binary.includes(LINK_MARKER)) return;
  if (/\/target\/(.+\/)?(debug|release)\//.test(path) && binary.includes('/rustc/')) throw refuseLanguage(link, 'Rust');
  if (!binary.includes('\xff Go buildinf:', 0, 'latin1')) {
    if (isSelfContained(binary)) throw refuseLanguage(link, 'compiled programs');
    return;
  }
  // The build information has the import path of the main package, unless the program was built from a list of files.
  const [, name = '.'] = /\xe6path\t(?!command-line-arguments)(\S+)\n/.exec(binary.toString('latin1')) ?? [];
  throw refuseInLanguageLink(
    link,
    'it is a native Go binary, whose clocks and goroutines the portable simulator cannot control',
    adviseOnNativeSimulator(link),
    `Otherwise Touchstone must build it from source. In its module, pass --node '${['go run', name, ...link.command.slice(1)].join(' ')}'` +
      `${link.transport === 'stdio' ? '' : ' --transport stdio'}, or the folder of its package to "maelstrom test --bin".`,
  );
}

/** Whether a binary uses only the standard libraries, and none of their functions that load or start other code. */
function isSelfContained(binary: Buffer): boolean {
  const text = binary.toString('latin1');
  const libraries = Array.from(text.matchAll(/[\0/]lib([\w+.-]{1,60})\.so[.\d]*(?=\0)/g), ([, name]) => name!);
  const areStandard =
    libraries.includes('c') && libraries.every((name) => /^(c|m|rt|pthread|gcc_s|stdc\+\+)$/.test(name));
  return areStandard && !/(exec[lv]p?e?|posix_spawnp?|system|popen|dlopen)\0/.test(text);
}

function refuseLanguage(link: UserProgram, language: string): Error {
  return refuseInLanguageLink(
    link,
    `it has no link to the simulator, and Touchstone has none for ${language}`,
    'Python, Node.js and Go programs run there unchanged, and so does a single-threaded WebAssembly module (FILE.wasm)' +
      `${language === 'Rust' ? ', such as from "cargo build --target wasm32-wasip1"' : ''}.`,
    adviseOnNativeSimulator(link),
    'If this program has its own link (specs/lockstep.md), put "env" before its command.',
  );
}

/** Searches the files that the words name, and the language's files in their folders and in the current one. */
function mayHoldLink(words: readonly string[], { files }: Language): boolean {
  const named = words.flatMap((word) => word.split(/[:=]/)).filter((path) => kindOf(path) !== undefined);
  const paths = new Set([...named, ...named.filter((path) => kindOf(path) === 'file').map(dirname), '.']);
  let bytes = 0;
  try {
    for (const path of paths) {
      if (paths.size > MAX_SEARCHED_ENTRIES || bytes > MAX_SEARCHED_BYTES) return true;
      if (kindOf(path) === 'folder') {
        for (const name of readdirSync(path)) if (!/^(\.|node_modules$)/.test(name)) paths.add(join(path, name));
      } else if (
        kindOf(path) === 'file' &&
        (named.includes(path) || files.test(path) || MANIFEST.test(basename(path)))
      ) {
        const contents = readFileSync(path);
        bytes += contents.length;
        if (MANIFEST.test(basename(path)) && /touchstone/i.test(contents.toString())) return true;
        if ((extname(path) === '.jar' ? inflateArchive(contents) : [contents]).some(hasMarker)) return true;
      }
    }
    return false;
  } catch {
    return true;
  }
}

/** .NET stores strings as UTF-16. */
function hasMarker(contents: Buffer): boolean {
  return contents.includes(LINK_MARKER) || contents.includes(LINK_MARKER, 0, 'utf16le');
}

function kindOf(path: string): 'file' | 'folder' | undefined {
  try {
    const stats = statSync(path);
    return stats.isDirectory() ? 'folder' : stats.isFile() ? 'file' : undefined;
  } catch {
    return undefined;
  }
}

/** Returns a ZIP archive, which shows its stored entries, followed by its deflated ones. */
function inflateArchive(archive: Buffer): Buffer[] {
  const LOCAL_HEADER = 'PK\x03\x04';
  const HEADER_BYTES = 30;
  const DEFLATED = 8;
  const entries = [archive];
  for (let at = archive.indexOf(LOCAL_HEADER); at >= 0; at = archive.indexOf(LOCAL_HEADER, at + 1)) {
    const data = at + HEADER_BYTES + archive.readUInt16LE(at + 26) + archive.readUInt16LE(at + 28);
    if (archive.readUInt16LE(at + 8) === DEFLATED) entries.push(inflateRawSync(archive.subarray(data)));
  }
  return entries;
}
