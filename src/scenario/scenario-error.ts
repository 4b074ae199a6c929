import { maskPasswords } from '../support/secrets/redact.js';
import { joinWithAnd } from '../support/text/format-text.js';
import { UserError } from '../support/user-error.js';

/** One error in a scenario file, with its position. */
export interface ScenarioProblem {
  file: string;
  /** 1-based, or 0 if the error concerns the whole file. */
  line: number;
  /** 1-based and counted in code points, or 0 if the error concerns the whole file. */
  column: number;
  /** What is wrong. */
  message: string;
  /** What would be valid here. */
  expected?: string;
  /** The "did you mean" suggestion. */
  nearest?: string;
  /** A correct line of the same kind. */
  example?: string;
  /** Further lines that show how to correct the error. */
  help?: readonly string[];
  /** Each later `line:column` that has the same error. */
  otherPlaces?: string[];
  /** The text of the source line. */
  source?: string;
}

/** Thrown for an invalid scenario. Holds all its errors in file order. */
export class ScenarioError extends UserError {
  constructor(readonly problems: readonly ScenarioProblem[]) {
    super(formatScenarioProblems(problems));
    this.name = 'ScenarioError';
  }
}

/** Errors with the same key are one error that recurs. */
export function keyOfProblem({
  message,
  expected,
  nearest,
}: Pick<ScenarioProblem, 'message' | 'expected' | 'nearest'>): string {
  return JSON.stringify([message, expected, nearest]);
}

/** Shortens the problems of one file: an error that recurs is listed once, and so is advice that an error can do without. */
export function mergeRepeatedProblems(problems: readonly ScenarioProblem[]): ScenarioProblem[] {
  const groups = Map.groupBy(problems, keyOfProblem);
  const shown = new Set<string>();
  const isNew = (text: string) => !shown.has(text) && shown.add(text);
  const isNewHelp = (text: string) => ![...shown].some((earlier) => earlier.includes(text)) && isNew(text);
  return [...groups.values()].map((group) => {
    const { example, help, ...first } = group[0]!;
    const otherPlaces = [...new Set(group.map(({ line, column }) => `${line}:${column}`))].slice(1);
    return {
      ...first,
      ...(example !== undefined && (isNew(example) || first.expected === undefined) && { example }),
      ...(help !== undefined && isNewHelp(help.join('\n')) && { help }),
      ...(otherPlaces.length > 0 && { otherPlaces }),
    };
  });
}

/** Formats one paragraph per error. The result is safe to print to a terminal, whatever the file contains. */
export function formatScenarioProblems(problems: readonly ScenarioProblem[]): string {
  return problems.map(formatProblem).join('\n\n');
}

function formatProblem(problem: ScenarioProblem): string {
  const { file, line, column, message, expected, nearest, example, help = [], otherPlaces, source } = problem;
  const lines = [line === 0 ? `${file}: ${message}` : `${file}:${line}:${column}: ${message}`];
  if (source !== undefined && line > 0) lines.push(...excerpt(maskPasswords(source), line, column));
  if (expected !== undefined) lines.push(`  expected ${expected}`);
  if (nearest !== undefined) lines.push(`  did you mean ${nearest}?`);
  if (example !== undefined) lines.push(`  example: ${example}`);
  if (otherPlaces !== undefined) lines.push(`  also at ${formatPlaces(otherPlaces)}`);
  lines.push(...help.map((text) => `  ${text}`));
  return lines.map(replaceControlCharacters).join('\n');
}

const MAX_PLACES = 12;

function formatPlaces(places: readonly string[]): string {
  const more = places.length > MAX_PLACES ? [`${places.length - MAX_PLACES} more`] : [];
  return joinWithAnd([...places.slice(0, MAX_PLACES), ...more]);
}

const WIDTH = 100;

/** Returns the source line and a caret under the column. A long line is cut to the part around the column. */
function excerpt(source: string, line: number, column: number): string[] {
  const from = column > WIDTH - 20 ? column - WIDTH / 2 : 0;
  // One line can be the whole file, so it is split into code points only if those differ from its units.
  const characters = /[\u{10000}-\u{10ffff}]/u.test(source) ? [...source] : source;
  const shown = Array.from(characters.slice(from, from + WIDTH), (one) => (one === '\t' ? ' ' : one));
  if (from > 0) shown[0] = '…';
  if (from + WIDTH < characters.length) shown[shown.length - 1] = '…';
  const gutter = `  ${line} | `;
  return [gutter + shown.join('').trimEnd(), `${' '.repeat(gutter.length - 2)}| ${' '.repeat(column - 1 - from)}^`];
}

/** Replaces control and bidirectional-text characters one for one, so that the caret stays aligned. */
function replaceControlCharacters(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, '\ufffd');
}
