import { isJsonContainer } from '../exact-numbers.js';
import { containerKindOf } from './data-digest.js';

/**
 * Returns a deep copy of a value that `digestData` accepts. An object that occurs twice in the value is copied once, so a change
 * to it shows in both places. `structuredClone` takes several times as long, and would not keep a LongDecimal.
 */
export function copyData<Value>(value: Value, copies = new Map<object, unknown>()): Value {
  if (!isJsonContainer(value)) return value;
  let copy = copies.get(value);
  if (copy === undefined) copies.set(value, (copy = copyContainer(value, copies)));
  return copy as Value;
}

function copyContainer(container: object, copies: Map<object, unknown>): unknown {
  const copy = (part: unknown) => (typeof part === 'object' ? copyData(part, copies) : part);
  if (Array.isArray(container)) return container.map(copy);
  const kind = containerKindOf(container);
  if (kind === 'Set') return new Set(Array.from(container as Set<unknown>, copy));
  if (kind === 'Map')
    return new Map(Array.from(container as Map<unknown, unknown>, ([key, field]) => [copy(key), copy(field)]));
  const record: Record<string, unknown> =
    Object.getPrototypeOf(container) === null ? Object.assign(Object.create(null), container) : { ...container };
  for (const key in record) if (typeof record[key] === 'object') record[key] = copy(record[key]);
  return record;
}
