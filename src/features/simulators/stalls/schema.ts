import { type GrammarSchema, listSchema, recordSchema, schemaRef } from '../../../scenario/schema/definitions.js';

const ordinal = { type: 'integer', minimum: 1, maximum: Number.MAX_SAFE_INTEGER };

const LISTED_STALL = recordSchema(
  {
    at: {
      title: 'source line',
      description:
        "The source line, with the file's path relative to the root of the Go module. For the native simulator, the place as a report names it.",
      type: 'string',
      pattern: '^([^\\n]{1,1000}(:\\d{1,9}( in [^\\n]{1,100})?|\\+0x[0-9a-f]+)|system call \\w+)$',
      examples: ['cmd/node/main.go:42'],
    },
    for: { ...schemaRef('duration'), description: 'How long the thread or goroutine stalls.' },
    node: { ...schemaRef('id'), description: 'The node. Default: every node.' },
    life: { ...ordinal, description: "The node's incarnation, counting from 1. Default: every incarnation." },
    nth: {
      ...ordinal,
      description:
        'Which pass through the line stalls, counting from 1 in each incarnation. Default: every pass, as long as stalls take at most a third of the time.',
    },
  },
  ['at', 'for'],
);

const LONG_STALLS = recordSchema(
  {
    for: { ...schemaRef('duration'), description: 'The length of each stall.' },
    every: {
      ...schemaRef('duration'),
      description:
        'The mean pause between two stalls of a node. A seed uses only some places, so it may have no stall.',
    },
  },
  ['for', 'every'],
);

export const STALLS_SCHEMA: GrammarSchema = {
  title: 'choice of stalls',
  description:
    'Where the threads or goroutines of simulated nodes stall: briefly at random, nowhere, only as listed, or rarely and for long at a random place. Default: random, or off if the scenario has targets or members.',
  anyOf: [{ enum: ['random', 'off'] }, listSchema(LISTED_STALL), LONG_STALLS],
  examples: ['off', '[{node: n1, at: main.go:42, for: 5ms}]'],
};
