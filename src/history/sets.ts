import { canonicalJson } from './json/exact-json.js';

const SET_UPDATES = ['add', 'broadcast'];
/** After one of these, a list in a result has an order. */
const ORDERED_UPDATES = ['append', 'enqueue', 'write', 'put', 'cas'];

/** Whether a value is a set, given the meanings of the operations on it. */
export function isSetValue(meanings: readonly string[]): boolean {
  return meanings.some((one) => SET_UPDATES.includes(one)) && !meanings.some((one) => ORDERED_UPDATES.includes(one));
}

/** Returns a read's result, in the checks' names, in a form that does not depend on the order of the set's elements. */
export function withSortedElements(result: Record<string, unknown>): Record<string, unknown> {
  const lists = ['value', 'messages'].filter((field) => Array.isArray(result[field]));
  const sorted = lists.map((field) => [field, (result[field] as unknown[]).map((one) => canonicalJson(one)).sort()]);
  return { ...result, ...Object.fromEntries(sorted) };
}
