import type { AssignmentFile } from '../../system.js';

/** How a list or an object opens, and not a time or a level in brackets, as logs have them. */
const OPENS_JSON = /^\s*(?:\{|\[\s*(?:$|[\]{["']))/;

/**
 * What a program printed without what its servers wrote between the lists: lines that stand in no list and open none. Every line stays
 * on its line. `remark` is told how many there were.
 */
export function stripBranchLogLines({ file, text }: AssignmentFile, warn: (text: string) => void): AssignmentFile {
  let depth = 0;
  const skipped: number[] = [];
  const lines = text.split('\n').map((line, i) => {
    const isNoise = line.trim() !== '' && (depth === 0 ? !OPENS_JSON.test(line) : /^\s*(\/\/|#)/.test(line));
    if (isNoise) {
      skipped.push(i + 1);
      return '';
    }
    depth += depthChange(line);
    return line;
  });
  if (depth === 0 && skipped.length > 0 && lines.every((line) => line.trim() === ''))
    return stripLabels({ file, text }, warn);
  if (depth !== 0 || skipped.length === 0) return { file, text };
  warn(`left out ${skipped.length} lines of ${file} that are no part of a list, from line ${skipped[0]} on`);
  return { file, text: lines.join('\n') };
}

/** Where nothing stands by itself, what stands behind a few words on its line: `Customer 1: {...}`. */
function stripLabels({ file, text }: AssignmentFile, warn: (text: string) => void): AssignmentFile {
  const bare = text.replace(/^[^\n[{"]*[:=>]\s*(?=[[{])/gm, '');
  if (bare !== text) warn(`left out the words before the lists of ${file}`);
  return { file, text: bare };
}

/** Brackets that a line opens without closing them; those in texts do not count. */
function depthChange(line: string): number {
  const bare = line.replace(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g, '');
  return (bare.match(/[[{]/g)?.length ?? 0) - (bare.match(/[\]}]/g)?.length ?? 0);
}
