/** A range of lines in a source file, and its replacement. */
interface Hunk {
  file: string;
  old: string[];
  new: string[];
}

/**
 * Applies a mutant's diff and returns the new content of each changed file. `read` returns a file's original content.
 *
 * A hunk starts with a file path, or applies to the same file as the previous hunk, and ends at an empty line. Lines with
 * `-` are removed, lines with `+` are added, and all others are context. Indentation is ignored. Throws unless every hunk
 * matches in exactly one place.
 */
export function applyMutantDiff(diff: string, read: (file: string) => string): Map<string, string> {
  const changed = new Map<string, string>();
  for (const hunk of parseHunks(diff))
    changed.set(hunk.file, applyHunk(changed.get(hunk.file) ?? read(hunk.file), hunk));
  return changed;
}

/** Splits a diff into lines and removes the indentation that it has in the mutant table. */
export function splitMutantDiff(diff: string): string[] {
  const lines = diff.replace(/^\n/, '').split('\n');
  const margin = lines[0]!.search(/\S/);
  return lines.map((line) => line.slice(margin));
}

/** Whether a line of a diff names the file for the lines that follow. */
export function isDiffFileHeader(line: string): boolean {
  return /^[^\s+-]/.test(line);
}

function parseHunks(diff: string): Hunk[] {
  const hunks: Hunk[] = [];
  let file = '';
  for (const line of splitMutantDiff(diff)) {
    const code = line.slice(1).trim();
    if (isDiffFileHeader(line)) file = line;
    else if (code === '') hunks.push({ file, old: [], new: [] });
    else {
      if (hunks.at(-1)?.file !== file) hunks.push({ file, old: [], new: [] });
      if (line[0] !== '+') hunks.at(-1)!.old.push(code);
      if (line[0] !== '-') hunks.at(-1)!.new.push(code);
    }
  }
  return hunks.filter((hunk) => hunk.old.length > 0);
}

function applyHunk(source: string, { file, old, new: replacement }: Hunk): string {
  const lines = source.split('\n');
  /** Returns the number of consecutive hunk lines that match the source from line index `at` on. */
  const countMatchingLines = (at: number) => {
    const mismatch = old.findIndex((line, i) => lines[at + i]?.trim() !== line);
    return mismatch === -1 ? old.length : mismatch;
  };
  const matchLengths = [...lines.keys()].map(countMatchingLines);
  const positions = [...lines.keys()].filter((at) => matchLengths[at] === old.length);
  if (positions.length === 1) return lines.toSpliced(positions[0]!, old.length, ...replacement).join('\n');
  if (positions.length > 1) {
    const lineNumbers = positions.map((at) => at + 1).join(', ');
    throw new Error(
      `the hunk matches ${file} more than once (lines ${lineNumbers}): add a context line\n  ${old.join('\n  ')}`,
    );
  }
  const longest = Math.max(...matchLengths);
  const after = longest === 0 ? '' : ` after line ${matchLengths.indexOf(longest) + longest}, "${old[longest - 1]}"`;
  throw new Error(`${file} has no such line${after}:\n  ${old[longest]}`);
}
