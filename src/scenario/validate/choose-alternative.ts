import type { GrammarSchema } from '../schema/definitions.js';
import type { FieldError } from './field-error.js';
import { describeChoices, quoteYamlValue, withArticle } from './phrases.js';
import { suggestionField } from './unknown-name.js';

/** The alternative that was meant, by its place; or why none can be told, with a path from the value on. */
export type AlternativeChoice = { branch: number } | { fieldError: FieldError };

/**
 * Which alternative of a union a wrong value was meant to be: the one of its type and, among maps, the one whose
 * first required key it has. Undefined when no alternative is of its type.
 */
export function chooseAlternative(
  value: unknown,
  branches: readonly GrammarSchema[],
  title?: unknown,
): AlternativeChoice | undefined {
  const candidates = [...branches.keys()].filter((i) => typesOf(branches[i]!).includes(typeOf(value)));
  if (typeOf(value) !== 'object' || candidates.length < 2)
    return candidates.length === 0 ? undefined : { branch: candidates[0]! };
  const keys = Object.keys(value as object);
  const tagged = candidates.filter((i) => keys.includes(tagOf(branches[i]!) ?? ''));
  if (tagged.length === 1) return { branch: tagged[0]! };
  if (tagged.length > 1) return chooseAmongTagged(keys, tagged, branches);
  const untagged = candidates.find((i) => tagOf(branches[i]!) === undefined);
  return untagged === undefined ? chooseWithoutTag(keys, candidates, branches, title) : { branch: untagged };
}

/** The value has the first keys of several: fine if one of them has room for all. */
function chooseAmongTagged(keys: string[], tagged: number[], branches: readonly GrammarSchema[]): AlternativeChoice {
  const complete = tagged.find((i) => keys.every((key) => keysOf(branches[i]!).includes(key)));
  if (complete !== undefined) return { branch: complete };
  const [first, second] = keys.filter((key) => tagged.some((i) => tagOf(branches[i]!) === key));
  const message = `"${first}" and "${second}" do not go together`;
  return { fieldError: { path: [second!], key: true, message, expected: 'one of the two' } };
}

/** What faults are called elsewhere. */
const FAULT_SYNONYMS: Readonly<Record<string, string>> = {
  drop: 'loss',
  lose: 'loss',
  latency: 'delay',
  kill: 'crash',
  stop: 'crash',
  freeze: 'pause',
  isolate: 'partition',
};

/** The value has no first key: it is misspelt, or it is missing, and then the other keys may tell. */
function chooseWithoutTag(
  keys: string[],
  candidates: number[],
  branches: readonly GrammarSchema[],
  title: unknown,
): AlternativeChoice {
  const tags = candidates.map((i) => tagOf(branches[i]!)!);
  const valid = [...new Set(candidates.flatMap((i) => keysOf(branches[i]!)))];
  const suggestionFor = (key: string) =>
    tags.includes(FAULT_SYNONYMS[key] ?? '') ? { nearest: FAULT_SYNONYMS[key]! } : suggestionField(key, valid);
  const unexpected = keys.find((key) => !valid.includes(key));
  if (unexpected !== undefined) {
    const message = `unknown key ${quoteYamlValue(unexpected)}`;
    return {
      fieldError: {
        path: [unexpected],
        key: true,
        message,
        expected: describeChoices(tags, unexpected),
        ...suggestionFor(unexpected),
      },
    };
  }
  const synonym = keys.find((key) => Object.hasOwn(FAULT_SYNONYMS, key) && tags.includes(FAULT_SYNONYMS[key]!));
  if (synonym !== undefined) {
    const message = `"${synonym}" makes no ${String(title ?? 'value')} by itself`;
    return {
      fieldError: {
        path: [synonym],
        key: true,
        message,
        expected: describeChoices(tags),
        nearest: FAULT_SYNONYMS[synonym]!,
      },
    };
  }
  const matchCounts = candidates.map((i) => keys.filter((key) => keysOf(branches[i]!).includes(key)).length);
  const maxMatches = Math.max(...matchCounts);
  const best = candidates.filter((_, j) => matchCounts[j] === maxMatches);
  if (maxMatches > 0 && best.length === 1) return { branch: best[0]! };
  return {
    fieldError: {
      path: [],
      message: `the key that makes this ${withArticle(String(title ?? 'value'))} is missing`,
      expected: describeChoices(tags),
    },
  };
}

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

function typesOf({ type, enum: words, const: word }: GrammarSchema): string[] {
  if (words !== undefined || word !== undefined) return ((words as unknown[]) ?? [word]).map(typeOf);
  return [type].flat().map((t) => (t === 'integer' ? 'number' : String(t)));
}

function tagOf(schema: GrammarSchema): string | undefined {
  return (schema.required as string[] | undefined)?.[0];
}

function keysOf(schema: GrammarSchema): string[] {
  return Object.keys((schema.properties ?? {}) as object);
}
