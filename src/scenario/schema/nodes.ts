import { TRANSPORTS } from '../../hosts/node-api/transport.js';
import { type GrammarSchema, listSchema, recordSchema, schemaRef } from './definitions.js';

export const MAX_SCENARIO_NODES = 100;

export const INHERIT_ENV_SCHEMA: GrammarSchema = {
  type: 'array',
  items: { type: 'string', pattern: '^[A-Za-z_][A-Za-z0-9_]*$', examples: ['LICENSE_KEY'] },
  description:
    'Those of your environment variables that the program gets although they look like a secret or the address of a database.',
  examples: ['[LICENSE_KEY]'],
};

/** Returns the schema of `nodes`. If `mutants` is undefined, any mutant name is accepted. */
export function nodesSchema(mutants: string[] | undefined): GrammarSchema {
  const run = {
    description: 'The program that the nodes run: the reference implementation, a mutant of it, or your own command.',
    anyOf: [
      { enum: ['reference'] },
      recordSchema(
        {
          mutant: {
            title: 'mutant',
            description: 'The name of a mutant, as listed by "touchstone list mutants".',
            type: 'string',
            ...(mutants && (mutants.length > 0 ? { enum: mutants } : { not: {} })),
          },
        },
        ['mutant'],
      ),
      recordSchema(
        {
          peer: {
            title: 'peer',
            description: 'The name of a variant of the reference implementation, which --node does not replace.',
            type: 'string',
          },
        },
        ['peer'],
      ),
      recordSchema(
        {
          command: {
            ...listSchema({ type: 'string' }),
            description: 'The program and its arguments.',
            examples: ['[python3, my_node.py]'],
          },
          transport: {
            title: 'transport',
            description:
              'How the program exchanges messages: through a NATS broker, or as JSON lines on stdin and stdout. Maelstrom workloads default to stdio.',
            enum: [...TRANSPORTS],
            default: 'nats',
          },
          inheritEnv: INHERIT_ENV_SCHEMA,
        },
        ['command'],
        'An external program. It runs with your user permissions; see specs/README.md.',
      ),
    ],
    default: 'reference',
    examples: ['reference', '{mutant: NAME}', '{command: [python3, my_node.py]}'],
  };
  return {
    description:
      'The number of nodes and the program that they run. Nodes are named n1, n2, n3, ..., or from n0 in a Maelstrom workload.',
    type: 'object',
    additionalProperties: false,
    examples: ['{count: 3, run: reference}'],
    properties: {
      count: {
        description: 'The number of nodes. A system with members defaults to their count.',
        type: 'integer',
        minimum: 1,
        maximum: MAX_SCENARIO_NODES,
        default: 3,
      },
      ids: {
        description: "For Maelstrom's workloads: the names of the nodes, instead of `count`.",
        ...listSchema(schemaRef('id')),
        maxItems: MAX_SCENARIO_NODES,
        examples: ['[n1, n2, n3]'],
      },
      run,
    },
    patternProperties: {
      '^n(0|[1-9][0-9]{0,2})$': {
        title: 'a node name such as n2',
        examples: ['n2'],
        ...recordSchema({ run }, ['run'], 'Overrides "run" for one node.'),
      },
    },
  };
}
