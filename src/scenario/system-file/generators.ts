import { listReferences, REFERENCE_PATTERN, sourceOfReference } from '../../history/references.js';
import { integerIn } from '../../hosts/node-api/random.js';
import { SystemFileError } from '../../support/user-code/system-file-error.js';
import type { GenerationContext } from '../../system/clients/operation.js';
import { type GrammarSchema, recordSchema } from '../schema/definitions.js';
import type { FieldPath } from '../validate/field-error.js';
import type { ArgumentContext } from './definition.js';
import { GENERATOR_SCHEMA } from './generator-schema.js';
import { requireKnownName } from './sections.js';
import { formatFieldPath, isPlainMap, type SystemFileSource } from './source.js';
import { guardUserFunction, isExactJsonValue, type ReturnContract } from './user-code.js';

/** The state in which the arguments of one operation are generated. */
export interface Generation {
  context: GenerationContext;
  random: ArgumentContext;
  /** The latest value of the generator `account`. */
  account?: string | undefined;
  /** The total length of the lists so far. */
  listElements: number;
}

export interface ValueGenerator {
  generate(generation: Generation): unknown;
  /** The values that a scenario step may give in its place. */
  schema: GrammarSchema;
  /** The maximum number of unique values that one call uses. */
  uniques: number;
}

export interface GeneratorScope {
  source: SystemFileSource;
  hasAccounts: boolean;
  operationNames: readonly string[];
  /** Collects the references of one operation. */
  references?: string[];
}

/** The number of unique values that is reserved for one call of a user's function. */
const UNIQUES_PER_FUNCTION = 100;
/** A number from a wider range may be meant as an ID, which two operations must not share. */
const MAX_SHARED_RANGE = 10_000;
const MAX_DEPTH = 8;
const MAX_VALUES = 10_000;

/** `stride` is the maximum number of unique values that any operation of the system uses. */
export function startGeneration(context: GenerationContext, stride: number): Generation {
  const { ordinal, client, at, nodes, accounts, draw, drawDistinct = draw } = context;
  let draws = 0;
  let uniques = 0;
  const random = () => drawDistinct(`argument ${draws++}`);
  const int = (low: number, high: number) =>
    integerIn(high - low > MAX_SHARED_RANGE ? random() : draw(`argument ${draws++}`), low, high);
  const unique = () => {
    if (uniques === stride) throw new RangeError(`one operation can use at most ${stride} unique values`);
    return ordinal * stride + ++uniques;
  };
  const oneOf = <Value>(values: readonly Value[]) => values[int(0, values.length - 1)]!;
  return { context, listElements: 0, random: { ordinal, client, at, nodes, accounts, random, int, oneOf, unique } };
}

const ACCOUNT_SCHEMA = { type: ['string', 'integer'], format: 'account' };
const NODE_SCHEMA = { type: 'string', format: 'node' };

const LEGS_SCHEMA = {
  type: 'array',
  items: recordSchema({ account: ACCOUNT_SCHEMA, change: { type: 'integer' } }, ['account', 'change']),
};
const MAX_LEGS = 4;

const NAMED_GENERATORS: Readonly<Record<string, ValueGenerator>> = {
  unique: { schema: {}, uniques: 1, generate: ({ random }) => random.unique() },
  boolean: { schema: { type: 'boolean' }, uniques: 0, generate: ({ random }) => random.random() < 0.5 },
  client: { schema: { type: 'string' }, uniques: 0, generate: ({ context }) => context.client },
  node: { schema: NODE_SCHEMA, uniques: 0, generate: ({ random }) => random.oneOf(random.nodes) },
  otherNode: { schema: NODE_SCHEMA, uniques: 0, generate: ({ random }) => pickOther(random, random.nodes, random.at) },
  amount: { schema: { type: 'integer' }, uniques: 0, generate: ({ random, context }) => random.int(...context.amount) },
  account: {
    schema: ACCOUNT_SCHEMA,
    uniques: 0,
    generate(generation) {
      const { context, random } = generation;
      generation.account = context.sampler?.one(random.random) ?? random.oneOf(context.accounts);
      return generation.account;
    },
  },
  legs: { schema: LEGS_SCHEMA, uniques: 0, generate: generateLegs },
  otherAccount: {
    schema: ACCOUNT_SCHEMA,
    uniques: 0,
    generate: ({ random, account }) => pickOther(random, random.accounts, account),
  },
};

/** One account pays the others, as with a fee, or the others pay it. */
function generateLegs({ context, random }: Generation): { account: string; change: number }[] {
  const first = context.sampler?.one(random.random) ?? random.oneOf(context.accounts);
  const unused = context.accounts.filter((account) => account !== first);
  const count = Math.min(random.int(1, MAX_LEGS - 1), unused.length);
  const sign = random.random() < 0.75 ? 1 : -1;
  const others = Array.from({ length: count }, () => ({
    account: unused.splice(random.int(0, unused.length - 1), 1)[0]!,
    change: sign * random.int(...context.amount),
  }));
  return [{ account: first, change: others.reduce((sum, { change }) => sum - change, 0) }, ...others];
}

function pickOther(random: ArgumentContext, names: readonly string[], excluded: string | undefined): string {
  const picked = names[random.int(0, Math.max(0, names.length - 2))]!;
  return picked === excluded ? names.at(-1)! : picked;
}

const JSON_VALUE: ReturnContract = { isValid: isExactJsonValue, expected: 'a JSON value' };

/** Wraps a user's function as a generator. */
export function functionGenerator(
  { file }: SystemFileSource,
  path: FieldPath,
  userFunction: (context: ArgumentContext) => unknown,
  contract = JSON_VALUE,
): ValueGenerator {
  const guarded = guardUserFunction(file, formatFieldPath(path), userFunction, contract);
  return { schema: {}, uniques: UNIQUES_PER_FUNCTION, generate: ({ random }) => guarded(random) };
}

function constantGenerator(value: unknown): ValueGenerator {
  return { schema: {}, uniques: 0, generate: () => value };
}

/** The forms of a generator that is a map. Exactly one key is present. */
interface GeneratorForms {
  const?: unknown;
  int?: [number, number];
  oneOf?: unknown[];
  from?: string;
  anyOf?: unknown[];
  list?: { of: unknown; length?: number | [number, number] };
  tuple?: unknown[];
  map?: Record<string, unknown>;
  text?: unknown[];
}

/** Validates and compiles the generator at `path`. After an error has been reported, the result is a placeholder. */
export function compileGenerator(scope: GeneratorScope, raw: unknown, path: FieldPath, depth = 0): ValueGenerator {
  const { source } = scope;
  const reject = (message: string, expected: string, at = path) => {
    source.report({ path: at, message, expected });
    return constantGenerator(null);
  };
  const nested = (part: unknown, ...steps: FieldPath) => compileGenerator(scope, part, [...path, ...steps], depth + 1);
  const rejectReversed = ([low, high]: number[], ...steps: FieldPath) =>
    reject('the range is reversed', `[${high}, ${low}]`, [...path, ...steps]);

  if (typeof raw === 'function') return functionGenerator(source, path, raw as () => unknown);
  if (depth > MAX_DEPTH) return reject('the generator is nested too deeply', `at most ${MAX_DEPTH} levels`);
  if (raw === 'tx') return reject('"tx" can only be a whole argument', 'unique');
  if (Array.isArray(raw))
    return reject('a list is not a generator', '{oneOf: [...]}, {int: [LOW, HIGH]} or {tuple: [...]}');
  if (!source.validate(GENERATOR_SCHEMA, raw, path)) return constantGenerator(null);
  if (typeof raw === 'string') {
    const isAccount = raw === 'legs' || NAMED_GENERATORS[raw]!.schema === ACCOUNT_SCHEMA;
    return isAccount && !scope.hasAccounts
      ? reject('the system has no accounts', 'an "accounts" section, or "extends: bank"')
      : NAMED_GENERATORS[raw]!;
  }
  if (!isPlainMap(raw)) return constantGenerator(raw);

  const { int, oneOf, from, anyOf, list, tuple, map, text, const: constant } = raw as GeneratorForms;
  if (int !== undefined) {
    if (int[0] > int[1]) return rejectReversed(int, 'int');
    return { schema: { type: 'integer' }, uniques: 0, generate: ({ random }) => random.int(...int) };
  }
  if (oneOf !== undefined) return { schema: {}, uniques: 0, generate: ({ random }) => random.oneOf(oneOf) };
  if (from !== undefined) {
    const at = [...path, 'from'];
    if (!REFERENCE_PATTERN.test(from) || from.includes('['))
      return reject('this is not a path in a result', 'OPERATION.PATH, as in book.body.id or list.items.0.id', at);
    if (requireKnownName(source, 'operation', sourceOfReference(from), scope.operationNames, at))
      scope.references?.push(from);
    return constantGenerator({ from });
  }
  if (anyOf !== undefined) {
    const choices = anyOf.map((choice, i) => nested(choice, 'anyOf', i));
    const uniques = choices.reduce((max, choice) => Math.max(max, choice.uniques), 0);
    return { schema: {}, uniques, generate: (generation) => generation.random.oneOf(choices).generate(generation) };
  }
  if (list !== undefined) {
    const { length = [1, 4] } = list;
    const [low, high] = typeof length === 'number' ? [length, length] : length;
    if (low > high) return rejectReversed([low, high], 'list', 'length');
    return listGenerator(nested(list.of, 'list', 'of'), low, high, `${source.file}: ${formatFieldPath(path)}`);
  }
  if (tuple !== undefined) return tupleGenerator(tuple.map((part, i) => nested(part, 'tuple', i)));
  if (map !== undefined) return mapGenerator(Object.entries(map).map(([key, part]) => [key, nested(part, 'map', key)]));
  if (text === undefined) return constantGenerator(constant);
  const isLiteral = (part: unknown) =>
    typeof part === 'string' && (part === 'legs' || !Object.hasOwn(NAMED_GENERATORS, part));
  const parts = tupleGenerator(
    text.map((part, i) => (isLiteral(part) ? constantGenerator(part) : nested(part, 'text', i))),
  );
  return {
    ...parts,
    schema: { type: 'string' },
    generate(generation) {
      const values = parts.generate(generation) as unknown[];
      return listReferences(values).length > 0 ? { text: values } : values.join('');
    },
  };
}

function listGenerator(element: ValueGenerator, low: number, high: number, label: string): ValueGenerator {
  return {
    schema: { type: 'array', items: element.schema },
    uniques: element.uniques * high,
    generate(generation) {
      const length = generation.random.int(low, high);
      generation.listElements += length;
      if (generation.listElements > MAX_VALUES)
        throw new SystemFileError(`${label}: the lists of one operation can have at most ${MAX_VALUES} elements`);
      return Array.from({ length }, () => element.generate(generation));
    },
  };
}

function tupleGenerator(parts: readonly ValueGenerator[]): ValueGenerator {
  return {
    schema: { type: 'array' },
    uniques: parts.reduce((sum, { uniques }) => sum + uniques, 0),
    generate: (generation) => parts.map((part) => part.generate(generation)),
  };
}

export function mapGenerator(entries: readonly (readonly [string, ValueGenerator])[]): ValueGenerator {
  return {
    schema: { type: 'object' },
    uniques: entries.reduce((sum, [, { uniques }]) => sum + uniques, 0),
    generate: (generation) => Object.fromEntries(entries.map(([key, part]) => [key, part.generate(generation)])),
  };
}
