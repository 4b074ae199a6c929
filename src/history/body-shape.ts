import { fieldNames, integerAt, keyIn, skipSpace, skipString, skipValue, textIn } from './body-scan.js';

/**
 * A quick yes off the bytes of a body: whether it surely satisfies a JSON Schema, and holds no numbers but whole safe ones. To
 * parse every body takes longer than all other judging. "No" says nothing: a schema may ask for more than a shape can say.
 */
export interface Shape {
  /** Bits of the types that a value may have. */
  types: number;
  /** The only values that will do, as JSON spells them. */
  choices: readonly Uint8Array[] | undefined;
  minimum: number;
  maximum: number;
  isNeverEmpty: boolean;
  pattern: RegExp | undefined;
  /** Of an object: the keys that the schema names, the shape of each, and the bits of those that must be there. */
  keys: readonly Uint8Array[];
  parts: readonly Shape[];
  required: number;
  /** Of what stands under other keys, and in a list; undefined: anything. */
  others: Shape | undefined;
  items: Shape | undefined;
  minItems: number;
  maxItems: number;
}

const TYPES = { object: 1, array: 2, string: 4, integer: 8, number: 8, boolean: 16, null: 32 };

interface Schema {
  type?: keyof typeof TYPES | (keyof typeof TYPES)[];
  enum?: unknown[];
  const?: unknown;
  minimum?: number;
  maximum?: number;
  minLength?: number;
  pattern?: string;
  properties?: Record<string, Schema | boolean>;
  required?: string[];
  additionalProperties?: Schema | boolean;
  items?: Schema | boolean;
  minItems?: number;
  maxItems?: number;
  title?: string;
  description?: string;
}

/** Keys that the bits of `required` have room for. */
const MOST_KEYS = 30;

/** The shape of a schema that is known to be valid. Nothing fits where it says what is not understood here. */
export function shapeOf(schema: object | boolean): Shape {
  const { type = [], enum: listed, const: only, minimum, maximum, minLength = 0, pattern, ...rest } = schema as Schema;
  const { properties = {}, required = [], additionalProperties = true, items = true, ...more } = rest;
  const { minItems = 0, maxItems = Infinity, title, description, ...unknown } = more;
  const keys = [...new Set([...required, ...Object.keys(properties)])];
  const isUnderstood = schema !== false && Object.keys(unknown).length === 0 && !Array.isArray(items);
  const fits = isUnderstood && minLength <= 1 && keys.length <= MOST_KEYS && (only === undefined || !listed);
  const choices = only === undefined ? listed : [only];
  return {
    types: fits ? [type].flat().reduce((bits, one) => bits | TYPES[one], 0) || -1 : 0,
    choices: choices && fieldNames(...choices.map((choice) => JSON.stringify(choice))),
    minimum: minimum ?? -Infinity,
    maximum: maximum ?? Infinity,
    isNeverEmpty: minLength > 0,
    pattern: pattern === undefined ? undefined : new RegExp(pattern, 'u'),
    keys: fieldNames(...keys),
    parts: keys.map((key) => shapeOf(Object.hasOwn(properties, key) ? properties[key]! : additionalProperties)),
    required: 2 ** new Set(required).size - 1,
    others: additionalProperties === true ? undefined : shapeOf(additionalProperties),
    items: items === true || !fits ? undefined : shapeOf(items),
    minItems,
    maxItems,
  };
}

const ANYTHING = shapeOf(true);

const QUOTE = 34;
const COMMA = 44;
const BACKSLASH = 92;

/** Whether the value that begins at `from` surely has a shape. The bytes are known to be JSON. */
export function hasShape(shape: Shape, bytes: Uint8Array, from: number): boolean {
  return skipFitting(shape, bytes, from) >= 0;
}

/** Behind the value, if it fits; else -1. */
function skipFitting(shape: Shape, bytes: Uint8Array, from: number): number {
  const { types, choices } = shape;
  const first = bytes[from]!;
  let end = -1;
  if (first === QUOTE) end = types & TYPES.string ? skipText(shape, bytes, from) : -1;
  else if (first === 123) end = types & TYPES.object ? skipObject(shape, bytes, from) : -1;
  else if (first === 91) end = types & TYPES.array ? skipList(shape, bytes, from) : -1;
  else if (first > 57) end = types & (first === 110 ? TYPES.null : TYPES.boolean) ? skipValue(bytes, from) : -1;
  else if (types & TYPES.integer) {
    const number = integerAt(bytes, from);
    if (number >= shape.minimum && number <= shape.maximum) end = skipValue(bytes, from);
  }
  return choices === undefined || keyIn(bytes, from, end, choices) >= 0 ? end : -1;
}

function skipText({ isNeverEmpty, pattern }: Shape, bytes: Uint8Array, from: number): number {
  const end = skipString(bytes, from);
  if (isNeverEmpty && end === from + 2) return -1;
  if (pattern === undefined) return end;
  const text = textIn(bytes, from + 1, end - 1);
  return !text.includes('\\') && pattern.test(text) ? end : -1;
}

function skipObject({ keys, parts, others = ANYTHING, required }: Shape, bytes: Uint8Array, from: number): number {
  let missing = required;
  let p = skipSpace(bytes, from + 1);
  while (bytes[p] === QUOTE) {
    const start = ++p;
    // With escapes, a key may be any of those that are named.
    for (; bytes[p] !== QUOTE; p++) if (bytes[p] === BACKSLASH) return -1;
    const key = keyIn(bytes, start, p, keys);
    if (key >= 0) missing &= ~(1 << key);
    p = skipFitting(key < 0 ? others : parts[key]!, bytes, skipSpace(bytes, skipSpace(bytes, p + 1) + 1));
    if (p < 0) return -1;
    p = skipComma(bytes, p);
  }
  return missing === 0 ? p + 1 : -1;
}

function skipList({ items = ANYTHING, minItems, maxItems }: Shape, bytes: Uint8Array, from: number): number {
  let count = 0;
  let p = skipSpace(bytes, from + 1);
  for (; bytes[p] !== 93; count++) {
    p = skipFitting(items, bytes, p);
    if (p < 0) return -1;
    p = skipComma(bytes, p);
  }
  return count >= minItems && count <= maxItems ? p + 1 : -1;
}

/** From behind a value to the next one, or to the end of what holds them. */
function skipComma(bytes: Uint8Array, from: number): number {
  const p = skipSpace(bytes, from);
  return bytes[p] === COMMA ? skipSpace(bytes, p + 1) : p;
}
