/**
 * A JSON object that one of our own programs has said. What it says is at hand, so that nobody in this process has to parse
 * it; it is spelt when somebody wants its text. Nobody may change it.
 */
export interface LazyJson {
  /** Absent until somebody asks: see `textOf` and `fieldsOf`. One of them is always there. */
  text: string | undefined;
  fields: Fields | undefined;
  /**
   * About as many characters as its text has, where there is nothing in it but texts, truth values, whole safe numbers, and
   * lists and objects of them; else -1, and only the text tells what it says.
   */
  readonly estimatedSize: number;
  /** Whether there are neither lists nor objects in it. */
  readonly isFlat: boolean;
}

type Fields = Record<string, unknown>;

/** `fields` is the caller's no more; what lies deeper in it still is. */
export function createLazyJson(fields: Fields): LazyJson {
  let isFlat = true;
  for (const key in fields) if (typeof fields[key] === 'object') isFlat = false;
  const estimatedSize = estimateObjectSize(fields, 1);
  if (estimatedSize < 0) return { text: JSON.stringify(fields), fields: undefined, estimatedSize, isFlat: false };
  return { text: undefined, fields: isFlat ? fields : deepCopy(fields), estimatedSize, isFlat };
}

export function lazyJsonText(json: LazyJson): string {
  json.text ??= JSON.stringify(json.fields);
  return json.text;
}

/** The same object each time. */
export function lazyJsonFields(json: LazyJson): Fields {
  json.fields ??= JSON.parse(json.text!) as Fields;
  return json.fields;
}

/** The same for somebody who may change what lies deeper in it, though none of its own fields. */
export function copyLazyJsonFields(json: LazyJson): Readonly<Fields> {
  return json.isFlat ? lazyJsonFields(json) : deepCopy(lazyJsonFields(json));
}

function deepCopy(fields: Fields): Fields {
  const copy = { ...fields };
  for (const key in copy) if (typeof copy[key] === 'object') copy[key] = copyValue(copy[key]);
  return copy;
}

function copyValue(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  return Array.isArray(value) ? value.map(copyValue) : deepCopy(value as Fields);
}

/** Deeper ones are left to JSON. */
const MAX_DEPTH = 32;

/** See Spelt.weight. What has one comes out the same when it is spelt and parsed. */
function estimateObjectSize(fields: Fields, depth: number): number {
  let estimatedSize = 2;
  for (const key in fields) {
    const size = estimateSize(fields[key], depth);
    if (size < 0 || key === '__proto__') return -1;
    estimatedSize += key.length + 4 + size;
  }
  return estimatedSize;
}

function estimateSize(value: unknown, depth: number): number {
  if (typeof value === 'string') return value.length + 2;
  if (typeof value === 'number') return Number.isSafeInteger(value) && !Object.is(value, -0) ? 4 : -1;
  if (typeof value === 'boolean' || value === null) return 4;
  if (typeof value !== 'object' || depth === MAX_DEPTH) return -1;
  if (Array.isArray(value)) return estimateArraySize(value, depth + 1);
  return Object.getPrototypeOf(value) === Object.prototype ? estimateObjectSize(value as Fields, depth + 1) : -1;
}

function estimateArraySize(list: readonly unknown[], depth: number): number {
  let estimatedSize = 2;
  for (let at = 0; at < list.length; at++) {
    const size = estimateSize(list[at], depth);
    if (size < 0) return -1;
    estimatedSize += size + 1;
  }
  return estimatedSize;
}
