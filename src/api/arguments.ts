import { UsageError, unknownNameError } from '../app/usage-error.js';

/** Says no to options that there are not: a misspelt one would be an answer to another question. Throws UsageError. */
export function validateOptionNames(options: unknown, functionName: string, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new UsageError(
      `${functionName} takes its options as an object, such as {${known[0]}: ...}; it was given ${describeArgument(options)}.`,
    );
  for (const name of Object.keys(options))
    if (!known.includes(name)) throw unknownNameError(`option of ${functionName}`, name, known);
}

/** What somebody gave, in a word or two. */
export function describeArgument(value: unknown): string {
  if (value === null || ['undefined', 'number', 'boolean'].includes(typeof value)) return String(value);
  if (Array.isArray(value)) return 'an array';
  if (typeof (value as { then?: unknown }).then === 'function') return 'a promise: await it first';
  if (typeof value === 'string') return JSON.stringify(value);
  return typeof value === 'object'
    ? `an object with ${Object.keys(value).slice(0, 5).join(', ') || 'nothing in it'}`
    : `a ${typeof value}`;
}
