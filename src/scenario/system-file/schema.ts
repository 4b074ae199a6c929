import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DECLARED_CLASSES } from '../../history/error-table.js';
import { VOCABULARY } from '../../history/meaning.js';
import { OUTCOME_WORDS } from '../../history/meaning-spec.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { CompleteRegistries } from '../registries.js';
import { checkOptionsSchema } from '../schema/checks.js';
import {
  type GrammarSchema,
  listSchema,
  recordSchema,
  SCHEMA_DEFINITIONS,
  schemaRef,
  withAddedKeys,
} from '../schema/definitions.js';
import { limitsSchema } from '../schema/network.js';
import { INHERIT_ENV_SCHEMA, MAX_SCENARIO_NODES } from '../schema/nodes.js';
import { GIVEN_SCHEMA, REQUEST_LIST_SCHEMA } from '../schema/steps.js';
import { toleratesSchema } from '../schema/tolerates.js';
import { SPEC_SECTIONS } from './definition.js';
import { generatorSchema } from './generator-schema.js';
import { SYSTEM_SECTIONS } from './section.js';

type Registries = Pick<CompleteRegistries, 'checkers' | 'systems'>;

const text = (description: string): GrammarSchema => ({ description, type: 'string', minLength: 1 });
const mapOf = (values: GrammarSchema, description: string): GrammarSchema => ({
  description,
  type: 'object',
  additionalProperties: values,
});
const jsonSchema = (description: string): GrammarSchema => ({
  description,
  type: 'object',
  examples: ['{required: [value], properties: {value: {type: integer}}}'],
});
const errorsSchema = (description: string): GrammarSchema => ({
  description,
  type: 'object',
  additionalProperties: false,
  patternProperties: {
    '[^\\s_-]': {
      title: 'a code, a status or a text',
      examples: ['ERROR'],
      description: 'The class of such a reply, or the result that it stands for.',
      anyOf: [{ enum: [...DECLARED_CLASSES] }, { type: 'object' }],
    },
  },
});
const errorFieldsSchema = (description: string): GrammarSchema => ({
  description,
  type: 'array',
  items: {
    title: 'field name',
    description: 'The name of a field, without a path.',
    type: 'string',
    pattern: '^[^.]+$',
    examples: ['userErrors'],
  },
  examples: ['[errorCode, userErrors]'],
});
const fieldPath = (description: string): GrammarSchema => ({
  title: 'field',
  description,
  type: 'string',
  // A message has at most 64 levels, of which its envelope takes one.
  pattern: '^[^.]+(\\.[^.]+){0,62}$',
  examples: ['cents', 'money.cents'],
});
const renameSchema = (fields: string): GrammarSchema =>
  mapOf(
    fieldPath('Your name of the field, or the path to it.'),
    `Maps the checks' name of ${fields} to yours, as in \`{amount: money.cents}\`.`,
  );
/** A YAML key without a value is null. */
const orEmpty = (record: GrammarSchema): GrammarSchema => ({ ...record, type: ['object', 'null'] });

function operationSchema(generator: GrammarSchema): GrammarSchema {
  const properties = {
    description: text('A one-line description of the operation.'),
    means: {
      title: 'meaning',
      description:
        "The operation of the checks' vocabulary that this one is. It supplies `args`, `readOnly` and `reply`. The default is the operation's name.",
      enum: Object.keys(VOCABULARY),
    },
    args: mapOf(
      generator,
      'A generator for each argument, in addition to those of `means`. The arguments are the fields of the request.',
    ),
    weight: {
      description:
        'The relative frequency in a workload without `mix`. Use 0 for operations of `setup`, of `given` and of steps.',
      type: 'number',
      minimum: 0,
      default: 1,
    },
    readOnly: {
      description:
        "Whether the operation changes nothing that a check reads. Models that do not know it skip it, and a member's request that fails is known to have had no effect. The default is true for an HTTP GET or HEAD, and otherwise for `read`, `get`, `balance`, and the `poll` and `list_committed_offsets` of a message log.",
      type: 'boolean',
    },
    request: text("The message type of the request. The default is the operation's name."),
    replyType: text('The message type of the reply. The default is the type of the request, followed by `_ok`.'),
    reply: jsonSchema("The JSON Schema of the reply's fields, under the names that the node uses."),
    rename: renameSchema('an argument or result'),
    results: mapOf(
      { title: 'outcome', enum: [...OUTCOME_WORDS] },
      'What your values of `result` mean, as in `{booked: applied}`. Any other value leaves the outcome unknown.',
    ),
    errors: errorsSchema('Rows of `errors` for this operation, as in `{20: {value: null}}`.'),
    errorsIn: errorFieldsSchema('Further fields of `errorsIn` for this operation. With `[]`, it has none.'),
  };
  const added = Object.values(SYSTEM_SECTIONS).flatMap(({ operationKeys = [] }) => operationKeys);
  return orEmpty(recordSchema(withAddedKeys(properties, added), []));
}

/** Distinguishes the path of a user's checker from the name of a built-in one. */
export const CHECKER_PATH_PATTERN = String.raw`[/\\]|\.[cm]?[jt]s$`;

function checksSchema({ checkers }: Registries): GrammarSchema {
  const withOptions = Object.entries(checkers).map(([name, { options }]) =>
    recordSchema({ [name]: checkOptionsSchema(options) }, [name]),
  );
  const ownFile = {
    ...recordSchema({}, []),
    patternProperties: { [CHECKER_PATH_PATTERN]: checkOptionsSchema() },
    minProperties: 1,
    maxProperties: 1,
  };
  const name = { type: 'string', examples: [...Object.keys(checkers), 'default', './my-checker.js'] };
  return {
    description:
      'The checks that run by default: a checker name, {name: options}, or the path of your own rules or checker. "default" stands for the checks of the system in "extends". protocol and progress always run.',
    ...listSchema({ title: 'check', anyOf: [name, ...withOptions, ownFile] }),
    examples: ['[mutual-exclusion, {linearizability: {model: register}}, ./my-checker.js]'],
  };
}

export const SYSTEM_NAME_SCHEMA = {
  title: 'name',
  description: 'The name of the system: lower-case letters, digits and hyphens.',
  type: 'string',
  pattern: '^[a-z][a-z0-9-]{0,63}$',
  examples: ['lock-service'],
};

export const SYSTEM_NODE_SCHEMA = recordSchema(
  {
    command: {
      ...listSchema({ type: 'string' }),
      description:
        'The program and its arguments. A word that names a file next to the system file refers to that file.',
      examples: ['[python3, my_node.py]'],
    },
    transport: { description: 'How the node sends and receives messages.', enum: ['nats', 'stdio'], default: 'nats' },
    inheritEnv: INHERIT_ENV_SCHEMA,
  },
  ['command'],
  'The program that nodes run, unless the scenario or `--node` names another.',
);

const MUTANTS_SCHEMA: GrammarSchema = {
  description: 'Planted bugs, by name. `selftest` shows that the conformance suite catches each.',
  type: 'object',
  additionalProperties: false,
  patternProperties: {
    '^\\w[\\w.-]*$': {
      title: 'a name of letters, digits and hyphens',
      examples: ['NAME'],
      ...recordSchema(
        {
          description: text('A one-line description of the bug.'),
          config: { description: 'The settings that turn the bug on.', type: 'object', minProperties: 1 },
          node: { ...SYSTEM_NODE_SCHEMA, description: 'The program with the bug, in place of that in `node`.' },
          breaks: text('The requirement that the bug breaks. It is optional without a `specification`.'),
        },
        [],
        'A planted bug. It needs `config`, `node` or both.',
      ),
    },
  },
  examples: ['{overdraft: {config: {bug: overdraft}, breaks: no-overdraft}}'],
};

const MESSAGE_SCHEMA = orEmpty(
  recordSchema(
    {
      description: text('A one-line description of the message.'),
      fields: jsonSchema("The JSON Schema of the message's fields."),
      rename: renameSchema('a field'),
    },
    [],
  ),
);

const EVENT_SCHEMA = orEmpty(
  recordSchema(
    {
      description: text('A one-line description of the event.'),
      fields: jsonSchema("The JSON Schema of the event's fields. The fields that a checker needs are added to it."),
      rename: renameSchema('a field'),
    },
    [],
  ),
);

const TOLERATES_SCHEMA = toleratesSchema(
  'The faults under which the system still makes progress and converges. Generated scenarios have only these. In a scenario file, safety is checked under all faults.',
  { hasDefaults: true },
);

export const SYSTEM_LIMITS_SCHEMA = limitsSchema(
  SCHEMA_DEFINITIONS.duration!,
  "The default timeouts of the system's scenarios, including generated ones.",
);

/** The schema of a history accepts any value for some keys, so that it can read every old history. */
const STRICTER: Readonly<Record<string, GrammarSchema>> = {
  transit: { required: ['message'] },
  'snapshots.script': { required: ['send', 'receive', 'drain'] },
  delivery: { required: ['order'] },
  'delivery.order': { enum: ['fifo', 'causal', 'total'] },
  'delivery.messages': listSchema({ type: 'string' }),
  'delivery.subjects': listSchema({ type: 'string' }),
  'delivery.id': listSchema({ type: 'string' }),
  totals: { required: ['read', 'transfer'] },
  'hashChain.profile': { enum: ['netstring', 'concatenation', 'opaque'] },
};

function tighten(schema: GrammarSchema, path: string): GrammarSchema {
  const { properties, additionalProperties: values } = schema as Record<string, Record<string, GrammarSchema>>;
  const stricter = { ...schema, ...STRICTER[path] };
  if (values?.properties !== undefined) return { ...stricter, additionalProperties: tighten(values, `${path}.*`) };
  if (properties === undefined) return 'enum' in stricter ? stricter : { type: 'string', ...stricter };
  const children = Object.entries(properties).map(([key, child]) => [key, tighten(child, `${path}.${key}`)]);
  return { ...stricter, type: 'object', additionalProperties: false, properties: Object.fromEntries(children) };
}

/** Returns the schemas of the sections that a system file shares with spec.json. */
function sectionSchemas(): Record<string, GrammarSchema> {
  const { $defs } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs', 'history.schema.json'), 'utf8'));
  return Object.fromEntries(SPEC_SECTIONS.map((name) => [name, tighten($defs.spec.properties[name], name)]));
}

/** Returns the schema of a system file whose generators have the schema `generator`. */
export function systemFileSchema(registries: Registries, generator: GrammarSchema = {}): GrammarSchema {
  const properties = {
    name: SYSTEM_NAME_SCHEMA,
    description: text('A one-line description of the system.'),
    extends: {
      title: 'system',
      description:
        'A built-in system. Its operations, messages, events, sections and checks apply unless they are replaced here.',
      enum: Object.keys(registries.systems),
    },
    node: SYSTEM_NODE_SCHEMA,
    config: {
      description: 'The settings that nodes receive in `init`, with their defaults. A scenario may override them.',
      type: 'object',
    },
    vary: mapOf(
      { type: 'array', minItems: 1, description: 'The values. One that is listed twice is drawn twice as often.' },
      'The settings of `config` for which each generated scenario draws a value, such as a snapshot interval.',
    ),
    nodeCounts: {
      description:
        'The numbers of nodes with which the system must work. Edge cases, searches and shrinking use only these. Without it, tests use 3, 4, 5 and 11, and shrinking may go down to 1.',
      ...listSchema({ type: 'integer', minimum: 1, maximum: MAX_SCENARIO_NODES }),
      uniqueItems: true,
      examples: ['[1, 2, 3, 11]'],
    },
    accounts: mapOf(
      { type: 'number', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
      'The initial balance of each account, or `{perNode: BALANCE}` for one account per node, named after it. Nodes receive them as `config.balances`.',
    ),
    operations: { ...mapOf(operationSchema(generator), 'The operations of clients, by name.'), minProperties: 1 },
    session: fieldPath('The field that each client copies from its latest reply into its next request.'),
    setup: {
      description: 'The requests that a node gets after each `init`, each as OPERATION or {OPERATION: ARGUMENTS}.',
      ...REQUEST_LIST_SCHEMA,
    },
    given: {
      description:
        'The requests that run once, in order and without faults, before each derived or generated scenario, each as OPERATION or {OPERATION: ARGUMENTS}.',
      ...GIVEN_SCHEMA,
    },
    errors: errorsSchema(
      'What the errors of all operations mean, by code, HTTP status or contained text, as in `{sold out: refused}`.',
    ),
    errorsIn: errorFieldsSchema(
      'The fields of a reply, at any depth, that hold an error unless they are empty. It is a refusal unless a row of `errors` matches.',
    ),
    finalRead: {
      description:
        'The operations that read the state of every node at the end, until all nodes agree and all "eventually" rules are met. They get no generated arguments. A single operation whose only argument is "key" reads each key that the clients used.',
      anyOf: [{ type: 'string' }, listSchema({ type: 'string' })],
    },
    messages: {
      description:
        'The messages between nodes, by type. Other types are then protocol violations. With `open`, any message is allowed.',
      anyOf: [{ enum: ['open'] }, { type: 'object', additionalProperties: MESSAGE_SCHEMA }],
      default: 'open',
    },
    events: {
      description: 'The local events that the other sections refer to, as a list of kinds or a map by kind.',
      anyOf: [listSchema({ type: 'string' }), { type: 'object', additionalProperties: EVENT_SCHEMA }],
    },
    tolerates: TOLERATES_SCHEMA,
    limits: SYSTEM_LIMITS_SCHEMA,
    model: {
      ...text(
        'The JavaScript or TypeScript file that says what each operation does and returns, relative to this file. Without `checks`, the system must be linearizable with respect to it.',
      ),
      examples: ['./model.ts'],
    },
    checks: checksSchema(registries),
    scenarios: {
      ...text('The folder of the scenarios that `conform` runs, relative to this file.'),
      default: 'scenarios',
    },
    specification: {
      ...text('The Markdown file whose marked sentences are the requirements, relative to this file.'),
      examples: ['./SPEC.md'],
    },
    mutants: MUTANTS_SCHEMA,
    ...sectionSchemas(),
  };
  const extension = {
    title: 'x-NAME',
    examples: ['x-NAME'],
    description: 'Ignored. Use such keys to define YAML anchors.',
  };
  const added = Object.values(SYSTEM_SECTIONS).flatMap(({ keys }) => keys);
  return { ...recordSchema(withAddedKeys(properties, added), ['name']), patternProperties: { '^x-': extension } };
}

/** Returns the content of specs/system.schema.json, which editors use for completion and validation. */
export function systemEditorSchema(registries: Registries): GrammarSchema {
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    $comment: 'Generated from src/scenario/system-file by: UPDATE_GOLDEN=1 npx jest system-file/schema && npm run lint',
    title: 'Touchstone system file',
    ...systemFileSchema(registries, schemaRef('generator')),
    $defs: { generator: generatorSchema(schemaRef('generator')) },
  };
}
