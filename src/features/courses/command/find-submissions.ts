/**
 * Decides whether a folder is one submission or a collection of them. One output, or the parts of one, makes a submission, whatever
 * source code and notes lie beside it. So does a folder without a readable output. Several outputs or numbered entries make a
 * collection. So do subfolders or several files in the only argument, unless they accompany a file with a name such as `out.json`.
 */
import { lstatSync, readdirSync, realpathSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, extname, join, parse, resolve, sep } from 'node:path';
import { UsageError } from '../../../app/usage-error.js';

/** The output of one program, in one or more files. */
export interface Submission {
  name: string;
  files: readonly string[];
}

/** Distinguishes assignment outputs from other files, such as source code. */
export interface OutputProbe {
  /** Whether the file alone can be parsed as an output for the assignment input. */
  isOutput(file: string): boolean;
  /** Whether the files together can be parsed as one output. */
  areParts(files: readonly string[]): boolean;
}

/**
 * Extensions of files that may be an output. Archives and documents are included so that they are reported as
 * unreadable. Files with other extensions are assumed to be source code.
 */
const OUTPUT_EXTENSION =
  /^(\.(json|jsonl|ndjson|txt|text|out|output|log|csv|tsv|edn|gz|tgz|tar|zip|7z|rar|xz|bz2|zst|docx?|odt|rtf|pdf))?$/i;
/** A file with such a name does not name its author, so its directory does. */
const GENERIC_NAME = /^(std)?(out|output|err|error|result|log|printed)s?(\.[a-z]+)?$/i;
/** Files that accompany a submission. One that can be parsed as an output still counts. */
const NOTE_NAME =
  /^(read(me)?|notes?|licen[cs]e|makefile|dockerfile|requirements|package(-lock)?|input|(ts)?config|settings)(\.|$)/i;
/** A sample must not stand in for the output beside it. */
const SAMPLE_NAME = /^(expected|sample|example|reference|golden)(?![a-z])/i;
/** Directories that are part of a program. They are searched only if there is no output elsewhere. */
const SOURCE_DIRECTORY = /^(src|libs?|bin|build|dist|target|docs?|tests?|examples?|samples?|logs?|backups?)$/i;
/** Directories that tools create, including the pages of `--html`. They are never searched. */
const TOOL_DIRECTORY = /^(node_modules|vendor|venv|site-packages|__pycache__|__MACOSX|.+\.html?-pages)$/;

/**
 * Finds the submissions under the given paths. A file is one submission. A directory is either one submission or a
 * collection, in which every entry is a submission, whether or not it has an output. `ignored` lists the entries of
 * collections that were not counted. Throws UsageError if a path does not exist.
 */
export function findSubmissions(
  paths: readonly string[],
  probe: OutputProbe,
): { submissions: Submission[]; ignored: string[] } {
  const searches = paths.map((path): Search => {
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined)
      throw new UsageError(`${path} does not exist. Expected a program's output, or a directory of outputs.`);
    if (tryStat(path)?.isDirectory() !== true) return oneSubmission(path, [path], 'attempt');
    return searchDirectory(path, probe, { isOnlyArgument: paths.length === 1, followLinks: true });
  });
  const found = searches.flatMap(({ candidates }) => candidates);
  const names = shortNames(
    found.map(({ path }) => path),
    paths,
  );
  return {
    submissions: found.map(({ files }, i) => ({ name: names[i]!, files })),
    ignored: searches.flatMap(({ ignored }) => ignored),
  };
}

interface Candidate {
  /** The file or directory that gives the submission its name. */
  path: string;
  files: readonly string[];
  /** Whether the files are an output, are only named like one (as after a crash), or are neither. */
  evidence: 'output' | 'attempt' | 'none';
}

interface Search {
  candidates: Candidate[];
  ignored: string[];
}

function oneSubmission(path: string, files: readonly string[], evidence: Candidate['evidence']): Search {
  return { candidates: [{ path, files, evidence }], ignored: [] };
}

const isOutput = ({ evidence }: Candidate): boolean => evidence === 'output';
const isAttempt = ({ evidence }: Candidate): boolean => evidence !== 'none';
const hasGenericName = (path: string): boolean => GENERIC_NAME.test(basename(path));

function searchDirectory(
  folder: string,
  probe: OutputProbe,
  { isOnlyArgument = false, followLinks = false } = {},
): Search {
  const listing = listDirectory(folder, followLinks);
  // Reading the directory as a file fails in the same way, which gives the row its reason.
  if (listing === undefined) return oneSubmission(folder, [folder], 'attempt');
  const { files, directories, entries } = listing;
  const own = groupFiles(
    files.some(hasGenericName) ? files.filter((path) => !SAMPLE_NAME.test(basename(path))) : files,
    probe,
  );
  const isSource = (path: string): boolean => SOURCE_DIRECTORY.test(basename(path));
  const subdirectories = directories.filter((path) => !isSource(path));
  // Unpacking an archive often puts the whole collection in one more directory.
  const isWrapper = isOnlyArgument && own.length === 0 && subdirectories.length === 1;
  const nested = new Map(
    subdirectories.map((path) => [path, searchDirectory(path, probe, { isOnlyArgument: isWrapper })]),
  );
  const inner = [...nested.values()].flatMap(({ candidates }) => candidates);
  const attempted = [
    ...own.filter(isAttempt).map(({ path }) => path),
    ...subdirectories.filter((path) => nested.get(path)!.candidates.some(isAttempt)),
  ];
  const numbered = entries.filter((path) => continuesSeries(path, attempted));

  if (isCollection(own, inner, numbered.length > 0, isOnlyArgument)) {
    const counted = new Set(own.flatMap(({ files }) => files));
    const misnamed = files.filter((path) => !counted.has(path) && numbered.includes(path));
    const candidates = [
      ...own,
      ...misnamed.map((path): Candidate => ({ path, files: [path], evidence: 'none' })),
      ...inner,
    ].sort((a, b) => compareNaturally(a.path, b.path));
    const ignored = entries.filter((path) => !counted.has(path) && !misnamed.includes(path) && !nested.has(path));
    return { candidates, ignored: [...ignored, ...[...nested.values()].flatMap((search) => search.ignored)] };
  }

  const attempts = [...own, ...inner].filter(isAttempt);
  // A sample in a source directory must not stand in for the output of a program that crashed.
  const inSources =
    attempts.length > 0 ? [] : directories.filter(isSource).flatMap((path) => searchDirectory(path, probe).candidates);
  const best = [...attempts, ...inSources].find(isOutput) ?? attempts[0] ?? own[0] ?? inSources.find(isAttempt);
  // The neighbors of the output may be submissions after all, so they are reported.
  const isNested = best !== undefined && inner.includes(best);
  const neighbors = isNested ? inner : isOnlyArgument ? [...own, ...inner] : [];
  return {
    ...oneSubmission(folder, best?.files ?? files.slice(0, 1), best?.evidence ?? 'none'),
    ignored: neighbors.filter((candidate) => candidate !== best).map(({ path }) => path),
  };
}

/**
 * Whether a directory holds several submissions, given the candidates among its files and in its subdirectories. When in
 * doubt it does, because an extra row is noticed and a missing one is not.
 */
function isCollection(own: Candidate[], inner: Candidate[], hasSeries: boolean, isOnlyArgument: boolean): boolean {
  const outputs = own.filter(isOutput);
  const innerAttempts = inner.filter(isAttempt).length;
  const isNamedForAuthor =
    own.some(({ path }) => hasGenericName(path)) && outputs.every(({ path }) => hasGenericName(path));
  if (isNamedForAuthor && outputs.length < 2 && innerAttempts < (isOnlyArgument ? 1 : 2)) return false;
  const hasUnreadableTwin = own.some(
    ({ path, evidence }) => evidence === 'none' && outputs.some((output) => extname(output.path) === extname(path)),
  );
  const isMoreThanOneEntry = own.length > 1 || inner.length > 0;
  return outputs.length + innerAttempts > 1 || hasSeries || hasUnreadableTwin || (isOnlyArgument && isMoreThanOneEntry);
}

/** Returns a candidate for each file that may be an output. The parts of one output are one candidate. */
function groupFiles(files: readonly string[], probe: OutputProbe): Candidate[] {
  const likely = files.filter((path) => OUTPUT_EXTENSION.test(extname(path)));
  const parsed = (likely.length > 0 ? likely : files).filter(probe.isOutput);
  const unparsed = likely.filter((path) => !parsed.includes(path) && !NOTE_NAME.test(basename(path)));
  const parts = parsed.length > 0 ? parsed : unparsed;
  const areParts = parts.length > 1 && probe.areParts(parts);
  const outputs = areParts ? [parts] : parsed.map((path) => [path]);
  return [
    ...outputs.map((files): Candidate => ({ path: files[0]!, files, evidence: 'output' })),
    ...(areParts && parts === unparsed ? [] : unparsed).map(
      (path): Candidate => ({ path, files: [path], evidence: hasGenericName(path) ? 'attempt' : 'none' }),
    ),
  ];
}

/** Whether a name differs from the others only in its number, as `s3.py` does from `s1.json` and `s2`. */
function continuesSeries(path: string, others: readonly string[]): boolean {
  const nameOf = (other: string): string => parse(other).name;
  const patternOf = (other: string): string => nameOf(other).replace(/\d+/g, '0');
  // The source file next to an output has the same name.
  if (others.some((other) => other !== path && nameOf(other) === nameOf(path))) return false;
  return others.some((other) => other !== path && patternOf(other) === patternOf(path));
}

/**
 * Lists a directory without its hidden entries, or returns undefined if it cannot be read. A broken link counts as a
 * file, so that it is reported. Pipes and devices are only in `entries`, because reading them may never end.
 */
function listDirectory(
  folder: string,
  followLinks: boolean,
): { entries: string[]; files: string[]; directories: string[] } | undefined {
  try {
    const names = readdirSync(folder).filter((name) => !name.startsWith('.') && !TOOL_DIRECTORY.test(name));
    const entries = names.sort(compareNaturally).map((name) => join(folder, name));
    const isSearchable = (path: string): boolean =>
      !lstatSync(path).isSymbolicLink() || (followLinks && !overlap(realpathSync(path), realpathSync(folder)));
    return {
      entries,
      files: entries.filter((path) => tryStat(path)?.isFile() ?? true),
      directories: entries.filter((path) => tryStat(path)?.isDirectory() === true && isSearchable(path)),
    };
  } catch {
    return undefined;
  }
}

/** Whether one directory is or contains the other. */
function overlap(a: string, b: string): boolean {
  return join(a, sep).startsWith(join(b, sep)) || join(b, sep).startsWith(join(a, sep));
}

function tryStat(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/**
 * Shortens paths to the fewest trailing components that keep them distinct. Files that were found next to one with a
 * generic name keep their directory, because it names their author.
 */
function shortNames(paths: readonly string[], given: readonly string[]): string[] {
  const explicit = new Set(given.map((path) => resolve(path)));
  const generic = paths.filter((path) => hasGenericName(path) && !explicit.has(resolve(path)));
  const authors = new Set(generic.map((path) => dirname(path)).filter((folder) => !explicit.has(resolve(folder))));
  const parts = paths.map((path) => resolve(path).split(sep));
  const longest = Math.max(0, ...parts.map(({ length }) => length));
  for (let length = 1; length <= longest; length++) {
    const names = parts.map((part, i) => part.slice(-length - Number(authors.has(dirname(paths[i]!)))).join('/'));
    if (new Set(names).size === new Set(paths.map((path) => resolve(path))).size) return names;
  }
  return paths.map((path) => basename(path));
}

/** Sorts `s2` before `s10`. */
const compareNaturally = (a: string, b: string) => a.localeCompare(b, 'en', { numeric: true });
