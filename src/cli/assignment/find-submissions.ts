import { readdirSync, statSync } from 'node:fs';
import { basename, extname, join, resolve, sep } from 'node:path';
import { UsageError } from '../../app/usage-error.js';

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

/**
 * Finds the submissions under the given paths. A file is one submission. A directory is one submission if its files are
 * parts of one output, or if only one of them is an output. Otherwise each output in it is a submission. Subdirectories
 * are searched in the same way. Throws UsageError if a path does not exist.
 */
export function findSubmissions(paths: readonly string[], probe: OutputProbe): Submission[] {
  const found = paths.flatMap((path): Candidate[] => {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat === undefined)
      throw new UsageError(`${path} does not exist. Expected a program's output, or a directory of outputs.`);
    return stat.isDirectory() ? candidatesInDirectory(path, probe) : [{ path, files: [path], hasOutput: true }];
  });
  const names = shortNames(found.map(({ path }) => path));
  return found.map(({ files }, i) => ({ name: names[i]!, files }));
}

interface Candidate {
  /** The file or directory that gives the submission its name. */
  path: string;
  files: readonly string[];
  hasOutput: boolean;
}

function candidatesInDirectory(folder: string, probe: OutputProbe): Candidate[] {
  const names = readdirSync(folder).filter((name) => !name.startsWith('.'));
  const paths = names.sort(compareNaturally).map((name) => join(folder, name));
  const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const files = paths.filter((path) => !isFolder(path));
  const likelyOutputs = files.filter((path) => OUTPUT_EXTENSION.test(extname(path)));
  const nested = paths.filter(isFolder).flatMap((path) => candidatesInDirectory(path, probe));
  const own = groupFiles(folder, likelyOutputs.length > 0 ? likelyOutputs : files, probe);
  const hasOutput = own.some((candidate) => candidate.hasOutput);
  // Next to an output, a subdirectory without one is source code. Without an output here, the files are only notes.
  if (hasOutput) return [...own, ...nested.filter((candidate) => candidate.hasOutput)];
  return nested.length > 0 ? nested : own;
}

function groupFiles(folder: string, files: readonly string[], probe: OutputProbe): Candidate[] {
  const outputs = files.filter(probe.isOutput);
  const asOneSubmission = (parts: readonly string[], hasOutput: boolean) => [{ path: folder, files: parts, hasOutput }];
  const [only] = outputs;
  const isAlone = outputs.length === 1 && files.every((file) => file === only || extname(file) !== extname(only!));
  if (isAlone || (outputs.length > 1 && probe.areParts(outputs))) return asOneSubmission(outputs, true);
  if (outputs.length === 0 && (files.length < 2 || probe.areParts(files)))
    return asOneSubmission(files, files.length > 1);
  return files.map((file) => ({ path: file, files: [file], hasOutput: outputs.length > 0 }));
}

/** Shortens paths to the fewest trailing components that keep them distinct. */
function shortNames(paths: readonly string[]): string[] {
  const parts = paths.map((path) => resolve(path).split(sep));
  const longest = Math.max(0, ...parts.map(({ length }) => length));
  for (let length = 1; length <= longest; length++) {
    const names = parts.map((part) => part.slice(-length).join('/'));
    if (new Set(names).size === new Set(paths.map((path) => resolve(path))).size) return names;
  }
  return paths.map((path) => basename(path));
}

/** Sorts `s2` before `s10`. */
const { compare: compareNaturally } = new Intl.Collator('en', { numeric: true });
