import { stripLinePrefix } from '../../../../support/text/line-prefix.js';
import type { AssignmentFile } from '../../course/assignment.js';
import type { UnreadLine } from '../common/unread-lines.js';

/** Matches a line that opens a JSON list or object, but not a log line that starts with a time or level in brackets. */
const OPENS_JSON = /^\s*(?:\{|\[\s*(?:$|[\]{["']))/;
/** Tags such as `[customer-1]`. */
const TAGS = /^(?:\s*\[\w[^[\]{"',]*\]:?)+/;
/** A label in front of a value, as in `Customer 1: {...}`. */
const LABEL = /^[^[{"]*[:=>]\s*(?=[[{])/;
/** Keys that only the results have. */
const RESULT_KEY = /\brecv["']?\s*[:=]|["'](?:events|logical_clock|balance|eventid|data)["']\s*:/;

/**
 * Blanks the log lines that a program printed between its JSON values, and removes what stands in front of a value. Line
 * numbers are preserved. Calls `warn` with the number of lines removed, and returns those that look like results.
 */
export function stripBranchLogLines(
  { file, text }: AssignmentFile,
  warn: (text: string) => void,
): AssignmentFile & { unread: UnreadLine[] } {
  const written = text.split('\n');
  const withoutPrefix = (line: string) => stripLinePrefix(stripLinePrefix(line).replace(TAGS, ''));
  const isResult = (line: string) => OPENS_JSON.test(line) && (RESULT_KEY.test(line) || !/\w/.test(line));
  // If results also stand alone, a labeled value is a log message about one.
  const hasLabels = !written.some((line) => /^[[{]/.test(line) && OPENS_JSON.test(line));
  let depth = 0;
  let isPrefixed = false;
  let labels = 0;
  const skipped: number[] = [];
  const lines = written.map((line, i) => {
    let kept: string | undefined = line;
    if (depth > 0) kept = /^\s*(\/\/|#)/.test(line) ? undefined : isPrefixed ? withoutPrefix(line) : line;
    else if (line.trim() !== '') {
      isPrefixed = !OPENS_JSON.test(line);
      const bare = withoutPrefix(line);
      if (isPrefixed) kept = [bare, hasLabels ? bare.replace(LABEL, '') : ''].find(isResult);
      if (isPrefixed && kept !== undefined) labels++;
    }
    if (kept === undefined) skipped.push(i + 1);
    depth += depthChange(kept ?? '');
    return kept ?? '';
  });
  const values = lines.join('\n');
  const compact = (some: string) => some.replace(/\s/g, '').replaceAll("'", '"');
  const known = new Set(lines.map((line) => compact(line).replace(/^\[|[\],]+$/g, '')));
  const unread = skipped
    .map((line) => ({ line, text: written[line - 1], why: 'looks like a result, but cannot be read' }))
    .filter(({ text }) => RESULT_KEY.test(text) && !/^\s*(\/\/|#)/.test(text))
    .filter(({ text }) => !known.has(compact(text.slice(text.indexOf('{')))));
  if (depth !== 0 || (values.trim() === '' && unread.length === 0)) return { file, text, unread: [] };
  if (labels > 0) warn(`ignored the labels in front of the JSON values in ${file}`);
  if (skipped.length > 0)
    warn(
      `ignored ${skipped.length} lines of ${file} that are not part of a JSON value, starting at line ${skipped[0]}`,
    );
  return { file, text: values, unread };
}

/** Returns the number of opening minus closing brackets in a line, ignoring those in strings. */
function depthChange(line: string): number {
  const bare = line.replace(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/g, '');
  return (bare.match(/[[{]/g)?.length ?? 0) - (bare.match(/[\]}]/g)?.length ?? 0);
}
