/**
 * A requirement is a marked sentence of a specification, and is written nowhere else:
 *
 *     <span id="no-exit" class="must" data-rules="protocol/died">A node must not exit on its own.</span>
 *
 * Markdown may have other spans too. A span is read as a mark if anything in it shows that it was meant as one, so that a typo is
 * an error and not a requirement that silently vanishes. docs/reference/conformance.md describes the attributes.
 */

import type { Requirement } from '../history/requirement.js';
import { TRANSPORTS } from '../hosts/node-api/transport.js';
import { didYouMean } from '../support/text/did-you-mean.js';
import { listMarkdownSpans, type MarkdownSpan } from '../support/text/markdown-spans.js';
import { EDGE_KINDS, FLAWS, parseEdgeTarget } from './edge-kinds.js';

export interface Mark {
  requirement: Requirement;
  /** The systems to which it applies, if it names them. */
  systems: string[] | undefined;
  /** Its position in the text. */
  offset: number;
}

export interface MarkProblem {
  message: string;
  expected?: string;
  nearest?: string;
}

type Reporter = (problem: MarkProblem) => void;

export const EXAMPLE_MARK = '<span id="no-overdraft" class="must">A balance must never be negative.</span>';

const LEVELS = ['must', 'should'] as const;
const DATA_ATTRIBUTES = ['data-rules', 'data-edges', 'data-codes', 'data-systems', 'data-transport', 'data-untested'];
const NAME_PATTERN = /^[\p{L}\p{N}][\p{L}\p{N}_.-]*$/u;
/** The key words of RFC 2119. */
const KEY_WORD_PATTERN = /^((must|should|shall)(-?not)?|may|required|recommended|optional)$/i;
/** A rule, which may be followed by the name of an invariant as in the ID of a finding. */
const RULE_PATTERN = /\S+(?: "(?:[^"\\]|\\.)*")?/g;

/** Returns the marks of a Markdown text that have a name and a level, and reports every mistake. Their links begin with `file`. */
export function parseMarks(text: string, file: string, report: (offset: number, problem: MarkProblem) => void): Mark[] {
  return listMarkdownSpans(text)
    .filter(isMeantAsMark)
    .flatMap((span) => readMark(span, file, (problem) => report(span.offset, problem)) ?? []);
}

function splitWords(value: string | undefined): string[] | undefined {
  return value?.match(/[^\s,]+/g) ?? undefined;
}

function isMeantAsMark({ attributes, state, text }: MarkdownSpan): boolean {
  if (state === 'malformed') return LEVELS.some((level) => text.includes(level));
  const resemblesLevel = (word: string) => KEY_WORD_PATTERN.test(word) || didYouMean(word, LEVELS) !== undefined;
  const classes = splitWords(attributes.class) ?? [];
  return (
    classes.some((word) => LEVELS.some((level) => level === word)) ||
    DATA_ATTRIBUTES.some((name) => name in attributes) ||
    ('id' in attributes && classes.some(resemblesLevel)) ||
    ('id' in attributes && LEVELS.some((level) => Object.values(attributes).includes(level)))
  );
}

function readMark(span: MarkdownSpan, file: string, report: Reporter): Mark | undefined {
  const { attributes, text: sentence, offset } = span;
  if (span.state === 'malformed')
    return void report({ message: 'this tag is not valid HTML', expected: `a mark such as ${EXAMPLE_MARK}` });
  checkExtent(span, report);
  checkAttributeNames(attributes, report);
  const name = readName(attributes, report);
  const level = readLevel(attributes, report);
  const rules = attributes['data-rules']?.replace(/\s+/g, ' ').match(RULE_PATTERN) ?? [];
  const edges = splitWords(attributes['data-edges']);
  const codes = splitWords(attributes['data-codes']);
  const { 'data-transport': transport, 'data-untested': whyUntested } = attributes;
  for (const edge of edges ?? []) checkEdge(edge, report);
  for (const code of codes ?? [])
    if (!/^\d{1,9}$/.test(code)) report({ message: `"${code}" is no error code`, expected: 'numbers, as in "12 20"' });
  if (transport !== undefined) requireOneOf('transport', transport, TRANSPORTS, report);
  if (level === 'should' && rules.length > 0)
    report({
      message: 'a "should" cannot have data-rules, because a violated rule always fails a run',
      expected: 'class="must", or a step that names this requirement and has an expect',
    });
  if (name === undefined || level === undefined) return undefined;
  const requirement: Requirement = {
    name,
    level,
    sentence,
    link: `${file}#${name}`,
    rules,
    ...(edges && { edges }),
    ...(codes && { codes: codes.map(Number) }),
    ...(transport !== undefined && { transport }),
    ...(whyUntested !== undefined && { whyUntested: whyUntested.replace(/\s+/g, ' ').trim() }),
  };
  return { requirement, systems: splitWords(attributes['data-systems']), offset };
}

function checkEdge(word: string, report: Reporter): void {
  const { kind, field, flaw } = parseEdgeTarget(word);
  requireOneOf('edge case', kind, EDGE_KINDS, report);
  const takesFlaw = kind === 'invalid';
  const takesField = takesFlaw || kind === 'odd-ids';
  if (takesFlaw && flaw !== undefined) requireOneOf('flaw', flaw, FLAWS, report);
  else if (flaw !== undefined || (field !== undefined && !takesField))
    report({
      message: `"${word}" has too many parts`,
      expected: 'KIND, odd-ids:FIELD, invalid:FIELD or invalid:FIELD=FLAW',
    });
}

function checkExtent({ state, text, parent }: MarkdownSpan, report: Reporter): void {
  if (state === 'open') report({ message: 'this mark is never closed', expected: '</span> after its sentence' });
  else if (text === '') report({ message: 'this mark has no sentence', expected: 'text before its </span>' });
  // A mark that is never closed contains all later ones, and has an error of its own.
  for (let outer = parent; outer?.state === 'closed'; outer = outer.parent)
    if (isMeantAsMark(outer))
      return void report({
        message: 'this mark is inside another one',
        expected: 'each sentence in a mark of its own',
      });
}

function checkAttributeNames(attributes: MarkdownSpan['attributes'], report: Reporter): void {
  for (const [name, value] of Object.entries(attributes)) {
    if (DATA_ATTRIBUTES.includes(name) && !/[^\s,]/.test(value))
      report({ message: `${name} is empty`, expected: name === 'data-untested' ? 'the reason' : 'a value' });
    if (name === 'id' || name === 'class' || DATA_ATTRIBUTES.includes(name)) continue;
    const withPrefix = `data-${name}`;
    if (DATA_ATTRIBUTES.includes(withPrefix))
      report({ message: `there is no attribute "${name}"`, nearest: withPrefix });
    else if (name.startsWith('data') || didYouMean(name, DATA_ATTRIBUTES) !== undefined)
      requireOneOf('attribute', name, DATA_ATTRIBUTES, report);
  }
}

function readName({ id }: MarkdownSpan['attributes'], report: Reporter): string | undefined {
  if (id !== undefined && NAME_PATTERN.test(id)) return id;
  const message = id === undefined ? 'this mark has no id' : `"${id}" cannot be the name of a requirement`;
  return void report({ message, expected: 'an id of letters, digits and hyphens, as in id="no-overdraft"' });
}

function readLevel(attributes: MarkdownSpan['attributes'], report: Reporter): Requirement['level'] | undefined {
  const classes = splitWords(attributes.class) ?? [];
  const levels = LEVELS.filter((level) => classes.includes(level));
  if (levels.length === 1) return levels[0];
  const nearest = levels.length === 0 ? didYouMean(classes.join(' '), LEVELS) : undefined;
  return void report({
    message: classes.length === 0 ? 'this mark has no class' : `"${classes.join(' ')}" is no level of a requirement`,
    expected: 'class="must" or class="should"',
    ...(nearest !== undefined && { nearest }),
  });
}

function requireOneOf(noun: string, word: string, known: readonly string[], report: Reporter): void {
  if (known.includes(word)) return;
  const nearest = didYouMean(word, known);
  report({
    message: `there is no ${noun} "${word}"`,
    expected: `one of ${known.join(', ')}`,
    ...(nearest !== undefined && { nearest }),
  });
}
