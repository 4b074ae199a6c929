import { type OptionName, optionSpecOf } from '../app/options/option-table.js';
import { flagKeyOf, type OptionFlags } from '../app/options/run-request.js';
import { UsageError, unknownValueError } from '../app/usage-error.js';

/**
 * Throws UsageError for an unknown option or one of the wrong type. Ignoring a misspelled option, or `sim: 'true'`, would
 * silently check something else. `types` gives the `typeof` of each option, or `list`, or several joined by `or`.
 */
export function validateOptions(options: unknown, functionName: string, types: Readonly<Record<string, string>>): void {
  const known = Object.keys(types);
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new UsageError(
      `${functionName} expects its options as an object, such as {${known[0]}: ...}, but got ${describeArgument(options)}.`,
    );
  for (const [name, value] of Object.entries(options)) {
    if (!known.includes(name)) throw unknownValueError(`${functionName} option`, name, known);
    const type = Array.isArray(value) ? 'list' : typeof value;
    if (value !== undefined && value !== null && !types[name].split(' or ').includes(type))
      throw new UsageError(`the ${name} option must be a ${types[name]}, but got ${describeArgument(value)}.`);
  }
}

/** Returns the types that `validateOptions` needs for options from the table. */
export function optionTypesOf(names: readonly OptionName[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, optionSpecOf(name).value.type]));
}

/** Writes validated options as the command line would, so that one parser serves both. Of objects, only `config` has such a form. */
export function toOptionFlags(options: object, names: readonly OptionName[]): OptionFlags {
  const entries = names.flatMap((name): [string, unknown][] => {
    const key = flagKeyOf(name);
    const value = (options as Record<string, unknown>)[name];
    // Unlike `String`, this never writes an exponent.
    if (typeof value === 'number')
      return [[key, value.toLocaleString('en-US', { useGrouping: false, maximumFractionDigits: 20 })]];
    if (name === 'config' && value && !Array.isArray(value)) return [[key, formatSettings(value)]];
    if (!Array.isArray(value)) return value === undefined || typeof value === 'object' ? [] : [[key, value]];
    const other = value.findIndex((item) => typeof item !== 'string');
    if (other >= 0 && name !== 'checkers')
      throw new UsageError(
        `the ${name} option must be a list of strings, but contains ${describeArgument(value[other])}.`,
      );
    return [[key, value.filter((item) => typeof item === 'string')]];
  });
  return Object.fromEntries(entries);
}

function formatSettings(config: object): string[] {
  return Object.entries(config).flatMap(([key, value]) => {
    if (value === undefined) return [];
    return `${key}=${typeof value === 'bigint' ? value : JSON.stringify(value)}`;
  });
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
