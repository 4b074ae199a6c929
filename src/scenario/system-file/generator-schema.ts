import { type GrammarSchema, listSchema, pairSchema, recordSchema } from '../schema/definitions.js';

/** The generators that are written as one word, with their descriptions. */
export const GENERATOR_WORDS = {
  unique: 'A positive integer that is not used anywhere else in the run.',
  tx: "The operation's transaction ID, such as `c1-7`.",
  boolean: '`true` or `false`.',
  client: 'The name of the client.',
  node: 'Any node.',
  otherNode: 'A node other than the one that the request goes to.',
  account: "An account, chosen by the workload's `keys`.",
  otherAccount: 'An account other than the one that `account` chose for this operation.',
  legs: 'Two to four `{account, change}` for different accounts, whose changes add up to zero.',
  amount: "An integer in the workload's `amount` range.",
};

/** Returns the schema of a generator whose nested generators have the schema `nested`. */
export function generatorSchema(nested: GrammarSchema): GrammarSchema {
  const form = (key: string, value: GrammarSchema, description: string) =>
    recordSchema({ [key]: value }, [key], description);
  const integer = { type: 'integer', minimum: Number.MIN_SAFE_INTEGER, maximum: Number.MAX_SAFE_INTEGER };
  const count = { type: 'integer', minimum: 0, maximum: 1000 };
  const list = {
    of: { ...nested, description: 'The generator of the elements.' },
    length: {
      description: 'The length, or an inclusive range of lengths.',
      anyOf: [count, pairSchema(count)],
      default: [1, 4],
    },
  };
  return {
    title: 'generator',
    description: 'How a workload chooses a value. A number, a boolean or null stands for itself.',
    examples: ['unique', '{int: [0, 4]}', '{oneOf: [red, green]}', '{const: TEXT}'],
    anyOf: [
      { title: 'generator', enum: Object.keys(GENERATOR_WORDS) },
      { type: ['number', 'boolean', 'null'] },
      form('const', {}, 'Always this value.'),
      form('int', { ...pairSchema(integer), examples: ['[0, 4]'] }, 'An integer in this inclusive range.'),
      form('oneOf', listSchema({}), 'One of these values.'),
      form(
        'from',
        { type: 'string', examples: ['book.body.id'] },
        'OPERATION.PATH: the value at that path in an earlier result of the operation.',
      ),
      form('anyOf', listSchema(nested), 'A value from one of these generators.'),
      form('list', recordSchema(list, ['of']), 'A list of values from one generator.'),
      form('tuple', listSchema(nested), 'A list with one value from each generator.'),
      form('map', { type: 'object', additionalProperties: nested }, 'A map with a generator for each key.'),
      form(
        'text',
        listSchema({}),
        'A string that joins literal text and generated values, as in `[key-, {int: [0, 4]}]`.',
      ),
    ],
  };
}

/** One level of a generator. The validator cannot follow recursive references, so the compiler recurses instead. */
export const GENERATOR_SCHEMA = generatorSchema({});
