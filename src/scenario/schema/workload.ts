import { type GrammarSchema, pairSchema, recordSchema, schemaRef } from './definitions.js';

export const MAX_SCENARIO_CLIENTS = 1000;

/** Returns the schema of `workload`. If `operations` is undefined, `mix` accepts any operation name. */
export function workloadSchema(operations: string[] | undefined): GrammarSchema {
  const weight = { type: 'number', minimum: 0 };
  const keys = recordSchema(
    {
      clients: {
        description: 'The number of clients, which are named c1, c2, ... Default: the number of nodes.',
        type: 'integer',
        minimum: 1,
        maximum: MAX_SCENARIO_CLIENTS,
      },
      operations: {
        description: 'The total number of operations over all clients.',
        type: 'integer',
        minimum: 1,
        maximum: 10_000_000,
        default: 100,
      },
      mix: {
        description:
          "The relative weight of each operation. Default: all of the system's operations, equally weighted.",
        type: 'object',
        minProperties: 1,
        ...(operations && {
          additionalProperties: false,
          properties: Object.fromEntries(operations.map((name) => [name, weight])),
        }),
      },
      amount: {
        description: 'The minimum and maximum amount of an operation, in minor units.',
        ...pairSchema({ type: 'integer', minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
        default: [1, 10],
      },
      think: { ...schemaRef('span'), description: 'How long a client pauses between operations. Default: no pause.' },
      route: {
        description: 'own: client i always uses node i. any: each operation goes to a random node.',
        enum: ['own', 'any'],
        default: 'own',
      },
    },
    [],
  );
  return { ...keys, examples: ['{clients: 3, operations: 60}'] };
}
