import { compileUserPattern, type UserPattern } from '../../support/patterns/user-pattern.js';
import {
  encodeKeys,
  indexOfName,
  parseIntegerAt,
  skipJsonSpace,
  skipJsonString,
  skipJsonValue,
  sliceText,
} from './field-scanner.js';

/**
 * A JSON Schema compiled for a fast check of unparsed bodies. Parsing every body would take longer than all other
 * checks together. A match proves that the body satisfies the schema and that all its numbers are safe integers. A
 * mismatch proves nothing, because a shape supports only part of JSON Schema.
 */
export interface BodyShape {
  /** A bit set of the allowed TYPES. */
  types: number;
  /** The values of `enum` or `const`, serialized as JSON. */
  choices: readonly Uint8Array[] | undefined;
  minimum: number;
  maximum: number;
  nonEmpty: boolean;
  pattern: UserPattern | undefined;
  /** For objects: the keys that the schema names, the shape of each, and a bit set of the required ones. */
  keys: readonly Uint8Array[];
  properties: readonly BodyShape[];
  required: number;
  /** The shapes of other properties and of array elements. Undefined allows any value. */
  additionalProperties: BodyShape | undefined;
  items: BodyShape | undefined;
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

/** The maximum number of keys that fit in the `required` bit set. */
const MAX_KEYS = 30;

/** Compiles a valid schema. If it uses an unsupported keyword, the resulting shape matches nothing. */
export function compileShape(schema: object | boolean): BodyShape {
  const {
    type = [],
    enum: enumValues,
    const: constant,
    minimum,
    maximum,
    minLength = 0,
    pattern,
    ...rest
  } = schema as Schema;
  const { properties = {}, required = [], additionalProperties = true, items = true, ...more } = rest;
  const { minItems = 0, maxItems = Infinity, title, description, ...unsupported } = more;
  const keys = [...new Set([...required, ...Object.keys(properties)])];
  const isSupported = schema !== false && Object.keys(unsupported).length === 0 && !Array.isArray(items);
  const canMatch = isSupported && minLength <= 1 && keys.length <= MAX_KEYS && (constant === undefined || !enumValues);
  const choices = constant === undefined ? enumValues : [constant];
  return {
    types: canMatch ? [type].flat().reduce((bits, name) => bits | TYPES[name], 0) || -1 : 0,
    choices: choices && encodeKeys(...choices.map((choice) => JSON.stringify(choice))),
    minimum: minimum ?? -Infinity,
    maximum: maximum ?? Infinity,
    nonEmpty: minLength > 0,
    pattern: pattern === undefined ? undefined : compileUserPattern(pattern),
    keys: encodeKeys(...keys),
    properties: keys.map((key) =>
      compileShape(Object.hasOwn(properties, key) ? properties[key]! : additionalProperties),
    ),
    required: 2 ** new Set(required).size - 1,
    additionalProperties: additionalProperties === true ? undefined : compileShape(additionalProperties),
    items: items === true || !canMatch ? undefined : compileShape(items),
    minItems,
    maxItems,
  };
}

const ANYTHING = compileShape(true);

const QUOTE = 34;
const COMMA = 44;
const BACKSLASH = 92;

/** Whether the value at `from` matches the shape. The bytes must be valid JSON. */
export function matchesShape(shape: BodyShape, bytes: Uint8Array, from: number): boolean {
  return skipMatching(shape, bytes, from) >= 0;
}

/** Returns the offset after the value if it matches, or -1. */
function skipMatching(shape: BodyShape, bytes: Uint8Array, from: number): number {
  const { types, choices } = shape;
  const first = bytes[from]!;
  let end = -1;
  if (first === QUOTE) end = types & TYPES.string ? skipMatchingString(shape, bytes, from) : -1;
  else if (first === 123) end = types & TYPES.object ? skipMatchingObject(shape, bytes, from) : -1;
  else if (first === 91) end = types & TYPES.array ? skipMatchingArray(shape, bytes, from) : -1;
  else if (first > 57) end = types & (first === 110 ? TYPES.null : TYPES.boolean) ? skipJsonValue(bytes, from) : -1;
  else if (types & TYPES.integer) {
    const number = parseIntegerAt(bytes, from);
    if (number >= shape.minimum && number <= shape.maximum) end = skipJsonValue(bytes, from);
  }
  return choices === undefined || indexOfName(bytes, from, end, choices) >= 0 ? end : -1;
}

function skipMatchingString({ nonEmpty, pattern }: BodyShape, bytes: Uint8Array, from: number): number {
  const end = skipJsonString(bytes, from);
  if (nonEmpty && end === from + 2) return -1;
  if (pattern === undefined) return end;
  const text = sliceText(bytes, from + 1, end - 1);
  return !text.includes('\\') && pattern.test(text) ? end : -1;
}

function skipMatchingObject(
  { keys, properties, additionalProperties = ANYTHING, required }: BodyShape,
  bytes: Uint8Array,
  from: number,
): number {
  let missing = required;
  let p = skipJsonSpace(bytes, from + 1);
  while (bytes[p] === QUOTE) {
    const start = ++p;
    // Give up on an escaped key, because it could be any of the named keys.
    for (; bytes[p] !== QUOTE; p++) if (bytes[p] === BACKSLASH) return -1;
    const key = indexOfName(bytes, start, p, keys);
    if (key >= 0) missing &= ~(1 << key);
    const valueStart = skipJsonSpace(bytes, skipJsonSpace(bytes, p + 1) + 1);
    p = skipMatching(key < 0 ? additionalProperties : properties[key]!, bytes, valueStart);
    if (p < 0) return -1;
    p = skipComma(bytes, p);
  }
  return missing === 0 ? p + 1 : -1;
}

function skipMatchingArray(
  { items = ANYTHING, minItems, maxItems }: BodyShape,
  bytes: Uint8Array,
  from: number,
): number {
  let count = 0;
  let p = skipJsonSpace(bytes, from + 1);
  for (; bytes[p] !== 93; count++) {
    p = skipMatching(items, bytes, p);
    if (p < 0) return -1;
    p = skipComma(bytes, p);
  }
  return count >= minItems && count <= maxItems ? p + 1 : -1;
}

/** Advances from the end of a value to the next element or member, or to the closing bracket. */
function skipComma(bytes: Uint8Array, from: number): number {
  const p = skipJsonSpace(bytes, from);
  return bytes[p] === COMMA ? skipJsonSpace(bytes, p + 1) : p;
}
