import { isFieldMap } from '../../../src/history/rename.js';
import { containerKindOf } from '../../../src/support/data/data-digest.js';
import { isJsonContainer } from '../../../src/support/exact-numbers.js';

type Fields = Record<string, unknown>;

/** A place at which a reply is not what the model returns. */
export interface ReplyDifference {
  path: (string | number)[];
  expected: unknown;
  actual: unknown;
}

/** Unlike JSON, a value of a model may be a Map or a Set, which has no fields. */
export function hasFields(value: unknown): value is Fields {
  return isFieldMap(value) && containerKindOf(value) === 'Object';
}

/**
 * Whether a reply has what the model returns. The reply may have further fields, but each value is compared whole. Otherwise a model that
 * returns `{owners: {}}` would accept any owners.
 */
export function matchesReply(expected: unknown, actual: unknown): boolean {
  if (expected === undefined) return true;
  if (!hasFields(expected) || !hasFields(actual)) return isEquivalent(expected, actual);
  for (const field in expected) if (!isEquivalent(expected[field], fieldOf(actual, field))) return false;
  return true;
}

/** Lists the innermost places at which `matchesReply` finds a difference. */
export function listReplyDifferences(expected: unknown, actual: unknown): ReplyDifference[] {
  if (expected === undefined) return [];
  if (!hasFields(expected) || !hasFields(actual)) return listDifferences(expected, actual, []);
  return Object.keys(expected).flatMap((field) => listDifferences(expected[field], fieldOf(actual, field), [field]));
}

function listDifferences(expected: unknown, actual: unknown, path: ReplyDifference['path']): ReplyDifference[] {
  if (isEquivalent(expected, actual)) return [];
  const fields = toFields(expected);
  if (fields !== undefined && hasFields(actual))
    return Object.keys({ ...fields, ...actual }).flatMap((key) =>
      listDifferences(fieldOf(fields, key), fieldOf(actual, key), [...path, key]),
    );
  if (!Array.isArray(expected) || !Array.isArray(actual)) return [{ path, expected, actual }];
  // After a missing item, all later ones differ too.
  const index = expected.findIndex((item, i) => i >= actual.length || !isEquivalent(item, actual[i]));
  const first = index < 0 ? expected.length : index;
  const inner = listDifferences(expected[first], actual[first], [...path, first]);
  return inner.length > 0 ? inner : [{ path, expected, actual }];
}

/** A reply is JSON. So null, undefined and a missing field are equal, a Map stands for an object, and a Set for a list in any order. */
function isEquivalent(expected: unknown, actual: unknown): boolean {
  if ((expected ?? null) === (actual ?? null)) return true;
  if (typeof expected === 'bigint') return Number.isSafeInteger(actual) && expected === BigInt(actual as number);
  if (!isJsonContainer(expected) || !isJsonContainer(actual)) return false;
  if (Array.isArray(expected))
    return (
      Array.isArray(actual) &&
      expected.length === actual.length &&
      expected.every((item, i) => isEquivalent(item, actual[i]))
    );
  const fields = toFields(expected);
  if (fields === undefined) return Array.isArray(actual) && hasSameItems(expected as Set<unknown>, actual);
  if (!hasFields(actual)) return false;
  for (const key in fields) if (!isEquivalent(fields[key], fieldOf(actual, key))) return false;
  for (const key in actual) if (actual[key] !== null && !Object.hasOwn(fields, key)) return false;
  return true;
}

function hasSameItems(expected: ReadonlySet<unknown>, actual: readonly unknown[]): boolean {
  if (expected.size !== actual.length) return false;
  const unmatched = new Set(expected);
  return actual.every(
    (item) =>
      unmatched.delete(item) || unmatched.values().some((one) => isEquivalent(one, item) && unmatched.delete(one)),
  );
}

/** Returns undefined unless the value is an object or a Map. */
function toFields(value: unknown): Fields | undefined {
  if (!isJsonContainer(value) || Array.isArray(value)) return undefined;
  const kind = containerKindOf(value);
  if (kind === 'Set') return undefined;
  return kind === 'Map' ? Object.fromEntries(value as Map<string, unknown>) : (value as Fields);
}

function fieldOf(fields: Fields, key: string): unknown {
  return Object.hasOwn(fields, key) ? fields[key] : undefined;
}
