import { type GrammarSchema, recordSchema, SHARE_SCHEMA, schemaRef } from './definitions.js';

export const TARGETS_SCHEMA: GrammarSchema = {
  ...recordSchema(
    {
      availability: { ...SHARE_SCHEMA, description: 'At least this share of the invoked operations must succeed.' },
      messagesPerOperation: {
        description: 'Nodes and services must send each other fewer messages than this per client operation.',
        type: 'number',
        minimum: 0,
      },
      medianStableLatency: {
        ...schemaRef('duration'),
        description: 'For sets and broadcasts: the median time until every read has an element must be below this.',
      },
      maxStableLatency: {
        ...schemaRef('duration'),
        description: 'For sets and broadcasts: the longest time until every read has an element must be below this.',
      },
    },
    [],
    'Figures that the run must reach. A missed target is an unmet expectation.',
  ),
  examples: ['{availability: 100%, messagesPerOperation: 30}'],
};
