import { DISTRIBUTION_SCHEMA, DURATION_UNITS } from '../../node-api/duration.js';

/** A JSON Schema. `title` is the noun that messages use, `examples` what they show. */
export type GrammarSchema = Record<string, unknown>;

const duration: GrammarSchema = {
  title: 'duration',
  description: `A number and its unit: ${Object.keys(DURATION_UNITS).join(', ')}.`,
  type: 'string',
  pattern: `^\\d{1,9}(\\.\\d{1,9})?(${Object.keys(DURATION_UNITS).join('|')})$`,
  examples: ['5ms', '1.5s', '200us', '2m'],
};

const span: GrammarSchema = {
  title: 'span of time',
  description: 'A duration, always the same or drawn anew each time.',
  anyOf: [
    schemaRef('duration'),
    recordSchema({ constant: schemaRef('duration') }, ['constant']),
    recordSchema(
      { uniform: { title: 'range of durations', ...pairSchema(schemaRef('duration')), examples: ['[1ms, 5ms]'] } },
      ['uniform'],
      'Anything from the first to the second, equally likely.',
    ),
    recordSchema({ exponential: schemaRef('duration') }, ['exponential'], 'Exponentially distributed with this mean.'),
  ],
  examples: ['5ms', '{uniform: [1ms, 9ms]}', '{exponential: 5ms}'],
};

const id: GrammarSchema = {
  title: 'name',
  description: 'Lower-case letters, digits and hyphens, a letter first, at most 32.',
  type: 'string',
  pattern: '^[a-z][a-z0-9-]{0,31}$',
  examples: ['c1'],
};

const valueRule: GrammarSchema = {
  title: 'value',
  description: 'The value itself, {between: [low, high]} with both included, or {oneOf: [...]}.',
  anyOf: [
    { type: ['integer', 'string', 'boolean'] },
    recordSchema({ between: pairSchema({ type: 'integer' }) }, ['between']),
    recordSchema({ oneOf: listSchema({ type: ['integer', 'string'] }) }, ['oneOf']),
  ],
  examples: ['10', '{between: [10, 19]}', '{oneOf: [10, 12]}'],
};

const amountRule: GrammarSchema = {
  ...valueRule,
  title: 'amount',
  description: 'An amount in minor units, {between: [low, high]} with both included, or {oneOf: [...]}.',
  anyOf: [
    { type: 'integer' },
    recordSchema({ between: pairSchema({ type: 'integer' }) }, ['between']),
    recordSchema({ oneOf: listSchema({ type: 'integer' }) }, ['oneOf']),
  ],
};

export const SCHEMA_DEFINITIONS: Record<string, GrammarSchema> = { duration, span, id, valueRule, amountRule };

export function schemaRef(name: string): GrammarSchema {
  return { $ref: `#/$defs/${name}` };
}

/** A map with these keys and no others. */
export function recordSchema(
  properties: Record<string, GrammarSchema>,
  required: readonly string[],
  description?: string,
): GrammarSchema {
  return {
    ...(description === undefined ? {} : { description }),
    type: 'object',
    ...(required.length === 0 ? {} : { required }),
    additionalProperties: false,
    properties,
  };
}

export function pairSchema(items: GrammarSchema): GrammarSchema {
  return { type: 'array', items, minItems: 2, maxItems: 2 };
}

export function listSchema(items: GrammarSchema): GrammarSchema {
  return { type: 'array', items, minItems: 1 };
}

/** A word that the language keeps for a later version: always refused, and its description says why. */
export function later(description: string): GrammarSchema {
  return { description, not: {} };
}

/** A registry's own schema as a part of the grammar: spans become ours, which know their units. */
export function embedSchema(schema: object): GrammarSchema {
  if (isSpanSchema(schema)) return schemaRef('span');
  const { properties, ...rest } = schema as GrammarSchema;
  if (properties === undefined) return schema as GrammarSchema;
  const inner = Object.entries(properties as object).map(([key, part]) => [key, embedSchema(part as object)]);
  return { ...rest, properties: Object.fromEntries(inner) };
}

export function isSpanSchema(schema: object): boolean {
  return schema === (DISTRIBUTION_SCHEMA as object);
}
