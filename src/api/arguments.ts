import { UsageError, unknownValueError } from '../app/usage-error.js';

/** Throws UsageError for an unknown option. Ignoring a misspelled option would silently check something else. */
export function validateOptionNames(options: unknown, functionName: string, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new UsageError(
      `${functionName} expects its options as an object, such as {${known[0]}: ...}, but got ${describeArgument(options)}.`,
    );
  for (const name of Object.keys(options))
    if (!known.includes(name)) throw unknownValueError(`${functionName} option`, name, known);
}

/** Describes an invalid argument in a few words, for an error message. */
export function describeArgument(value: unknown): string {
  if (value === null || ['undefined', 'number', 'boolean'].includes(typeof value)) return String(value);
  if (Array.isArray(value)) return 'an array';
  if (typeof (value as { then?: unknown }).then === 'function') return 'a promise (await it first)';
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object') return `a ${typeof value}`;
  const keys = Object.keys(value).slice(0, 5);
  return keys.length === 0 ? 'an empty object' : `an object with ${keys.join(', ')}`;
}
