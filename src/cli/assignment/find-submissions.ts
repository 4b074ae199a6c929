import { readdirSync, statSync } from 'node:fs';
import { basename, extname, join, resolve, sep } from 'node:path';
import { UsageError } from '../../app/usage-error.js';

/** What somebody's program printed, in one file or in several. */
export interface Submission {
  name: string;
  files: readonly string[];
}

/** How files are read, for telling outputs from what lies beside them. */
export interface OutputProbe {
  /** Whether a file tells something of the input by itself. */
  isOutput(file: string): boolean;
  /** Whether files are parts of one output. */
  areParts(files: readonly string[]): boolean;
}

/**
 * What an output may be called, packed or in a document as well: whoever hands in that is told so. Others in its folder are sources
 * and the like.
 */
const OUTPUT_EXTENSION =
  /^(\.(json|jsonl|ndjson|txt|text|out|output|log|csv|tsv|edn|gz|tgz|tar|zip|7z|rar|xz|bz2|zst|docx?|odt|rtf|pdf))?$/i;

/**
 * The submissions that paths mean. A file is one. So is a folder whose files are parts of one output, or of which one alone tells
 * something; of a folder with several outputs each is one, and a folder of folders has what they have. Throws UsageError.
 */
export function findSubmissions(paths: readonly string[], probe: OutputProbe): Submission[] {
  const found = paths.flatMap((path): Candidate[] => {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat === undefined) throw new UsageError(`there is no ${path}: expected what somebody's program printed.`);
    return stat.isDirectory() ? candidatesInDirectory(path, probe) : [{ path, files: [path], hasOutput: true }];
  });
  const names = shortNames(found.map(({ path }) => path));
  return found.map(({ files }, i) => ({ name: names[i]!, files }));
}

interface Candidate {
  /** By which it is called. */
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
  const hasOutput = own.some((one) => one.hasOutput);
  // Beside an output lie its sources; above outputs, notes about them.
  if (hasOutput) return [...own, ...nested.filter((one) => one.hasOutput)];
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

/** The ends of paths, as long as they have to be to differ. */
function shortNames(paths: readonly string[]): string[] {
  const parts = paths.map((path) => resolve(path).split(sep));
  const longest = Math.max(0, ...parts.map(({ length }) => length));
  for (let length = 1; length <= longest; length++) {
    const names = parts.map((part) => part.slice(-length).join('/'));
    if (new Set(names).size === new Set(paths.map((path) => resolve(path))).size) return names;
  }
  return paths.map((path) => basename(path));
}

/** `s2` before `s10`. */
const { compare: compareNaturally } = new Intl.Collator('en', { numeric: true });
