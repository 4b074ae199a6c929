import { didYouMean } from '../../../../support/text/did-you-mean.js';
import { stripLinePrefix } from '../../../../support/text/line-prefix.js';
import { type AssignmentFile, AssignmentInputError, OutputPatternError } from '../../course/assignment.js';
import type { Course } from '../../course/course.js';
import { type PatternFields, type PatternKind, TRANSFER_FIELDS } from './pattern-kinds.js';

/** One line of a pattern file. Its parts are atoms, fields such as `{node}`, and `{*}`. */
interface OutputPattern {
  format: PatternKind['format'];
  parts: string[];
  /** Whether it ends with `{rest}`, which matches any text and has it read like a line of its own. */
  hasRest: boolean;
  /** The file and line, for messages. */
  where: string;
}

/** Patterns match atoms: words, numbers and single symbols. Spacing and case do not matter. */
const ATOM = /\p{L}+|(?:(?<![\p{L}\d-])-)?\d+(?:\.\d+)?|\S/gu;
const PART = new RegExp(String.raw`\{(?:\*|\p{L}+)\}|${ATOM.source}`, 'gu');
const isField = (part: string) => part.length > 1 && part.startsWith('{') && part !== '{*}';

export function createPatternCompiler(kinds: Record<string, PatternKind>): Course['compilePatterns'] {
  return (files) => {
    const patterns = files.flatMap((file) => parseOutputPatterns(file, kinds));
    return (output) => applyOutputPatterns(patterns, output);
  };
}

/** Parses a pattern file, whose lines have the form `kind: pattern`. Throws OutputPatternError. */
function parseOutputPatterns({ file, text }: AssignmentFile, kinds: Record<string, PatternKind>): OutputPattern[] {
  const patterns = text
    .split('\n')
    .flatMap((line, i) => (/^\s*(?:#|$)/.test(line) ? [] : [parsePattern(line, `${file}:${i + 1}`, kinds)]));
  if (patterns.length > 0) return patterns;
  throw new OutputPatternError(
    `${file}:1:1: the file has no patterns. Add a line such as "balance: {node} has {balance}".`,
  );
}

function parsePattern(line: string, where: string, kinds: Record<string, PatternKind>): OutputPattern {
  const error = (offset: number, why: string) => new OutputPatternError(`${where}:${offset + 1}: ${why}`);
  const start = line.search(/\S/);
  const [head, name] = /^\s*([\w-]+)\s*:/.exec(line) ?? [];
  if (head === undefined) throw error(start, 'expected a kind and a colon, as in "balance: {node} has {balance}".');
  const kind = name.toLowerCase();
  if (!Object.hasOwn(kinds, kind)) throw error(start, `unknown kind "${name}". ${expected(kind, Object.keys(kinds))}`);
  const { allowed, required, format } = kinds[kind];
  const matches = [...line.slice(head.length).toLowerCase().matchAll(PART)];
  const hasRest = matches.at(-1)?.[0] === '{rest}';
  if (hasRest) matches.pop();
  const fields: string[] = [];
  for (const { 0: part, index } of matches.filter(([part]) => isField(part))) {
    const field = part.slice(1, -1);
    const offset = head.length + index;
    if (field === 'rest') throw error(offset, '{rest} must be at the end of the pattern.');
    if (!allowed.includes(field)) {
      const choices = [...allowed, '*', 'rest'].map((one) => `{${one}}`);
      throw error(offset, `a pattern of the kind "${kind}" cannot have ${part}. ${expected(part, choices)}`);
    }
    if (fields.includes(field) && (kind !== 'balance' || allowed === required) && kind !== 'ignore')
      throw error(offset, `${part} appears twice.`);
    fields.push(field);
  }
  const missing = (allowed === TRANSFER_FIELDS && fields.length > 0 ? allowed : required).find(
    (one) => !fields.includes(one),
  );
  if (missing !== undefined) throw error(line.trimEnd().length, `the pattern needs the field {${missing}}.`);
  if (kind === 'heading' && fields.length === 0)
    throw error(line.trimEnd().length, 'a heading needs {set}, {node} or {account}.');
  const parts = matches.map(([part]) => part);
  if (parts.every((part) => part === '{*}')) throw error(head.length, 'the pattern needs a word, a symbol or a field.');
  return { format, parts, hasRest, where };
}

function expected(written: string, choices: readonly string[]): string {
  const nearest = didYouMean(written, choices);
  return nearest === undefined ? `Expected one of ${choices.join(', ')}.` : `Did you mean ${nearest}?`;
}

/** Matching a pattern takes at most its length times the line's. This also bounds the total, whatever the patterns. */
const BASE_STEPS = 5_000_000;
const STEPS_PER_CHARACTER = 100;

/**
 * Rewrites the lines that match a pattern in the bank's own format, and leaves the others as they are. The first matching
 * pattern wins. Throws AssignmentInputError if matching takes too long.
 */
function applyOutputPatterns(patterns: readonly OutputPattern[], { file, text }: AssignmentFile): string {
  const budget = { steps: BASE_STEPS + STEPS_PER_CHARACTER * text.length };

  function rewrite(line: string, number: number): string | undefined {
    const found = [...line.matchAll(ATOM)];
    const atoms = found.map(([atom]) => atom.toLowerCase());
    const pieces: string[] = [];
    let at = 0;
    for (let before = -1; at > before && at < atoms.length;) {
      before = at;
      for (const pattern of patterns) {
        const match = matchPattern(pattern, atoms, at, budget);
        if (budget.steps < 0)
          throw new AssignmentInputError(
            file,
            number,
            `matching the pattern at ${pattern.where} takes too long: use fewer {*}`,
          );
        if (match === undefined) continue;
        pieces.push(pattern.format(match.fields));
        at = match.end;
        break;
      }
    }
    if (at === 0) return undefined;
    const indent = line.slice(0, found[0].index);
    return indent + [...pieces, line.slice(found[at]?.index ?? line.length)].filter(Boolean).join(' ');
  }

  return text
    .split('\n')
    .map((line, i) => {
      const bare = stripLinePrefix(line);
      return rewrite(line, i + 1) ?? (bare === line ? undefined : rewrite(bare, i + 1)) ?? line;
    })
    .join('\n');
}

/** Matches as a shell matches `*`: on a mismatch, only the last `{*}` takes one more atom. */
function matchPattern(
  { parts, hasRest }: OutputPattern,
  atoms: readonly string[],
  start: number,
  budget: { steps: number },
): { fields: PatternFields; end: number } | undefined {
  const fields: [string, string][] = [];
  let star: { part: number; at: number; fields: number } | undefined;
  for (let part = 0, at = start; budget.steps-- > 0;) {
    if (part === parts.length && (hasRest || at === atoms.length)) return { fields, end: at };
    if (parts[part] === '{*}') {
      star = { part: ++part, at, fields: fields.length };
      continue;
    }
    const length = part < parts.length ? matchPart(parts[part], atoms, at) : 0;
    if (length > 0) {
      if (isField(parts[part])) fields.push([parts[part].slice(1, -1), atoms[at + length - 1].toUpperCase()]);
      part++;
      at += length;
    } else if (star !== undefined && star.at < atoms.length) {
      [part, at] = [star.part, ++star.at];
      fields.length = star.fields;
    } else return undefined;
  }
  return undefined;
}

/** Returns the number of atoms that a part matches at a position. */
function matchPart(part: string, atoms: readonly string[], at: number): number {
  const atom = atoms[at] ?? '';
  if (!isField(part)) return Number(part === atom);
  if (/\d/.test(atom)) return 1;
  if (part === '{node}') return /^[ns]$/.test(atom) && /^\d/.test(atoms[at + 1] ?? '') ? 2 : 0;
  return Number(['{account}', '{from}', '{to}'].includes(part) && /^[a-z]$/.test(atom));
}
