/** One place in a source file, and what stands there instead. */
interface Hunk {
  file: string;
  old: string[];
  new: string[];
}

/**
 * The files that a diff changes, as they are afterwards; `read` gives them as they are. A hunk opens with the path of its
 * file, or is of the same file as the one before, and an empty line ends it. Of its lines those with `-` go, those with
 * `+` come, and the others show the place; indentation counts for nothing. Throws where a hunk does not fit in exactly
 * one place.
 */
export function applyMutantDiff(diff: string, read: (file: string) => string): Map<string, string> {
  const changed = new Map<string, string>();
  for (const hunk of parseHunks(diff))
    changed.set(hunk.file, applyHunk(changed.get(hunk.file) ?? read(hunk.file), hunk));
  return changed;
}

/** The lines of a diff, without the margin that it has in a table. */
export function splitMutantDiff(diff: string): string[] {
  const lines = diff.replace(/^\n/, '').split('\n');
  const margin = lines[0]!.search(/\S/);
  return lines.map((line) => line.slice(margin));
}

/** Whether a line of a diff names the file of those that follow. */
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
  /** How many lines of the hunk stand at a place, one after the other. */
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
      `${file} has this more than once (lines ${lineNumbers}): show a line beside it\n  ${old.join('\n  ')}`,
    );
  }
  const longest = Math.max(...matchLengths);
  const after = longest === 0 ? '' : ` after line ${matchLengths.indexOf(longest) + longest}, "${old[longest - 1]}"`;
  throw new Error(`${file} has no such line${after}:\n  ${old[longest]}`);
}
