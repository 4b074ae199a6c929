import { containerKindOf, isSameData } from './data-digest.js';

/**
 * Shows whether plain data has been modified in place. It lists each container within the data, followed by whether it is a
 * record, its keys and values, and END. Unchanged items are identical, so comparing them is faster than hashing them.
 */
export type DataSnapshot = readonly unknown[];

const END = Symbol('end of a container');

/** Accepts the same values as `digestData`. */
export function takeSnapshot(values: readonly unknown[], snapshot: unknown[] = []): DataSnapshot {
  for (const value of values) {
    if (typeof value !== 'object' || value === null) continue;
    const isRecord = !Array.isArray(value) && containerKindOf(value) === 'Object';
    const items = isRecord ? listFields(value as Record<string, unknown>) : listItems(value);
    snapshot.push(value, isRecord);
    for (const item of items) snapshot.push(item);
    snapshot.push(END);
    takeSnapshot(items, snapshot);
  }
  return snapshot;
}

/** May throw TypeError if the data is no longer plain. */
export function isUnchanged(snapshot: DataSnapshot): boolean {
  for (let at = 0; at < snapshot.length;) {
    const container = snapshot[at++] as Record<string, unknown>;
    if (snapshot[at++] === true) {
      for (const key in container)
        if (key !== snapshot[at++] || !isSameData(container[key], snapshot[at++])) return false;
    } else for (const item of listItems(container)) if (!isSameData(item, snapshot[at++])) return false;
    if (snapshot[at++] !== END) return false;
  }
  return true;
}

function listFields(record: Record<string, unknown>): unknown[] {
  const items: unknown[] = [];
  for (const key in record) items.push(key, record[key]);
  return items;
}

function listItems(container: object): readonly unknown[] {
  return Array.isArray(container) ? container : [...(container as Set<unknown>).entries()].flat();
}
