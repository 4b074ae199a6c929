import { parseWithExactNumbers, stringifyExactJson } from '../../support/exact-numbers.js';

/**
 * An immutable JSON object from an in-process program. It is serialized only when its text is needed, and code in the
 * same process can read its fields without parsing.
 */
export interface LazyJson {
  /** At least one of `text` and `fields` is set. `lazyJsonText` and `lazyJsonFields` compute the other on demand. */
  text: string | undefined;
  fields: Fields | undefined;
  /**
   * The approximate length of the text, if the object holds only strings, booleans, null, safe integers, and arrays and
   * objects of those. Otherwise it is -1, and the text is authoritative.
   */
  readonly estimatedSize: number;
}

type Fields = Record<string, unknown>;

/** Copies `fields`, so the caller may still modify them. */
export function createLazyJson(fields: Fields): LazyJson {
  copiedSize = 0;
  const copy = copyObject(fields, 1);
  return copy === undefined
    ? serializeToLazyJson(fields)
    : { text: undefined, fields: copy, estimatedSize: copiedSize };
}

/** Serializes `fields` at once. That is cheaper than `createLazyJson` if only the text will be needed. */
export function serializeToLazyJson(fields: Fields): LazyJson {
  return { text: stringifyExactJson(fields), fields: undefined, estimatedSize: -1 };
}

export function lazyJsonText(json: LazyJson): string {
  json.text ??= JSON.stringify(json.fields);
  return json.text;
}

/** Returns the fields. Every call returns the same object, so do not modify it. */
export function lazyJsonFields(json: LazyJson): Fields {
  json.fields ??= parseWithExactNumbers(json.text!) as Fields;
  return json.fields;
}

/** Returns fields that the caller may modify. */
export function copyLazyJsonFields({ text, fields, estimatedSize }: LazyJson): Fields {
  return estimatedSize < 0 ? parseWithExactNumbers(text!) : copyObject(fields!, 1)!;
}

/** Objects nested deeper than this are serialized immediately. */
const MAX_DEPTH = 32;

/** The copying functions add to this. See `LazyJson.estimatedSize`. */
let copiedSize = 0;

/**
 * Returns what a round trip through JSON would, or undefined if that would change a value. A spread or `for in` would be shorter,
 * but V8 gives copies by spread outdated hidden classes, on which it discards an optimized `for in` again and again.
 */
function copyObject(fields: Fields, depth: number): Fields | undefined {
  const copy: Fields = {};
  copiedSize += 2;
  for (const key of Object.keys(fields)) {
    const value = fields[key];
    if (value === undefined) continue;
    const copied = copyValue(value, depth);
    if (copied === undefined || key === '__proto__') return undefined;
    copy[key] = copied;
    copiedSize += key.length + 4;
  }
  return copy;
}

function copyValue(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null) {
    copiedSize += typeof value === 'string' ? value.length + 2 : 4;
    if (typeof value === 'number') return Number.isSafeInteger(value) && !Object.is(value, -0) ? value : undefined;
    return typeof value === 'string' || typeof value === 'boolean' || value === null ? value : undefined;
  }
  if (depth === MAX_DEPTH || 'toJSON' in value) return undefined;
  if (Array.isArray(value)) return copyArray(value, depth + 1);
  return Object.getPrototypeOf(value) === Object.prototype ? copyObject(value as Fields, depth + 1) : undefined;
}

function copyArray(list: readonly unknown[], depth: number): unknown[] | undefined {
  const copy: unknown[] = [];
  copiedSize += 2 + list.length;
  for (let at = 0; at < list.length; at++) {
    const copied = copyValue(list[at], depth);
    if (copied === undefined) return undefined;
    copy.push(copied);
  }
  return copy;
}
