import { joinWithOr } from '../../support/text/format-text.js';
import type { GrammarSchema } from '../schema/definitions.js';
import type { FieldError } from './field-error.js';
import { describeChoices, quoteYamlValue } from './phrases.js';
import { suggestionField } from './unknown-name.js';

/** The index of the intended alternative, or an error (with a path relative to the value) if it is unclear. */
export type AlternativeChoice = { branch: number } | { fieldError: FieldError };

/**
 * Picks the alternative of a union that an invalid value was meant to match. It must have the value's type and, if
 * it is a map, the value must have its tag (its first required key). Returns undefined if none has the value's type.
 */
export function chooseAlternative(
  value: unknown,
  branches: readonly GrammarSchema[],
  { title, examples }: GrammarSchema = {},
): AlternativeChoice | undefined {
  const candidates = [...branches.keys()].filter((i) => typesOf(branches[i]!).includes(typeOf(value)));
  if (typeOf(value) !== 'object' || candidates.length < 2)
    return candidates.length === 0 ? undefined : { branch: candidates[0]! };
  const keys = Object.keys(value as object);
  const tagged = candidates.filter((i) => keys.includes(tagOf(branches[i]!) ?? ''));
  if (tagged.length === 1) return { branch: tagged[0]! };
  if (tagged.length > 1) return chooseAmongTagged(keys, tagged, branches);
  const untagged = candidates.find((i) => tagOf(branches[i]!) === undefined);
  return untagged === undefined
    ? chooseWithoutTag(keys, candidates, branches, { title, examples })
    : { branch: untagged };
}

/** Handles a value that has the tags of several alternatives. This is valid if one of them allows all its keys. */
function chooseAmongTagged(keys: string[], tagged: number[], branches: readonly GrammarSchema[]): AlternativeChoice {
  const complete = tagged.find((i) => keys.every((key) => keysOf(branches[i]!).includes(key)));
  if (complete !== undefined) return { branch: complete };
  const [first, second] = keys.filter((key) => tagged.some((i) => tagOf(branches[i]!) === key));
  const message = `"${first}" and "${second}" cannot be combined`;
  return { fieldError: { path: [second!], key: true, message, expected: 'one of the two' } };
}

/** Handles a value without a tag. The tag is either misspelled, or missing and inferred from the other keys. */
function chooseWithoutTag(
  keys: string[],
  candidates: number[],
  branches: readonly GrammarSchema[],
  { title, examples }: GrammarSchema,
): AlternativeChoice {
  const tags = candidates.map((i) => tagOf(branches[i]!)!);
  const unexpected = keys.find((key) => !candidates.some((i) => Object.hasOwn(Object(branches[i]!.properties), key)));
  if (unexpected !== undefined) {
    const message = `unknown key ${quoteYamlValue(unexpected)}`;
    // The keys alone show neither their values nor the alternatives that are not maps.
    const forms = Array.isArray(examples) ? `, as in ${joinWithOr(examples.map(String))}` : '';
    return {
      fieldError: {
        path: [unexpected],
        key: true,
        message,
        suggest: () => ({
          expected: describeChoices(tags, unexpected) + forms,
          ...suggestionField(
            unexpected,
            candidates.flatMap((i) => keysOf(branches[i]!)),
          ),
        }),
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
      message: `this ${String(title ?? 'value')} lacks a key that identifies its kind`,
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
  return (Array.isArray(type) ? type : [type]).map((t) => (t === 'integer' ? 'number' : String(t)));
}

function tagOf(schema: GrammarSchema): string | undefined {
  return (schema.required as string[] | undefined)?.[0];
}

function keysOf(schema: GrammarSchema): string[] {
  return Object.keys((schema.properties ?? {}) as object);
}
