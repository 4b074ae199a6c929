import { type GrammarSchema, recordSchema, SCHEMA_DEFINITIONS } from '../../../scenario/schema/definitions.js';

function commandSchema(description: string, example: string): GrammarSchema {
  return { title: 'shell command', description, type: 'string', pattern: '\\S', examples: [example] };
}

function namedEntriesSchema(description: string, name: string, entry: GrammarSchema, example: string): GrammarSchema {
  return {
    description,
    type: 'object',
    additionalProperties: false,
    patternProperties: { [name]: entry },
    examples: [example],
  };
}

const NAME = SCHEMA_DEFINITIONS.id!.pattern as string;

/** The schema of `outside`. It has no references, so that the schema of system files can include it. */
export const OUTSIDE_SCHEMA: GrammarSchema = recordSchema(
  {
    setup: commandSchema(
      'Runs before the nodes start. It can set variables by appending NAME=value lines to the file $TOUCHSTONE_ENV.',
      './db.sh setup',
    ),
    teardown: commandSchema('Runs after the nodes have stopped, however the run ended.', './db.sh teardown'),
    environment: namedEntriesSchema(
      'Variables for the commands and the nodes. A value may refer to other variables as $NAME.',
      '^[A-Za-z_][A-Za-z0-9_]*$',
      {
        title: 'a variable such as DB_URL',
        description: 'The value of the variable.',
        type: ['string', 'number', 'boolean'],
        examples: ['DB_URL'],
      },
      '{DB_URL: "postgres://$TOUCHSTONE_PROXY_DB/bank"}',
    ),
    proxies: namedEntriesSchema(
      'TCP proxies by name, each with the HOST:PORT that it forwards to. Nodes find the proxy "db" at $TOUCHSTONE_PROXY_DB.',
      NAME,
      {
        title: 'a name such as db',
        description: 'The target of the proxy, as HOST:PORT. It may refer to variables.',
        type: 'string',
        examples: ['db'],
      },
      '{db: "127.0.0.1:$DB_PORT"}',
    ),
    faults: namedEntriesSchema(
      'Faults that are your own commands, by name. Schedule one with "command: NAME".',
      NAME,
      {
        title: 'a name such as db-crash',
        examples: ['db-crash'],
        ...recordSchema(
          {
            begin: commandSchema('Injects the fault.', './db.sh kill'),
            end: commandSchema('Undoes the fault. It runs whenever "begin" has run.', './db.sh start'),
          },
          ['begin'],
          'The commands of one fault.',
        ),
      },
      '{db-crash: {begin: ./db.sh kill, end: ./db.sh start}}',
    ),
    timeout: { ...SCHEMA_DEFINITIONS.duration, description: 'How long each command may take.', default: '60s' },
    parallel: {
      description: 'Whether several runs may execute at once, because each setup creates a system of its own.',
      type: 'boolean',
      default: false,
    },
  },
  [],
  'A system that runs outside Touchstone, such as a database. The commands run with your user permissions; see docs/clusters.md#outside-systems.',
);
