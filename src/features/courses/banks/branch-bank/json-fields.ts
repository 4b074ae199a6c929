import { lookupValue, type TolerantValue } from './tolerant-json.js';

/** Returns the number under any of the keys, even if it is quoted, or undefined if there is none. */
export function lookupNumber(value: TolerantValue, ...keys: readonly string[]): number | undefined {
  const found = lookupValue(value, ...keys);
  if (found?.kind !== 'number' && found?.kind !== 'string') return undefined;
  const text = found.text.trim();
  return /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : undefined;
}

export function lookupText(value: TolerantValue, ...keys: readonly string[]): string | undefined {
  const found = lookupValue(value, ...keys);
  return found?.kind === 'string' ? found.text.trim() : undefined;
}

export function lookupList(value: TolerantValue, ...keys: readonly string[]): readonly TolerantValue[] | undefined {
  const found = lookupValue(value, ...keys);
  return found?.kind === 'array' ? found.items : undefined;
}

const ID_KEYS = ['id', 'pid', 'eventid'];

/**
 * Returns the entries of an output as a flat list. They may be in lists, at the top level, or inside a wrapper object:
 * either `{"customers": [...]}`, or `{"1": [...]}` with the replies to customer 1.
 */
export function flattenOutputObjects(values: readonly TolerantValue[]): TolerantValue[] {
  return values.flatMap((value) => {
    if (value.kind === 'array') return flattenOutputObjects(value.items);
    if (value.kind !== 'object' || lookupValue(value, ...ID_KEYS) !== undefined) return [value];
    const lists = value.fields.filter(({ value: field }) => field.kind === 'array');
    if (lists.length === 0) return [value];
    return lists.flatMap(({ key, line, value: list }): TolerantValue[] => {
      const [, id] = /^(?:customer\W*)?(\d+)$/i.exec(key) ?? [];
      if (id === undefined) return flattenOutputObjects([list]);
      const idValue: TolerantValue = { kind: 'number', line, text: id };
      return [
        {
          kind: 'object',
          line,
          fields: [
            { key: 'id', line, value: idValue },
            { key: 'recv', line, value: list },
          ],
        },
      ];
    });
  });
}
