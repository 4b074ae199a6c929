import { type GrammarSchema, listSchema, pairSchema, recordSchema, schemaRef } from './definitions.js';

const name = (title: string, description: string): GrammarSchema => ({ title, type: 'string', description });

const values = (description: string): GrammarSchema => ({
  description,
  type: 'object',
  minProperties: 1,
  additionalProperties: schemaRef('valueRule'),
});

const filter = {
  message: name('message type', 'Selects the messages of this type.'),
  from: name('node', 'The sender of the messages. Default: any.'),
  to: name('node or client', 'The receiver of the messages. Default: any.'),
  event: name('local event', 'Selects the local events of this kind instead of messages.'),
  node: name('node', 'The node that reports the events. Default: any.'),
  having: values('Selects only those whose fields have these values.'),
};

const requirement = name('requirement', 'The requirement that a node breaks if it fails this expectation.');

const count: GrammarSchema = {
  title: 'count',
  description: 'How many there must be. Default: at least one.',
  anyOf: [
    { type: 'integer' },
    recordSchema({ between: pairSchema({ type: 'integer' }) }, ['between'], 'Any count in this inclusive range.'),
    recordSchema({ oneOf: listSchema({ type: 'integer' }) }, ['oneOf'], 'One of these counts.'),
    recordSchema({ noneOf: listSchema({ type: 'integer' }) }, ['noneOf'], 'Any other count.'),
  ],
  examples: ['0', '{between: [1, 3]}'],
};

const expect = values('The values that each of them must have. A clock may be absent, because clocks are optional.');

const inOrder: GrammarSchema = {
  ...listSchema(recordSchema(filter, [])),
  minItems: 2,
  description: 'Messages or local events. Each must occur, and none may first occur before the one above it.',
  examples: ['[{event: enter}, {event: exit}]'],
};

const per = name('field', 'With inOrder: node, or a field such as tx. The order must hold for each of its values.');

export const EMITS_SCHEMA: GrammarSchema = {
  ...listSchema(recordSchema({ ...filter, expect, count, inOrder, per, requirement }, [])),
  description:
    'The messages and local events that the nodes must publish during the run. A node that reports no local events is exempt from the entries about them.',
  examples: ['[{message: TYPE, from: n1, having: {tx: a}, expect: {amount: 5}}]'],
};
