import type { AssignmentFile } from '../../system.js';

/** Matches a line that opens a JSON list or object, but not a log line that starts with a time or level in brackets. */
const OPENS_JSON = /^\s*(?:\{|\[\s*(?:$|[\]{["']))/;

/**
 * Blanks the log lines that a program printed between its JSON values: lines that neither open a value nor are inside
 * one. Line numbers are preserved. Calls `warn` with the number of lines removed.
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
  warn(`ignored ${skipped.length} lines of ${file} that are not part of a JSON value, starting at line ${skipped[0]}`);
  return { file, text: lines.join('\n') };
}

/** Removes labels in front of values, as in `Customer 1: {...}`. Used if no line starts with a value. */
function stripLabels({ file, text }: AssignmentFile, warn: (text: string) => void): AssignmentFile {
  const bare = text.replace(/^[^\n[{"]*[:=>]\s*(?=[[{])/gm, '');
  if (bare !== text) warn(`ignored the labels in front of the JSON values in ${file}`);
  return { file, text: bare };
}

/** Returns the number of opening minus closing brackets in a line, ignoring those in strings. */
function depthChange(line: string): number {
  const bare = line.replace(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g, '');
  return (bare.match(/[[{]/g)?.length ?? 0) - (bare.match(/[\]}]/g)?.length ?? 0);
}
