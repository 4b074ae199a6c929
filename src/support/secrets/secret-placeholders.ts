/**
 * Keeps the known secrets out of the files that are checked or run again: histories, saved scenarios and a program's output.
 * A report shows `***` for all of them, which would merge two values. Here, each secret gets a placeholder of its own, such as
 * `<masked API_TOKEN>`, and text that already looks like one is escaped. Two strings are then equal if and only if they were before,
 * and numbers never change, so a checker cannot tell the difference. A scenario gets back the secrets that its files name.
 *
 * A secret such as `postgres`, `1234` or `lock taken` may also be a word of a protocol or a rule, which must stay as it is.
 * It is replaced only where it stands as a password, unless a run has made sure that it is no such word (see declared-secrets.ts).
 */

import { parseWithExactNumbers, stringifyExactJson } from '../exact-numbers.js';
import { currentMasker, listSecrets, type Secret, WORD_OR_NUMBER } from './redact.js';

export const PLACEHOLDER_START = '<masked ';
const ESCAPED_START = `${PLACEHOLDER_START}!`;
const MIN_LENGTH = 6;
/** A text may have been shortened within a secret. A beginning of this length is still replaced. */
const MIN_CUT_LENGTH = 12;
const CUT_LABEL = 'start of ';
const isCut = (label: string) => label.startsWith(CUT_LABEL);
const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/g;

/** One way to write a secret, with the context that it needs. */
interface Spelling {
  text: string;
  label: string;
  before: string;
  after: string;
  /** Every text with this spelling has these characters, however a writer of JSON escapes the others. */
  needle: string;
}

function listSpellings(
  { value, name = 'password', isCommon, isWithheld, isUnambiguous }: Secret,
  vocabulary: string,
): Spelling[] {
  const label = name.replace(/[^\w ]/g, '');
  const spell = (text: string, suffix = '', before = '', after = ''): Spelling => {
    const runs = (before + text.slice(0, MIN_CUT_LENGTH) + after).match(/[\w:@.-]+/g) ?? [''];
    return { text, label: label + suffix, before, after, needle: runs.sort((a, b) => b.length - a.length)[0]! };
  };
  // If no program has been given such words, they are in a history only by chance.
  const isPhrase = /^[a-z _-]+$/i.test(value) && (isWithheld || vocabulary.includes(`"${value}"`));
  const isTerm = isPhrase || /^[a-z]+[ _][a-z]+$/.test(value);
  const mayBeData = isTerm || value.length < MIN_LENGTH || WORD_OR_NUMBER.test(value);
  if (isCommon || (mayBeData && !isUnambiguous))
    return [spell(value, '', ':', '@'), spell(value, '', `${name}=`), spell(value, '', `"${name}":"`, '"')];
  const inJson = (text: string) => JSON.stringify(text).slice(1, -1);
  const lines = value.split(/\s*\n\s*/).filter(({ length }) => length >= MIN_CUT_LENGTH);
  const all = [
    spell(value),
    spell(encodeURIComponent(value.replace(/\p{Cs}/gu, '\ufffd')), ' in a URL'),
    spell(inJson(value), ' in JSON'),
    ...lines.map((line, i) => spell(line, ` line ${i + 1}`)),
  ];
  return all.filter(({ text }, i) => all.findIndex((other) => other.text === text) === i);
}

export interface PlaceholderWriter {
  maskText(text: string): string;
  /** Masks the strings in whole lines of JSON. Returns `lines` itself if they have no secret. */
  maskJson(lines: Buffer): Buffer;
}

/** Returns a writer for one file. `vocabulary` is JSON whose strings are ordinary words, whatever secret equals one. */
export function createPlaceholderWriter(vocabulary = ''): PlaceholderWriter {
  /** The values that each label has stood for. Several secrets may have one name. */
  const valuesByLabel = new Map<string, string[]>();
  let known: unknown;
  let spellings: Spelling[] = [];
  let needles: string[] = [];

  /** A run adds secrets while it is recorded. */
  function refresh(): void {
    if (known === currentMasker()) return;
    known = currentMasker();
    // The longest is first, because it may contain another.
    spellings = listSecrets()
      .flatMap((secret) => listSpellings(secret, vocabulary))
      .sort((a, b) => b.text.length - a.text.length);
    // Text that looks like a placeholder is escaped even without secrets, because the reader of the file may have some.
    needles = [...new Set(['masked ', ...spellings.map(({ needle }) => needle)])];
  }

  function formatPlaceholder(label: string, value: string): string {
    const values = valuesByLabel.getOrInsertComputed(label, () => []);
    if (!values.includes(value)) values.push(value);
    const number = values.indexOf(value) + 1;
    return `${PLACEHOLDER_START}${label}${number === 1 ? '' : ` ${number}`}>`;
  }

  /** `prefix` and `suffix` are the context of the text, and are not returned. */
  function mask(text: string, candidates: readonly Spelling[], prefix = '', suffix = ''): string {
    const whole = prefix + text + suffix;
    const escapeText = (part: string) => part.replaceAll(PLACEHOLDER_START, ESCAPED_START);
    const matches = candidates
      .flatMap((spelling) => findSpelling(whole, spelling))
      .filter(({ start, end }) => start >= prefix.length && end <= prefix.length + text.length)
      .sort((a, b) => a.start - b.start || b.end - a.end || Number(isCut(a.label)) - Number(isCut(b.label)));
    let masked = '';
    let copied = prefix.length;
    for (const { start, end, label } of matches) {
      if (start < copied) continue;
      masked += escapeText(whole.slice(copied, start)) + formatPlaceholder(label, whole.slice(start, end));
      copied = end;
    }
    return masked + escapeText(whole.slice(copied, prefix.length + text.length));
  }

  return {
    maskText(text) {
      refresh();
      return needles.some((needle) => text.includes(needle)) ? mask(text, spellings) : text;
    },
    maskJson(lines) {
      refresh();
      const found = needles.filter((needle) => lines.includes(needle));
      if (found.length === 0) return lines;
      const candidates = spellings.filter(({ needle }) => found.includes(needle));
      // Latin-1 keeps the bytes of all other strings as they are, even if they are not UTF-8.
      let previous = '';
      const masked = lines.toString('latin1').replace(JSON_STRING, (literal, at: number, all: string) => {
        const key = /: ?$/.test(all.slice(at - 2, at)) ? `${previous}:"` : '';
        previous = literal;
        if (!found.some((needle) => literal.includes(needle) || key.includes(needle))) return literal;
        const text = parseString(literal);
        const replaced = text === undefined ? text : mask(text, candidates, key, key && '"');
        return replaced === text ? literal : Buffer.from(JSON.stringify(replaced)).toString('latin1');
      });
      return Buffer.from(masked, 'latin1');
    },
  };
}

function parseString(literal: string): string | undefined {
  try {
    return JSON.parse(Buffer.from(literal, 'latin1').toString());
  } catch {
    // The reader of the history reports a malformed body.
    return undefined;
  }
}

function findSpelling(whole: string, { text, label, before, after }: Spelling) {
  const matches: { start: number; end: number; label: string }[] = [];
  const head = before + text.slice(0, MIN_CUT_LENGTH);
  for (let at = whole.indexOf(head); at >= 0; at = whole.indexOf(head, at + 1)) {
    const start = at + before.length;
    let end = start;
    while (end - start < text.length && whole[end] === text[end - start]) end++;
    const rest = whole.slice(end, end + 3);
    if (end - start < text.length) {
      if (/^(?:"?$|\n|…|\.{3})/.test(rest)) matches.push({ start, end, label: CUT_LABEL + label });
    } else if (before === '' || (after === '' ? !/^\w/.test(rest) : rest.startsWith(after)))
      matches.push({ start, end, label });
  }
  return matches;
}

/** Returns a document, such as a scenario, with placeholders in its strings. */
export function withPlaceholders<Value>(document: Value): Value {
  const lines = Buffer.from(stringifyExactJson(document));
  const masked = createPlaceholderWriter().maskJson(lines);
  return masked.equals(lines) ? document : parseWithExactNumbers(masked.toString());
}

const PLACEHOLDER = new RegExp(`${ESCAPED_START}|${PLACEHOLDER_START}([\\w ]+)>`, 'g');

/** Returns the labels of the placeholders in a text. */
export function listPlaceholders(text: string): string[] {
  return [...text.matchAll(PLACEHOLDER)].flatMap(([, label]) => label ?? []);
}

/** Returns the texts for which a label stands. The first is that of a secret which a file of the user's names, if there is one. */
function listLabeledTexts(secrets: readonly Secret[], label: string): string[] {
  return secrets
    .toSorted((a, b) => Number(a.isWithheld ?? false) - Number(b.isWithheld ?? false))
    .flatMap((secret) => listSpellings({ ...secret, isWithheld: false }, ''))
    .flatMap((spelling) => (spelling.label === label ? spelling.text : []));
}

/** Replaces the placeholders of `secrets`. Others stay, and `onUnknown` gets their labels. */
export function restorePlaceholders(
  text: string,
  secrets: readonly Secret[],
  onUnknown?: (label: string) => void,
): string {
  return text.replace(PLACEHOLDER, (all, label?: string) => {
    const restored = label === undefined ? PLACEHOLDER_START : listLabeledTexts(secrets, label).at(0);
    if (restored === undefined) onUnknown?.(label!);
    return restored ?? all;
  });
}

function listBeginnings(text: string): string[] {
  return Array.from({ length: text.length - MIN_CUT_LENGTH }, (_, i) => text.slice(0, MIN_CUT_LENGTH + i));
}

/** Whether `recorded` is `text` with placeholders for the secrets that this process knows. */
export function matchesPlaceholders(recorded: string, text: string): boolean {
  if (!recorded.includes(PLACEHOLDER_START)) return false;
  // The odd parts are the labels, or undefined for an escape.
  const sources = recorded.split(PLACEHOLDER).map((part: string | undefined, i) => {
    if (i % 2 === 0 || part === undefined) return RegExp.escape(part ?? PLACEHOLDER_START);
    // The number of a label depends on the order within one file.
    const labels = [part, part.replace(/ \d+$/, '')];
    const texts = labels.flatMap((label) =>
      isCut(label)
        ? listLabeledTexts(listSecrets(), label.slice(CUT_LABEL.length)).flatMap(listBeginnings)
        : listLabeledTexts(listSecrets(), label),
    );
    return `(?:${texts.map(RegExp.escape).join('|') || '(?!)'})`;
  });
  return new RegExp(`^${sources.join('')}$`).test(text);
}
