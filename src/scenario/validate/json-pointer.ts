import type { FieldPath } from './field-error.js';

/** Converts a JSON pointer into `value` to a path in which list indexes are numbers. */
export function parseJsonPointer(pointer: string, value: unknown): FieldPath {
  let current = value;
  return pointer
    .split('/')
    .slice(1)
    .map((part) => {
      const key = part.replaceAll('~1', '/').replaceAll('~0', '~');
      const step = Array.isArray(current) ? Number(key) : key;
      current = (current as Record<string | number, unknown>)[step];
      return step;
    });
}
