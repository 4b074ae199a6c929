import { TRANSPORTS } from '../../hosts/node-api/transport.js';
import { SIMULATOR_CHOICES } from '../../scenario/simulator-choice.js';
import { UsageError } from '../usage-error.js';
import { parseFractionFlag, parseIntegerFlag, parseJobsFlag, parseTimeoutFlag } from './numbers.js';

/** How the value of an option is written and parsed. */
export interface OptionValue<T> {
  /** What the library accepts: a result of `typeof`, or `list`, or several joined by `or`. */
  type: string;
  /** Parses the value as the command line gives it. Throws UsageError. */
  parse(flag: string, given: never): T;
  /** The JSON Schema of a parsed value, which a worker applies to a job. */
  schema?: object;
  /** Whether the value may contain the login of a URL, which a printed command must not show. */
  mayHoldLogin?: boolean;
}

/** A value that a job can carry. */
type ValueWithSchema<T> = OptionValue<T> & { schema: object };

const TEXT: ValueWithSchema<string> = { type: 'string', parse: (_, text: string) => text, schema: { type: 'string' } };

/** The kinds of values that options take. */
export const OPTION_VALUES = {
  switch: { type: 'boolean', parse: (_: string, isOn: boolean) => isOn, schema: { type: 'boolean' } },
  text: TEXT,
  command: { ...TEXT, mayHoldLogin: true },
  list: { type: 'list', parse: (_: string, items: readonly string[]) => items },
  /** The library turns an object into such a list. */
  settings: { type: 'list or object', parse: (_: string, items: readonly string[]) => items },
  titleParts: { type: 'list', parse: parseTitleParts },
  /** A number with an optional unit, which is parsed together with the options that limit it. */
  quantity: { ...TEXT, type: 'number or string' },
  natural: integerFrom(0),
  positive: integerFrom(1),
  jobs: { type: 'number', parse: (_: string, text: string) => parseJobsFlag(text) },
  fraction: { type: 'number or string', parse: parseFractionFlag, schema: { type: 'number', minimum: 0, maximum: 1 } },
  /** In milliseconds. A number reaches the parser, whose error says that it needs a unit. */
  timeout: { type: 'number or string', parse: parseTimeoutFlag, schema: { type: 'number', minimum: 0 } },
  /** In milliseconds. */
  timeLimit: { type: 'number or string', parse: parseTimeoutFlag },
  transport: oneOf('transport', TRANSPORTS),
  simulator: oneOf('simulator', SIMULATOR_CHOICES),
} satisfies Record<string, OptionValue<unknown>>;

function parseTitleParts(flag: string, texts: readonly string[]): readonly string[] {
  const empty = texts.find((text) => text.trim() === '');
  if (empty === undefined) return texts;
  throw new UsageError((nameOf) => `${nameOf(flag)} "${empty}" is empty. Give a part of a title.`);
}

function integerFrom(minimum: number): ValueWithSchema<number> {
  return {
    type: 'number',
    parse: (flag, text: string) => parseIntegerFlag(flag, text, minimum),
    schema: { type: 'integer', minimum },
  };
}

function oneOf<Name extends string>(noun: string, names: readonly Name[]) {
  function parse(flag: string, text: string): Name {
    const known = names.find((name) => name === text);
    if (known !== undefined) return known;
    throw new UsageError(
      (nameOf) =>
        `unknown ${noun} "${text}" in ${nameOf(flag)}. Expected ${names.slice(0, -1).join(', ')} or ${names.at(-1)}.`,
    );
  }
  return { type: 'string' as const, parse };
}
