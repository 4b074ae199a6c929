import { DISTRIBUTION_SCHEMA, DURATION_UNITS } from '../../hosts/node-api/duration.js';

/** A JSON Schema. Error messages use `title` as the noun for a value and quote its `examples`. */
export type GrammarSchema = Record<string, unknown>;

const duration: GrammarSchema = {
  title: 'duration',
  description: `A number followed by a unit: ${Object.keys(DURATION_UNITS).join(', ')}.`,
  type: 'string',
  pattern: `^\\d{1,9}(\\.\\d{1,9})?(${Object.keys(DURATION_UNITS).join('|')})$`,
  examples: ['5ms', '1.5s', '200us', '2m'],
};

const span: GrammarSchema = {
  title: 'duration or distribution',
  description: 'A fixed duration, or a distribution that is sampled for each use.',
  anyOf: [
    schemaRef('duration'),
    recordSchema({ constant: schemaRef('duration') }, ['constant']),
    recordSchema(
      { uniform: { title: 'range of durations', ...pairSchema(schemaRef('duration')), examples: ['[1ms, 5ms]'] } },
      ['uniform'],
      'Uniformly distributed between these two durations.',
    ),
    recordSchema({ exponential: schemaRef('duration') }, ['exponential'], 'Exponentially distributed with this mean.'),
  ],
  examples: ['5ms', '{constant: 5ms}', '{uniform: [1ms, 9ms]}', '{exponential: 5ms}'],
};

const id: GrammarSchema = {
  title: 'name',
  description: 'Up to 32 lower-case letters, digits and hyphens, starting with a letter.',
  type: 'string',
  pattern: '^[a-z][a-z0-9-]{0,31}$',
  examples: ['c1'],
};

export const VALUE_RULE_KEYS = ['between', 'oneOf', 'noneOf'];

/** What is nested in a rule is a rule again. The validator takes no recursive schema, so `resolveValueRule` descends. */
const valueRule: GrammarSchema = {
  title: 'value',
  description:
    'An exact value or null, an inclusive range {between: [low, high]}, {oneOf: [...]}, any value but {noneOf: [...]}, a list of values, or a map with some of the fields.',
  anyOf: [
    { type: ['number', 'string', 'boolean', 'null', 'array'] },
    recordSchema({ between: pairSchema({ type: 'number' }) }, ['between']),
    recordSchema({ oneOf: { type: 'array', minItems: 1 } }, ['oneOf']),
    recordSchema({ noneOf: { type: 'array', minItems: 1 } }, ['noneOf']),
    { type: 'object', not: { anyOf: VALUE_RULE_KEYS.map((key) => ({ required: [key] })) } },
  ],
  examples: ['10', '{between: [10, 19]}', '{oneOf: [10, 12]}'],
};

const amountRule: GrammarSchema = {
  ...valueRule,
  title: 'amount',
  description: 'An exact amount in minor units, an inclusive range {between: [low, high]}, or {oneOf: [...]}.',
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

/** Returns the schema of a map that allows only these keys. */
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

/** Adapts the schema of a fault or checker option by replacing each duration distribution with a shared reference. */
export function embedSchema(schema: object): GrammarSchema {
  if (isSpanSchema(schema)) {
    const { description } = schema as GrammarSchema;
    return { ...schemaRef('span'), ...(description !== undefined && { description }) };
  }
  const { properties, ...rest } = schema as GrammarSchema;
  if (properties === undefined) return schema as GrammarSchema;
  const inner = Object.entries(properties as object).map(([key, part]) => [key, embedSchema(part as object)]);
  return { ...rest, properties: Object.fromEntries(inner) };
}

export function isSpanSchema(schema: object): boolean {
  return (schema as GrammarSchema).oneOf === DISTRIBUTION_SCHEMA.oneOf;
}

export const SHARE_SCHEMA: GrammarSchema = {
  title: 'share',
  anyOf: [
    { type: 'number', minimum: 0 },
    { title: 'percentage', type: 'string', pattern: '^\\d{1,9}(\\.\\d{1,20})?%$', examples: ['10%', '0.1'] },
  ],
  examples: ['10%', '0.1'],
};

/** A key that a feature adds to a map of the core. */
export interface AddedKey {
  name: string;
  schema: GrammarSchema;
  /** The key that it follows. The default is the last one. */
  after?: string | undefined;
}

/** The order of the keys is that of the manual's tables, and of the choices in an error message. */
export function withAddedKeys(
  properties: Record<string, GrammarSchema>,
  added: readonly AddedKey[],
): Record<string, GrammarSchema> {
  const entries = Object.entries(properties);
  for (const { name, schema, after } of added)
    entries.splice(entries.findIndex(([key]) => key === after) + 1 || entries.length, 0, [name, schema]);
  return Object.fromEntries(entries);
}
