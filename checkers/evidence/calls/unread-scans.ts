/** Explains why the result of a `scan` cannot be read. Each text follows the name of the operation. */

import type { History } from '../../../src/history/history.js';
import { ownFieldAt, ownNameAt } from '../../../src/history/meaning.js';
import { isFieldMap, readFieldPath } from '../../../src/history/rename.js';
import { findConflictingEntries, listScannedKeys } from '../../../src/history/scans.js';
import { recordedTransactionsOf } from '../../../src/history/transaction-steps.js';
import { stringifyExactJson } from '../../../src/support/exact-numbers.js';

type Fields = Record<string, unknown>;

/** `view` is in the checks' words, step by step. `values` is what the scan returned instead of a map. */
export function describeUnreadScan(view: History, invoke: number, values: unknown): string {
  const ownField = (field: string) => ownFieldAt(view, invoke, field);
  if (!Array.isArray(values) || !values.every(isFieldMap)) {
    const path = findPathOfKeys(view, invoke) ?? 'FIELD';
    return `returned no map or list of entries "${ownField('values')}". Map the right field, as in "rename: {values: ${path}}"`;
  }
  for (const field of ['key', 'value']) {
    const entry = values.find((one) => one[field] === undefined);
    if (entry === undefined) continue;
    const others = Object.keys(entry).filter((name) => name !== 'key' && name !== 'value');
    const example = `rename: {values.${field}: ${others.length === 1 ? others[0] : 'FIELD'}}`;
    return `returned an entry of "${ownField('values')}" without "${entryFieldAt(view, invoke, field)}". Map the right field, as in "${example}"`;
  }
  const [first, second] = findConflictingEntries(values) ?? [];
  if (first === undefined || second === undefined) return `returned no map "${ownField('values')}"`;
  const [key, one, other] = [first.key, first.value, second.value].map((value) => stringifyExactJson(value));
  return `returned the key ${key} twice, with the values ${one} and ${other}. A scan must return one value for each key`;
}

/** With `values: page`, the reply `{page: {rows: [...]}}` has a map, but every scan then seems to be empty. */
export function describeMisplacedValues(view: History, invoke: number): string | undefined {
  const own = ownFieldAt(view, invoke, 'values');
  const path = findPathOfKeys(view, invoke);
  if (!path?.startsWith(`${own}.`)) return undefined;
  return `returned the keys in "${path}", and never in "${own}". Map the right field, as in "rename: {values: ${path}}"`;
}

function entryFieldAt(view: History, invoke: number, field: string): string {
  const own = ownFieldAt(view, invoke, `values.${field}`);
  return own === `values.${field}` ? field : own;
}

/** Returns the shortest path at which some reply to this operation has a map or a list with a key that the operations name. */
function findPathOfKeys(view: History, invoke: number): string | undefined {
  const steps = recordedTransactionsOf(view).flatMap((transaction) => transaction.steps);
  const keys = new Set(listScannedKeys(steps.map(({ args }) => args)).map(String));
  const keyField = entryFieldAt(view, invoke, 'key');
  function holdsKeys(value: unknown): boolean {
    if (isFieldMap(value)) return Object.keys(value).some((key) => keys.has(key));
    return Array.isArray(value) && value.some((entry) => keys.has(String(readFieldPath(entry, keyField))));
  }
  const name = ownNameAt(view, invoke);
  const scans = steps.filter((step) => step.meaning === 'scan' && ownNameAt(view, step.invoke) === name);
  const listFields = (fields: Fields, pathOf: (field: string) => string) =>
    Object.entries(fields).map(([field, value]) => ({ path: pathOf(field), value }));
  let level = scans.flatMap(({ result }) => listFields(result, (field) => ownFieldAt(view, invoke, field)));
  while (level.length > 0) {
    const found = level.find(({ value }) => holdsKeys(value));
    if (found !== undefined) return found.path;
    level = level.flatMap(({ path, value }) =>
      isFieldMap(value) ? listFields(value, (field) => `${path}.${field}`) : [],
    );
  }
  return undefined;
}
