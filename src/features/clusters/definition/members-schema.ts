import {
  type GrammarSchema,
  listSchema,
  recordSchema,
  SCHEMA_DEFINITIONS,
} from '../../../scenario/schema/definitions.js';
import { INHERIT_ENV_SCHEMA, MAX_SCENARIO_NODES } from '../../../scenario/schema/nodes.js';

const MAX_GROUPS = 16;
const MAX_GROUP_SIZE = 16;
const PORT_NUMBER: GrammarSchema = { type: 'integer', minimum: 1, maximum: 65535 };

function templateSchema(description: string, example: string): GrammarSchema {
  return { title: 'shell command', description, type: 'string', pattern: '\\S', examples: [example] };
}

const MIGRATE_COMMAND = templateSchema('One step of the migration.', '"python3 {folder}/manage.py migrate"');

const PRINT_PATTERN: GrammarSchema = {
  title: 'regular expression',
  description: 'A regular expression. Its named groups are fields of the event.',
  type: 'string',
  pattern: '\\S',
  examples: ["'clock (?<clock>\\d+)'"],
};

const PRINT_FORMS = [
  PRINT_PATTERN,
  recordSchema(
    {
      pattern: PRINT_PATTERN,
      fields: {
        description:
          'Fields that every such event has. `{name}`, `{index}` and `{number}` stand for the member that prints.',
        type: 'object',
        examples: ['{type: REQUEST}'],
      },
    },
    ['pattern'],
  ),
];

const HEALTH_CHECK = recordSchema(
  {
    http: {
      title: 'path that begins with a slash',
      description: 'The path. Any status below 400 is a success.',
      type: 'string',
      pattern: '^/[!-~]*$',
      examples: ['/health'],
    },
    port: { description: 'A name under `ports`. The default is `http`, or the only one.', type: 'string' },
  },
  ['http'],
);

function groupProperties(count: GrammarSchema): Record<string, GrammarSchema> {
  return {
    count: { type: 'integer', minimum: 1, default: 1, ...count },
    ports: {
      description:
        'A name for each port of a member, for which Touchstone chooses a number. Or fixed numbers by name: one for all members, or a list with one for each.',
      anyOf: [
        { type: 'array', items: SCHEMA_DEFINITIONS.id! },
        { type: 'object', additionalProperties: { anyOf: [PORT_NUMBER, listSchema(PORT_NUMBER)] } },
      ],
      examples: ['[client, peer]', '{client: [5001, 5002, 5003]}'],
    },
    command: templateSchema(
      'Runs one member in the foreground, at the start and after each crash.',
      '"etcd --name {name} --data-dir {dir}"',
    ),
    install: templateSchema('Runs once for each member, before its first start.', '"initdb -D {dir}/data"'),
    migrate: {
      description:
        'A command, or a list of commands, that runs once with `env`, after the databases and brokers are ready and before any other member starts.',
      anyOf: [MIGRATE_COMMAND, listSchema(MIGRATE_COMMAND)],
      examples: MIGRATE_COMMAND.examples!,
    },
    supervised: {
      description:
        'Whether a member that exits is started again, as by Docker or systemd. A group has only its own setting.',
      type: 'boolean',
      default: false,
    },
    env: {
      description:
        'Environment variables for `install` and `command`. Their values are templates. A group has only its own. Quote a value such as 007 or 1.10, which YAML reads as a number. For PATH, see `path`.',
      type: 'object',
      additionalProperties: { type: ['string', 'number', 'boolean'] },
      examples: ['{PORT: "{port.client}", LOG_LEVEL: debug}'],
    },
    envFile: {
      description:
        'Files of further variables, in the format of Compose. Later files override earlier ones, and `env` and the `exports` of groups override them all.',
      anyOf: [{ type: 'string' }, listSchema({ type: 'string' })],
      examples: ['./.env'],
    },
    files: {
      description: "Templates of the files that are written to each member's folder before `install`, by name.",
      type: 'object',
      additionalProperties: { type: 'string' },
      examples: ['{server.conf: "port {port.client}"}'],
    },
    prints: {
      description: 'For each kind of event, the printed lines that report it: one pattern or a list.',
      type: 'object',
      additionalProperties: { anyOf: [...PRINT_FORMS, listSchema({ anyOf: PRINT_FORMS })] },
      examples: ["{locked: 'entering at (?<clock>\\d+)', unlocked: leaving}"],
    },
    terminal: {
      description:
        'Whether stdin and stdout are a terminal. By default they are if there is `prints`, or if the adapter uses `console`.',
      type: 'boolean',
    },
    stopSignal: {
      description:
        'The signal that stops a member for `restart` and `upgrade`, and at the end of a run. With it, a search generates `restart`. Without it, `restart` sends SIGTERM.',
      enum: ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGQUIT'],
      default: 'SIGKILL',
    },
    stopTimeout: {
      ...SCHEMA_DEFINITIONS.duration,
      description:
        'How long a member may take to stop for a fault, before it is killed and reported. Groups inherit that of `members`.',
      default: '10s',
    },
    ready: {
      description:
        'What a member prints once it serves requests, or a GET that then succeeds. Until then, it does not count as listening.',
      anyOf: [PRINT_PATTERN, HEALTH_CHECK],
      examples: ['ready to accept connections', '{http: /health}'],
    },
    requires: {
      description: 'The programs that must be installed, each with the command that installs it.',
      type: 'object',
      additionalProperties: { type: 'string' },
      examples: ['{etcd: apt-get install etcd-server}'],
    },
    path: {
      ...listSchema({ type: 'string' }),
      description:
        'Folders to search for programs before those of PATH. They may be relative to the system file, and contain *.',
      examples: ['[/usr/lib/postgresql/*/bin]'],
    },
    state: {
      description:
        'How the comparison saves, reads and restores the data: `postgres`, `mysql`, `redis` or `jetstream` at `url`, or a module with `dump` and `restore`.',
      type: 'string',
      examples: ['./state.mjs'],
    },
    nonRoot: {
      description:
        'Whether the server refuses to run as root. Without namespaces, root then runs it under the account "nobody".',
      type: 'boolean',
      default: false,
    },
  };
}

/** Each has a file in the folder `groups` of the package. */
export const READY_MADE_GROUPS = ['nats', 'redis', 'postgres', 'mysql'];
export const GROUP_ALIASES = new Map([['mariadb', 'mysql']]);

function loginSchema(description: string): GrammarSchema {
  return {
    title: 'line of text',
    description,
    type: ['string', 'integer'],
    pattern: '^[^\\x00-\\x1f]*$',
    examples: ['shop'],
  };
}

const GROUP_KEYS: Record<string, GrammarSchema> = {
  ...groupProperties({ description: 'The number of members in the group.', maximum: MAX_GROUP_SIZE }),
  user: loginSchema("The user that the server is set up with, which is `{user}` in the group's templates."),
  password: loginSchema(
    "Its password, which is `{password}` in the group's templates. Quote one that looks like a number.",
  ),
  simulatedPassword: {
    description: 'The default of `password` in the simulator, where no other program can reach the server.',
    type: 'string',
    examples: ['""'],
  },
  database: loginSchema(
    "The database that is created and that the URL names, which is `{database}` in the group's templates.",
  ),
  hosts: {
    ...listSchema({
      title: 'host name in lower case, without a scheme, a port or a wildcard',
      type: 'string',
      pattern: '^([a-z0-9_-]{1,63}\\.){0,9}[a-z][a-z0-9_-]{0,62}$',
      examples: ['api.payments.test'],
    }),
    description:
      'Further names that lead to the group. Its certificate for them is `{tls.cert}` with `{tls.key}`, which all members trust. Only for the simulator.',
    examples: ['[api.payments.test]'],
  },
  usualPorts: {
    description: 'In the simulator, these numbers also lead to the `ports` of the same names.',
    type: 'object',
    additionalProperties: PORT_NUMBER,
    examples: ['{sql: 5432}'],
  },
  url: {
    description: "The template of a member's URL, which is `{url}` in other templates and `url` in an adapter.",
    type: 'string',
    examples: ['"redis://{address.client}"'],
  },
  exports: {
    description:
      "Environment variables for all other members and the adapter, as templates of the group's first member. Such a group starts first.",
    type: 'object',
    additionalProperties: { type: 'string' },
    examples: ['{REDIS_URL: "{url}"}'],
  },
  failover: recordSchema(
    {
      demote: templateSchema('Makes $OLD_PRIMARY a read-only replica of $NEW_PRIMARY.', '"{folder}/demote.sh"'),
      restart: { description: 'Whether the old primary must restart after that.', type: 'boolean', default: false },
      promote: templateSchema(
        'Promotes $NEW_PRIMARY once it has every write, and makes the others follow it.',
        '"{folder}/promote.sh"',
      ),
    },
    ['demote', 'promote'],
    'The commands of the fault `failover`. Each is repeated until it succeeds.',
  ),
  withoutFaults: {
    description: 'The faults that are never generated for this group. A scenario may still name them.',
    type: 'array',
    items: {
      enum: [
        'crash',
        'power-loss',
        'torn-write',
        'failed-sync',
        'slow-sync',
        'disk-full',
        'pause',
        'wipe',
        'replace',
        'restart',
        'failover',
        'drop-connections',
      ],
    },
    examples: ['[power-loss]'],
  },
};

/** The schema of a file that `use` names. */
export const GROUP_FILE_SCHEMA = recordSchema(
  {
    ...GROUP_KEYS,
    version: templateSchema('Prints the installed version.', 'nats-server --version'),
    dumpDatabase: { ...PRINT_PATTERN, description: 'Its first group is the database that a dump creates.' },
    variants: listSchema(
      recordSchema(
        {
          minVersion: { title: 'version', type: 'string', pattern: '^\\d+(\\.\\d+)*$', examples: ['"2.10"'] },
          minCount: { type: 'integer', minimum: 1 },
          ...GROUP_KEYS,
        },
        [],
      ),
    ),
  },
  [],
);

/** The schema of `members` in a system file. */
export const MEMBERS_SCHEMA: GrammarSchema = recordSchema(
  {
    ...groupProperties({
      description: 'The number of members that serve clients. They have the names of the nodes.',
      maximum: MAX_SCENARIO_NODES,
    }),
    groups: {
      description:
        'Further kinds of member that serve no clients, by name. Those of "sentinel" are sentinel1 and so on.',
      type: 'object',
      maxProperties: MAX_GROUPS,
      additionalProperties: false,
      patternProperties: {
        '^[a-z][a-z0-9_-]{1,28}$': {
          title: 'a name of 2 to 29 lower-case letters, digits, hyphens and underscores',
          examples: ['sentinel'],
          ...recordSchema(
            {
              use: {
                description:
                  'A ready-made group, or a YAML file with the keys of a group. The keys beside `use` override those.',
                type: 'string',
                examples: [...READY_MADE_GROUPS, './kafka.yaml'],
              },
              schema: {
                description:
                  'For a database: what runs before the first start. It is a script, a dump, a folder of init scripts, or a list of those.',
                anyOf: [{ type: 'string' }, listSchema({ type: 'string' })],
                examples: ['./schema.sql', '[./initdb, ./seed.sql]'],
              },
              ...GROUP_KEYS,
            },
            [],
            'One group of members. It needs `use` or `command`.',
          ),
        },
      },
    },
    shards: {
      description:
        'How many equal shards the members form, which are then named g1 and so on. Or the members of each shard, by its name. A fault can aim at "leader of g1".',
      anyOf: [
        { type: 'integer', minimum: 1, maximum: MAX_SCENARIO_NODES },
        {
          type: 'object',
          minProperties: 1,
          additionalProperties: false,
          patternProperties: {
            '^[A-Za-z][A-Za-z0-9-]{0,23}$': {
              title: 'a name of letters and digits',
              examples: ['east'],
              description: 'The members of one shard.',
              ...listSchema({ type: 'string' }),
            },
          },
        },
      ],
      examples: ['3', '{east: [n1, n2], west: [n3, n4]}'],
    },
    ids: {
      ...listSchema({ type: ['string', 'integer'] }),
      description:
        'What the program calls the members that serve clients, in order, where an event names one. By default, `n2` and `2` both mean the member n2.',
      examples: ['[A, B, C]', '[0, 1, 2]'],
    },
    inheritEnv: {
      ...INHERIT_ENV_SCHEMA,
      description:
        'Those of your environment variables that the members of all groups and the adapter get. Otherwise they have only the basic ones, such as `PATH`, `HOME` and `JAVA_HOME`.',
      examples: ['[LICENSE_KEY, LOG_LEVEL]'],
    },
    otherCounts: {
      ...listSchema({ type: 'integer', minimum: 2, maximum: MAX_SCENARIO_NODES }),
      description:
        'Further numbers of members with which the commands and the adapter work. `explore` uses them in a fifth of its runs.',
      examples: ['[5]'],
    },
    startOrder: {
      ...listSchema({ type: 'string' }),
      description:
        'Groups or single members, each of which starts once those before it listen. "members" stands for all that serve clients. The others start last.',
      examples: ['[broker, n1]'],
    },
    upgrade: {
      description:
        'The settings of `config` with which the fault `upgrade` restarts a member. The value "{config.KEY}" stands for another setting, and there is no upgrade while that is null.',
      type: 'object',
      examples: ['{program: ./server-v2}'],
    },
    network: {
      description:
        'Whether each member has its own address, or all share 127.0.0.1 with the clients. Only the simulator can partition members that share it.',
      enum: ['separate', 'shared'],
      default: 'separate',
    },
    adapterSimulator: {
      description:
        'What runs the adapter in the simulator: the Node.js link if it can, which is much faster (auto), or always a native machine (native).',
      enum: ['auto', 'native'],
      default: 'auto',
    },
    date: {
      description:
        'When the simulated clocks start: a date, with or without a time, or `today`, which is 23:59 UTC of the current day. Runs in real time use the real clock.',
      type: 'string',
      default: '2024-01-01',
      examples: ['today', '2026-03-01T12:00:00Z'],
    },
    timeout: {
      ...SCHEMA_DEFINITIONS.duration,
      description: 'How long `install`, `migrate`, `prepare`, the first election and each recovery may take.',
      default: '30s',
    },
  },
  ['command'],
  'The servers that Touchstone starts, disturbs and stops. The commands run with your user permissions; see docs/clusters.md.',
);
