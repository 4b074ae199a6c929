import { literalTextOf, type UnmatchedPattern } from '../../../history/member-output.js';
import { findFirstMatch, matchWithinLimit, SLOW_PATTERN_ADVICE } from '../../../support/patterns/bounded-match.js';
import { compilePrintPattern } from '../../../support/patterns/print-pattern.js';
import { truncateText } from '../../../support/text/format-text.js';
import type { Member } from '../adapter/api/members.js';
import { listPrintPatterns, type PrintPattern, type PrintsSection } from '../adapter/api/prints.js';
import type { MemberLine } from '../members/member-host.js';
import { listLineTexts, type TerminalLine } from './terminal-lines.js';

/** Applies the `prints` of one group of members, over the whole run. */
export interface PrintMatcher {
  match(lines: readonly TerminalLine[], member: Printer): Pick<MemberLine, 'text' | 'problem'>[];
  /** `unfinished` are the lines that have no line break yet. */
  listUnmatched(unfinished: readonly string[]): UnmatchedPattern[];
}

type Printer = Pick<Member, 'name' | 'index'>;
type Matcher = PrintPattern & { byMember: Map<string, RegExp> };
type Found = { matcher: Matcher; match: RegExpExecArray };

const MAX_SAMPLES = 2000;
const MAX_SAMPLE_LENGTH = 200;
const MAX_CLOSEST = 3;
/** The time limit costs more than a match, so it covers this many lines at once. */
const BATCH_SIZE = 20;

/** `section` is the key of `prints` in the system file. */
export function createPrintMatcher(prints: PrintsSection | undefined, section: string): PrintMatcher {
  let matchers = listPrintPatterns(prints).map((one) => ({ ...one, byMember: new Map<string, RegExp>() }));
  const used = new Set<Matcher>();
  /** The first line of each shape. */
  const samples = new Map<string, string>();
  const keyOf = ({ path }: Matcher) => [section, ...path].join('.');
  let running: Matcher;

  function findMatches(line: TerminalLine, member: Printer): Found[] {
    const texts = listLineTexts(line);
    const found: Found[] = [];
    for (running of matchers) {
      if (found.at(-1)?.matcher.kind === running.kind) continue;
      const match = findFirstMatch(compileFor(member, running), texts);
      if (match !== undefined) found.push({ matcher: running, match });
    }
    return found
      .filter(({ match }) => !found.some((other) => isFragmentOf(match, other.match)))
      .sort((a, b) => spanOf(a.match).from - spanOf(b.match).from);
  }

  function matchBatch(lines: readonly TerminalLine[], member: Printer): ReturnType<PrintMatcher['match']> {
    const found = matchWithinLimit(() => lines.flatMap((line) => findMatches(line, member)))?.result;
    if (found === undefined) {
      const slow = running;
      matchers = matchers.filter((matcher) => matcher !== slow);
      const problem = `printed a line on which the pattern ${keyOf(slow)} did not finish, so it was not tried again. ${SLOW_PATTERN_ADVICE}`;
      return [{ text: '', problem }, ...matchBatch(lines, member)];
    }
    for (const { matcher } of found) used.add(matcher);
    return found.map((one) => ({ text: formatEvent(one, member) }));
  }

  function keepSample({ text }: TerminalLine): void {
    const sample = truncateText(text.trim(), MAX_SAMPLE_LENGTH);
    const shape = sample.replace(/\d+/g, '0');
    if (!samples.has(shape) && samples.size < MAX_SAMPLES) samples.set(shape, sample);
  }

  return {
    match(lines, member) {
      if (matchers.some((matcher) => !used.has(matcher))) lines.forEach(keepSample);
      const events: ReturnType<PrintMatcher['match']> = [];
      for (let i = 0; i < lines.length && matchers.length > 0; i += BATCH_SIZE)
        events.push(...matchBatch(lines.slice(i, i + BATCH_SIZE), member));
      return events;
    },
    listUnmatched(unfinished) {
      const open = unfinished.filter(Boolean).map((text) => `${truncateText(text, MAX_SAMPLE_LENGTH)} [no line break]`);
      const lines = [...new Set([...samples.values(), ...open])];
      return matchers
        .filter((matcher) => !used.has(matcher))
        .map((one) => ({ key: keyOf(one), pattern: one.pattern, closest: findClosestLines(one.pattern, lines) }));
    },
  };
}

/** A program may print the same line for its own message as for another's, so a pattern can name the member that prints. */
function compileFor(member: Printer, { pattern, byMember }: Matcher): RegExp {
  return byMember.getOrInsertComputed(member.name, () => compilePrintPattern(fillText(pattern, member)));
}

function placeholdersOf({ name, index }: Printer): ReadonlyMap<string, string | number> {
  return new Map(Object.entries({ '{name}': name, '{index}': index, '{number}': index + 1 }));
}

function fillText(text: string, member: Printer): string {
  const values = placeholdersOf(member);
  return text.replace(/\\.|\{[a-z]+\}/g, (token) => String(values.get(token) ?? token));
}

/** Returns JSON. A field that is only `{index}` or `{number}` becomes a number, as a group with those digits would. */
function formatField(field: unknown, member: Printer): string {
  return JSON.stringify(field, (_key, value) =>
    typeof value === 'string' ? (placeholdersOf(member).get(value) ?? fillText(value, member)) : value,
  );
}

/** Counts from the end of the line, because the texts of one line differ in their prompts. */
function spanOf(match: RegExpExecArray) {
  const from = match.index - match.input.trimEnd().length;
  return { from, to: from + match[0].length };
}

/** Returns whether a match begins or ends within a word of a longer one, as `locked` does in `unlocked`. */
function isFragmentOf(match: RegExpExecArray, other: RegExpExecArray): boolean {
  const own = spanOf(match);
  const outer = spanOf(other);
  const splitsWord = (at: number) => at > 0 && /^\w\w$/.test(match.input.slice(at - 1, at + 1));
  if (own.from < outer.from || own.to > outer.to) return false;
  return (
    (own.from > outer.from && splitsWord(match.index)) ||
    (own.to < outer.to && splitsWord(match.index + match[0].length))
  );
}

function formatEvent({ matcher: { kind, fields }, match }: Found, member: Printer): string {
  const values = new Map(
    Object.entries({ kind, ...fields }).map(([name, value]) => [name, formatField(value, member)]),
  );
  for (const [name, text] of Object.entries(match.groups ?? {}))
    if (text !== undefined) values.set(name, formatGroup(name, text));
  return `{${[...values].map(([name, json]) => `${JSON.stringify(name)}:${json}`).join(',')}}`;
}

/** Returns JSON. A number keeps its digits, so that a large one stays exact. */
function formatGroup(name: string, text: string): string {
  const [, sign, digits] = /^(?:\+|(-))?0{0,15}((?:0|[1-9]\d*)(?:\.\d+)?)$/.exec(text.trim()) ?? [];
  if (digits !== undefined) return (sign ?? '') + digits;
  if (name === 'ok' && /^(true|false)$/i.test(text)) return text.toLowerCase();
  try {
    return JSON.stringify(name === 'vclock' ? JSON.parse(text.replaceAll("'", '"')) : text);
  } catch {
    return JSON.stringify(text);
  }
}

/** Ranks the lines by the triples of letters that they share with the pattern's literal text. */
function findClosestLines(pattern: string, lines: readonly string[]): string[] {
  const literal = literalTextOf(pattern);
  const triples = [...new Set(Array.from(literal.matchAll(/(?=([\p{L}\d_]{3}))/gu), ([, triple]) => triple!))];
  const scored = lines
    .map((line) => ({ line, score: triples.filter((triple) => line.toLowerCase().includes(triple)).length }))
    .sort((a, b) => b.score - a.score);
  const close = scored.filter(({ line, score }) => line !== '' && score * 2 >= scored[0]!.score);
  return close.slice(0, MAX_CLOSEST).map(({ line }) => line);
}
